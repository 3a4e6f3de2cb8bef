package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BulkWriteOptions;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DuplicateIdException;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.docdb.WatchStart;
import dev.pleach.docdb.WriteModel;
import dev.pleach.port.ForwardingScheduler;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Scheduler.Cancellation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the writes of one thread take effect in their order, although nobody awaits them. */
@Tag("long")
class WriteOrderTest {
  private static final Filter FIRST = Filter.eq("_id", 1);

  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice office = network.device("office");
  private final TestDevice phone = network.device("phone");
  private final Database database = ApiBridge.createDatabase(office.pleach());
  private final Collection jobs = database.createCollection("jobs");
  private final List<CompletableFuture<?>> started = new ArrayList<>();

  record Job(UUID id, int n) {}

  @AfterEach
  void close() {
    network.close();
  }

  private static Document job(int id, int n) {
    return Document.of("_id", id, "n", n);
  }

  private static CompletionStage<UpdateResult> update(
      Collection target, Filter filter, Update update) {
    return target.updateOneAsync(filter, update, UpdateOptions.defaults());
  }

  private void start(CompletionStage<?> write) {
    started.add(write.toCompletableFuture());
  }

  private void awaitStarted() {
    List.copyOf(started).forEach(network::await);
  }

  private Database subscriber() {
    Database joined = phone.pleach().join(database.invite(), "phone", List.of());
    joined.subscriptions("jobs").subscribe("open", Filter.gt("n", 0));
    network.settle();
    return joined;
  }

  @Test
  void writesById_shareCommits() {
    long before = office.writeCount();
    for (int id = 0; id < 50; id++) {
      start(jobs.insertOneAsync(job(id, 1)));
      start(update(jobs, Filter.eq("_id", id), Update.inc("n", 1)));
    }
    awaitStarted();
    assertThat(jobs.countDocuments(Filter.eq("n", 2))).isEqualTo(50);
    assertThat(office.writeCount() - before).isLessThan(5);
  }

  @Test
  void updatesByUnchangedField_shareCommits() {
    jobs.insertOne(job(1, 1));
    long before = office.writeCount();
    for (int i = 0; i < 50; i++) {
      start(update(jobs, Filter.eq("n", 1), Update.inc("visits", 1)));
    }
    awaitStarted();
    assertThat(jobs.findById(1)).contains(job(1, 1).with("visits", 50));
    assertThat(office.writeCount() - before).isLessThan(5);
  }

  @Test
  void callback_doesNotWaitForTheCallbacksOfAnotherThread() {
    Collection mine = subscriber().collection("jobs");
    network.pauseConnections(Duration.ofMinutes(1));
    Document fresh = Document.of("n", 1);
    var fetching = mine.insertOneAsync(fresh).thenCompose(done -> mine.insertOneAsync(job(1, 1)));
    network.pass(Duration.ofMillis(10));
    network.await(
        OtherThread.start(
            phone,
            () -> mine.insertOneAsync(fresh).thenCompose(done -> mine.insertOneAsync(fresh))));
    assertThat(fetching.toCompletableFuture()).isNotDone();
  }

  @Test
  void clear_withPendingWrite_leavesOnlyLaterSteps() {
    try (UndoManager undo = database.undoManager()) {
      jobs.insertOne(job(1, 1));
      start(jobs.insertOneAsync(job(2, 1)));
      undo.clear();
      assertThat(undo.canUndo()).isFalse();
      awaitStarted();
      assertThat(undo.canUndo()).isFalse();
      jobs.insertOne(job(3, 1));
      assertThat(undo.canUndo()).isTrue();
    }
  }

