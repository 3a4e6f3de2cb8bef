package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BulkWriteOptions;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.docdb.WatchStart;
import dev.pleach.docdb.WriteModel;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that expensive filters and updates leave the engine thread. Each reading of a device's
 * ticker takes virtual time, so the cost of an evaluation is the number of its check points.
 * Simulated workers run only while the engine is idle.
 */
@Tag("long")
class ExpensiveEvaluationsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long READING_NANOS = 100_000;
  private static final Filter FIRST = Filter.eq("_id", 0);

  private final TestNetwork network = TestNetwork.of(1);
  private final CountingTicker ticker = new CountingTicker();
  private final TestDevice server = device("server", ticker);
  private final Database database = ApiBridge.createDatabase(server.pleach());
  private final Collection orders = database.createCollection("orders");

  private final class CountingTicker implements Ticker {
    private long offset;
    private long readings;
    private long readingsPerPause = Long.MAX_VALUE;

    @Override
    public long nanos() {
      if (isEvaluating()) {
        offset += ++readings % readingsPerPause == 0 ? 2_000_000_000L : READING_NANOS;
      }
      return network.elapsed().toNanos() + offset;
    }

    private static boolean isEvaluating() {
      return StackWalker.getInstance()
          .walk(
              frames ->
                  frames.limit(3).anyMatch(frame -> frame.getClassName().endsWith("WorkMeter")));
    }
  }

  private TestDevice device(String name, Ticker elapsed) {
    return network.device(name, options -> options.clocks(elapsed, () -> 1_800_000_000_000L));
  }

  @BeforeEach
  void insertOrders() {
    orders.insertMany(
        IntStream.range(0, 3).mapToObj(id -> Document.of("_id", id, "n", id)).toList());
  }

  @AfterEach
  void close() {
    network.close();
  }

  private static Document json(String text) {
    return Document.parse(text.replace('\'', '"'));
  }

  /** Returns an expression that reads the field n in a loop. */
  private static String slowN(Object iterations) {
    return "{'$last': {'$map': {'input': {'$range': [0, " + iterations + "]}, 'in': '$n'}}}";
  }

  private static Filter slowEquals(int n) {
    return slowEquals(n, 500);
  }

  private static Filter slowEquals(int n, Object iterations) {
    return Filter.parse(json("{'$expr': {'$eq': [" + slowN(iterations) + ", " + n + "]}}"));
  }

  private static Update slowAdd(int addend) {
    return Update.pipeline(json("{'$set': {'n': {'$add': [" + slowN(500) + ", " + addend + "]}}}"));
  }

  private static List<Integer> numbers(Collection collection) {
    return numbers(collection.find().toList());
  }

  private static List<Integer> numbers(List<Document> documents) {
    return documents.stream()
        .flatMap(one -> one.int64("n").stream().boxed())
        .map(Long::intValue)
        .toList();
  }

  private CompletionStage<UpdateResult> update(Filter filter, Update update) {
    return orders.updateOneAsync(filter, update, UpdateOptions.defaults());
  }

  /** Asserts that another thread's writes to the same collection finish before a write. */
  private <T> T awaitDeferred(CompletionStage<T> write) {
    for (int i = 0; i < 3; i++) {
      network.await(
          OtherThread.start(server, () -> orders.insertOneAsync(Document.of("_id", "other"))));
      network.await(
          OtherThread.start(server, () -> orders.deleteOneAsync(Filter.eq("_id", "other"))));
    }
    assertThat(write.toCompletableFuture()).isNotDone();
    return network.await(write);
  }

  /** Asserts that a write spends at most 20 ms on evaluations before the write returns. */
  private void setQuickly(int id, int n) {
    long before = ticker.offset;
    orders.updateOne(Filter.eq("_id", id), Update.set("n", n));
    assertThat(ticker.offset - before).isLessThan(20_000_000);
  }

  @Test
  void pipelineUpdate_delaysTheLaterWritesOfItsThread() {
    var slow = update(FIRST, slowAdd(5));
    var second = update(FIRST, Update.parse(json("{'$mul': {'n': 2}}")));
    var third = update(FIRST, slowAdd(1));
    assertThat(awaitDeferred(slow).modifiedCount()).isOne();
    network.await(second.thenCompose(done -> third));
    assertThat(numbers(orders)).containsExactly(11, 1, 2);
  }

  @Test
  void pipelineUpdate_writeOfAnotherThreadToItsDocument_waits() {
    var slow = update(FIRST, slowAdd(5));
    network.await(OtherThread.start(server, () -> update(FIRST, Update.mul("n", 2))));
    assertThat(slow.toCompletableFuture()).isDone();
    assertThat(numbers(orders)).containsExactly(10, 1, 2);
  }

  @Test
  void updateMany_failsOnOneDocument_writesNothingAndReleasesTheLocks() {
    assertThat(awaitDeferred(orders.updateManyAsync(Filter.all(), slowAdd(10))).modifiedCount())
        .isEqualTo(3);
    Update failing =
        Update.pipeline(
            json("{'$set': {'n': {'$divide': [1, {'$subtract': [" + slowN(500) + ", 12]}]}}}"));
    assertThatThrownBy(() -> orders.updateMany(Filter.all(), failing))
        .isInstanceOf(InvalidQueryException.class);
    orders.deleteOne(FIRST);
    assertThat(numbers(orders)).containsExactly(11, 12);
  }

  @Test
  void updateMany_manyShortEvaluations_doesNotDelayItsCollection() {
    orders.insertMany(
        IntStream.range(3, 70).mapToObj(id -> Document.of("_id", id, "n", 1)).toList());
    assertThat(awaitDeferred(orders.deleteManyAsync(slowEquals(1, 10))).deletedCount())
        .isEqualTo(68);
  }

  @Test
  void upsertAndDelete_areDeferred() {
    awaitDeferred(
        orders.updateOneAsync(
            Filter.parse(json("{'_id': 3, 'n': 3}")), slowAdd(1), UpdateOptions.upsert()));
    awaitDeferred(orders.deleteOneAsync(slowEquals(1)));
    assertThat(numbers(orders)).containsExactly(0, 2, 4);
  }

  @Test
  void conditionsOnElementsAndLongStrings_areDeferred() {
    orders.updateOne(FIRST, Update.set("list", IntStream.range(0, 300).boxed().toList()));
    orders.updateOne(FIRST, Update.set("text", "a".repeat(100_000) + "b"));
    awaitDeferred(
        orders.updateOneAsync(
            FIRST,
            Update.set("list.$[e]", -1),
            UpdateOptions.defaults().withArrayFilters(Filter.eq("e", 7))));
    awaitDeferred(update(Filter.eq("list", 299), Update.set("list.$", -2)));
    awaitDeferred(update(FIRST, Update.parse(json("{'$pull': {'list': {'$gt': 0}}}"))));
    awaitDeferred(update(Filter.regex("text", "[ab]+b$"), Update.unset("text")));
    assertThat(orders.findById(0)).hasValue(json("{'_id': 0, 'n': 0, 'list': [0, -1, -2]}"));
  }

  @Test
  void bulkWrite_searchAfterTheFirstCommit_isDeferred() {
    awaitDeferred(
        orders.bulkWriteAsync(
            List.of(WriteModel.deleteOne(FIRST), WriteModel.deleteMany(slowEquals(9))),
            BulkWriteOptions.defaults()));
  }

  @Test
  void transaction_usesItsOwnWritesAndRunsOnce() {
    AtomicInteger runs = new AtomicInteger();
    database.runInTransaction(
        tx -> {
          runs.incrementAndGet();
          tx.collection("orders").updateOne(FIRST, Update.inc("n", 5));
          tx.collection("orders").updateMany(Filter.all(), slowAdd(10));
          tx.collection("orders").updateOne(FIRST, slowAdd(100));
        });
    assertThat(runs).hasValue(1);
    assertThat(numbers(orders)).containsExactly(115, 11, 12);
  }

  @Test
  void transaction_documentChangesAfterTheEvaluation_evaluatesAgain() {
    AtomicInteger runs = new AtomicInteger();
    database.runInTransaction(
        tx -> {
          tx.collection("orders").updateOne(FIRST, slowAdd(10));
          if (runs.incrementAndGet() == 1) {
            network.await(server.pleach().replica().edit(List.of(incrementOfFirst())));
          }
        });
    assertThat(numbers(orders)).containsExactly(11, 1, 2);
  }

  /** Returns an edit that ignores the locks, like the edit of a peer. */
  private DocumentEdit incrementOfFirst() {
    return new DocumentEdit(
        ApiBridge.originalName(orders, Value.of(0L)),
        (editor, state) -> editor.increment(Path.of("n"), Value.of(1L)));
  }

  @Test
  void pipelineUpdate_documentChangesDuringEachEvaluation_endsAndLosesNoChange() {
    var slow = update(FIRST, slowAdd(1_000)).toCompletableFuture();
    Replica replica = server.pleach().replica();
    Scheduler worker = replica.scheduler().newWorker("test", failure -> {});
    int increments = 0;
    for (; !slow.isDone() && increments < 100; increments++) {
      network.await(replica.edit(List.of(incrementOfFirst())));
      network.await(CompletableFuture.supplyAsync(() -> true, worker::run));
    }
    assertThat(increments).isBetween(3, 20);
    assertThat(numbers(orders)).startsWith(1_000 + increments);
  }

  @Test
  void watchAndLiveQuery_filterOnTheListenerThread() {
    List<ChangeEvent> events = new ArrayList<>();
    List<List<Integer>> results = new ArrayList<>();
    orders.watch(slowEquals(7), WatchStart.EXISTING, events::add);
    orders.find(slowEquals(7)).watch((documents, changes) -> results.add(numbers(documents)));
    for (int n = 6; n < 10; n++) {
      network.settle();
      setQuickly(0, n);
    }
    network.settle();
    assertThat(events)
        .extracting(ChangeEvent::kind)
        .containsExactly(ChangeEvent.Kind.ADDED, ChangeEvent.Kind.REMOVED);
    assertThat(results).containsExactly(List.of(), List.of(7), List.of());
  }

  private Database subscriber(Filter filter) {
    Database joined =
        device("phone", new CountingTicker()).pleach().join(database.invite(), "phone", List.of());
    joined.subscriptions("orders").subscribe("mine", filter);
    return joined;
  }

  private static Coverage awaitComplete(Database phone) {
    return phone.subscriptions("orders").awaitComplete(TIMEOUT);
  }

  @Test
  void subscription_slowFilter_receivesAndEvictsExactly() {
    Database phone = subscriber(slowEquals(1));
    assertThat(awaitComplete(phone)).isEqualTo(Coverage.COMPLETE);
    assertThat(numbers(phone.collection("orders"))).containsExactly(1);
    setQuickly(0, 1);
    setQuickly(1, 5);
    setQuickly(2, 6);
    network.pass(TIMEOUT);
    assertThat(phone.collection("orders").find().toList())
        .containsExactly(json("{'_id': 0, 'n': 1}"));
    assertThat(numbers(phone.subscriptions("orders").query(slowEquals(6), TIMEOUT).documents()))
        .containsExactly(6);
    assertThat(numbers(phone.collection("orders"))).containsExactly(1);
  }

  @Test
  void subscription_pausesLongerThanTheLimit_isServed() {
    ticker.readingsPerPause = 400;
    assertThat(awaitComplete(subscriber(slowEquals(1)))).isEqualTo(Coverage.COMPLETE);
  }

  @Test
  void subscription_slowToCompile_isServed() {
    Filter patterns =
        Filter.or(
            IntStream.range(0, 200)
                .mapToObj(i -> Filter.regex("text", "a" + i))
                .toArray(Filter[]::new));
    Database phone = subscriber(Filter.or(patterns, Filter.eq("n", 2)));
    assertThat(awaitComplete(phone)).isEqualTo(Coverage.COMPLETE);
    assertThat(numbers(phone.collection("orders"))).containsExactly(2);
  }

  @Test
  void subscription_tooExpensiveForOneDocument_isRefusedWithTheReason() {
    Database phone = subscriber(slowEquals(1, "'$n'"));
    assertThat(awaitComplete(phone)).isEqualTo(Coverage.COMPLETE);
    setQuickly(2, 12_000);
    network.pass(TIMEOUT);
    assertThat(phone.subscriptions("orders").coverage()).isEqualTo(Coverage.FILTER_TOO_EXPENSIVE);
    assertThat(awaitComplete(phone)).isEqualTo(Coverage.FILTER_TOO_EXPENSIVE);
    assertThat(phone.syncState().incompleteCollections()).containsExactly("orders");
    assertThat(numbers(phone.collection("orders"))).containsExactly(1);
    phone.subscriptions("orders").subscribe("mine", Filter.eq("n", 0));
    assertThat(awaitComplete(phone)).isEqualTo(Coverage.COMPLETE);
  }

  @Test
  @Tag("extended")
  void subscription_moreUndecidedDocumentsThanTheQueueHolds_missesNone() {
    Database phone = subscriber(slowEquals(1, 1));
    assertThat(awaitComplete(phone)).isEqualTo(Coverage.COMPLETE);
    orders.insertMany(
        IntStream.range(100, 1_400).mapToObj(id -> Document.of("_id", id, "n", id % 20)).toList());
    network.pass(TIMEOUT);
    assertThat(numbers(phone.collection("orders"))).hasSize(66).containsOnly(1);
  }

  @Test
  void peerFilter_slowFilter_sendsOnlyMatchingDocuments() {
    TestDevice device = device("partner", new CountingTicker());
    database.subscriptions("orders").setPeerFilter(device.peerId(), slowEquals(1));
    Database partner = device.pleach().join(database.invite());
    network.pass(TIMEOUT);
    assertThat(numbers(partner.collection("orders"))).containsExactly(1);
    for (int n = 5; n < 7; n++) {
      setQuickly(0, n);
      setQuickly(1, n);
      network.pass(TIMEOUT);
    }
    assertThat(numbers(partner.collection("orders"))).containsExactly(5);
  }
}