  @Test
  void transaction_blockingFailureAfterAnAsyncWriteIsCaught_commits() {
    Document job = job(1, 1);
    database.runInTransaction(
        tx -> {
          Collection within = tx.collection("jobs");
          var _ = within.insertOneAsync(job);
          assertThatThrownBy(() -> within.insertOne(job)).isInstanceOf(DuplicateIdException.class);
        });
    assertThat(jobs.find().toList()).containsExactly(job);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void close_duringLongCall_completesThatCallAndLaterWrites(boolean isBulk) {
    AtomicBoolean isSlow = new AtomicBoolean();
    TestDevice slow =
        network.device(
            "slow",
            options ->
                options.scheduler(
                    new SlowScheduler(options.build().scheduler().orElseThrow(), isSlow)));
    Collection target = ApiBridge.createDatabase(slow.pleach()).createCollection("jobs");
    target.insertOne(job(1, 1));
    isSlow.set(true);
    start(
        isBulk
            ? target.bulkWriteAsync(
                Collections.nCopies(40, WriteModel.updateOne(FIRST, Update.inc("n", 1))),
                BulkWriteOptions.defaults())
            : target.insertManyAsync(IntStream.range(2, 500).mapToObj(id -> job(id, 0)).toList()));
    start(target.insertOneAsync(job(0, 1)));
    Duration before = network.elapsed();
    slow.stop();
    assertThat(started).allSatisfy(write -> assertThat(write).isCompleted());
    assertThat(network.elapsed().minus(before)).isGreaterThan(Duration.ofSeconds(10));
  }

  private record SlowScheduler(Scheduler inner, AtomicBoolean isSlow)
      implements ForwardingScheduler {
    @Override
    public void run(Runnable task) {
      var _ = runAfter(Duration.ZERO, task);
    }

    @Override
    public Cancellation runAfter(Duration delay, Runnable task) {
      return inner.runAfter(delay.plusMillis(isSlow.get() ? 500 : 0), task);
    }
  }

  @Test
  void longQueue_ofWritesWithoutMatch_ends() {
    start(jobs.insertOneAsync(job(1, 1)));
    for (int i = 0; i < 5_000; i++) {
      start(jobs.deleteOneAsync(Filter.and(FIRST, Filter.eq("n", 7))));
    }
    assertThat(jobs.deleteOne(FIRST).deletedCount()).isOne();
    awaitStarted();
  }

  @Test
  void writeToOtherCollection_waitsWhileTheEarlierWriteIsBehindALargeCall() {
    Collection outbox = database.createCollection("outbox");
    start(
        OtherThread.start(
            office,
            () ->
                jobs.insertManyAsync(IntStream.range(2, 100).mapToObj(id -> job(id, 0)).toList())));
    network.await(office.pleach().replica().status());
    start(jobs.insertOneAsync(job(1, 1)));
    network.await(outbox.insertOneAsync(job(1, 1)));
    assertThat(jobs.findById(1)).isPresent();
  }

  @Test
  void cancelledStage_keepsTheOrder() {
    jobs.insertManyAsync(List.of(job(1, 1))).toCompletableFuture().cancel(false);
    assertThat(jobs.deleteMany(Filter.all()).deletedCount()).isOne();
  }

  @Test
  void writesOfCallbacksAndListeners_keepTheirOrder() {
    Collection log = database.createCollection("log");
    var _ =
        jobs.watch(
            FIRST,
            WatchStart.NOW,
            event -> {
              start(log.insertOneAsync(job(1, 1)));
              log.updateMany(Filter.eq("n", 1), Update.inc("n", 1));
            });
    start(
        jobs.insertOneAsync(job(1, 1))
            .thenCompose(
                done -> {
                  start(log.insertOneAsync(job(2, 5)));
                  return update(log, Filter.eq("n", 5), Update.inc("n", 1));
                }));
    network.settle();
    assertThat(log.find().toList()).containsExactly(job(1, 2), job(2, 6));
  }

  @Test
  void undo_revertsTheUnawaitedWritesOfItsStep() {
    start(jobs.insertOneAsync(job(1, 1)));
    start(jobs.updateManyAsync(Filter.all(), Update.set("n", 2)));
    try (UndoManager undo = database.undoManager()) {
      undo.beginStep();
      start(jobs.insertOneAsync(job(2, 1)));
      start(jobs.updateManyAsync(Filter.all(), Update.set("n", 3)));
      undo.endStep();
      undo.undo();
      assertThat(jobs.find().toList()).containsExactly(job(1, 2));
      assertThat(undo.canUndo()).isFalse();
    }
  }

  @Test
  void purgeAndDrop_followUnawaitedWrites() {
    start(jobs.insertOneAsync(job(1, 1)));
    start(jobs.updateManyAsync(Filter.all(), Update.set("n", 2)));
    assertThat(jobs.purgeHistory(Filter.eq("n", 2))).isOne();
    start(jobs.updateManyAsync(Filter.all(), Update.set("n", 3)));
    start(jobs.insertOneAsync(job(2, 1)));
    database.eraseCollection("jobs");
    awaitStarted();
    assertThat(database.createCollection("jobs").countDocuments()).isZero();
  }

  @Test
  void transaction_unawaitedWrite_commitsNothing() {
    assertThatThrownBy(
            () ->
                database.runInTransaction(
                    tx -> {
                      Collection within = tx.collection("jobs");
                      start(
                          within
                              .insertOneAsync(job(1, 1))
                              .thenCompose(done -> within.insertOneAsync(job(1, 2))));
                    }))
        .hasMessageContaining("still running");
    assertThat(jobs.countDocuments()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"working", "dead", "slow"})
  void close_onSubscriber_storesUnawaitedWrites(String link) {
    byte[] photo = new byte[50_000];
    new Random(1).nextBytes(photo);
    jobs.insertOne(job(9, 0).with("photo", photo));
    Collection mine = subscriber().collection("jobs");
    if (link.equals("dead")) {
      network.pauseConnections(Duration.ofMinutes(1));
    } else if (link.equals("slow")) {
      network.limitBandwidth(2_000);
    }
    var fetching = update(mine, Filter.eq("_id", 9), Update.unset("photo")).toCompletableFuture();
    start(mine.insertOneAsync(job(1, 1)));
    start(update(mine, Filter.eq("n", 1), Update.inc("n", 1)));
    Duration before = network.elapsed();
    phone.stop();
    assertThat(network.elapsed().minus(before)).isLessThan(Duration.ofSeconds(4));
    assertThat(fetching).isDone();
    phone.start();
    assertThat(phone.pleach().database(database.id()).collection("jobs").findById(1))
        .contains(job(1, 2));
  }

  @Test
  void inserts_onSubscriber_fetchTogetherAndNotForGeneratedIds() {
    Database joined = subscriber();
    Collection mine = joined.collection("jobs");
    network.setFrameDelay(Duration.ofMillis(100), Duration.ofMillis(100));
    Duration before = network.elapsed();
    joined.collection("jobs", Job.class).insertOne(new Job(null, 1));
    assertThat(network.elapsed()).isEqualTo(before);
    IntStream.range(0, 20).forEach(id -> start(mine.insertOneAsync(job(id, 1))));
    awaitStarted();
    assertThat(network.elapsed().minus(before)).isLessThan(Duration.ofSeconds(1));
  }

  @Test
  void evictedDocument_offline_laterWritesSeeItsReplacement() {
    Collection mine = subscriber().collection("jobs");
    mine.insertOne(job(1, 0));
    network.pass(Duration.ofMinutes(1));
    assertThat(mine.findById(1)).isEmpty();
    network.disconnectAll();
    start(mine.replaceOneAsync(FIRST, job(1, 2), UpdateOptions.upsert()));
    start(update(mine, FIRST, Update.mul("n", 3)));
    awaitStarted();
    assertThat(mine.findById(1)).contains(job(1, 6));
  }

  @ParameterizedTest
  @ValueSource(strings = {"update", "upsert", "replace", "findAndUpdate", "delete", "atomic"})
  void foundDocument_stopsMatchingBeforeTheCommit_anotherDocumentChanges(String call) {
    jobs.insertMany(List.of(job(1, 1), job(2, 1)));
    start(OtherThread.start(office, () -> update(jobs, FIRST, Update.set("n", 0))));
    network.await(office.pleach().replica().scopes());
    assertThat(jobs.findById(1)).as("the state that the search reads").contains(job(1, 1));
    Filter open = Filter.eq("n", 1);
    Update finish = Update.set("n", 2);
    switch (call) {
      case "update" -> jobs.updateOne(open, finish);
      case "upsert" -> jobs.updateOne(open, finish, UpdateOptions.upsert());
      case "replace" -> jobs.replaceOne(open, Document.of("n", 2), UpdateOptions.upsert());
      case "findAndUpdate" -> assertThat(jobs.findOneAndUpdate(open, finish)).contains(job(2, 1));
      case "delete" -> jobs.deleteOne(open);
      default ->
          jobs.bulkWrite(
              List.of(WriteModel.updateOne(open, finish, UpdateOptions.upsert())),
              BulkWriteOptions.atomic());
    }
    assertThat(jobs.find().toList())
        .isEqualTo(call.equals("delete") ? List.of(job(1, 0)) : List.of(job(1, 0), job(2, 2)));
  }

  @Test
  void awaitPeersAsync_afterUnawaitedWrite_coversTheWrite() {
    Duration timeout = Duration.ofSeconds(10);
    phone.pleach().join(database.invite());
    network.settle();

    start(jobs.insertOneAsync(job(1, 1)));
    assertThat(network.await(jobs.awaitPeersAsync(1, 1, timeout))).isTrue();

    network.disconnectAll();
    start(update(jobs, FIRST, Update.inc("n", 1)));
    CompletableFuture<Boolean> offline = jobs.awaitPeersAsync(1, 1, timeout).toCompletableFuture();
    jobs.insertOne(job(2, 1));
    assertThat(offline).as("a later write does not wait for the peers").isNotDone();
    assertThat(network.await(offline)).isFalse();
  }
}
