package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.BulkWriteOptions;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.PeerTimeoutException;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Returned;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.UndoResult;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.WriteModel;
import dev.pleach.replica.Coverage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a late or missing answer never counts as an absent document. Times are virtual. */
@Tag("long")
class UnansweredRequestsTest {
  private static final Filter REMOTE = Filter.eq("_id", "remote");
  private static final Update INCREMENT = Update.inc("n", 1);
  private static final Duration FEW_SECONDS = Duration.ofSeconds(4);

  private final TestNetwork network = TestNetwork.of(1);
  private final Pleach server = network.device("server").pleach();
  private final Pleach phone = network.device("phone").pleach();
  private final Database office = ApiBridge.createDatabase(server);
  private final Collection there = office.createCollection("jobs");
  private final Random random = new Random(1);
  private Collection here;

  enum Load {
    DOWNLOAD,
    UPLOAD,
    FIRST_SYNC,
    UNSENT_WRITES
  }

  @BeforeEach
  void subscribe() {
    there.insertMany(
        List.of(Document.of("_id", "remote"), Document.of("_id", "local", "mine", true)));
    Database joined = phone.join(office.invite(), "phone", List.of());
    joined.subscriptions("jobs").subscribe("mine", Filter.eq("mine", true));
    network.settle();
    here = joined.collection("jobs");
  }

  @AfterEach
  void close() {
    network.close();
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Starts a transfer that takes four minutes at 100 kbit/s. */
  private void start(Load load) throws IOException {
    network.limitBandwidth(12_500);
    if (load == Load.DOWNLOAD || load == Load.UPLOAD) {
      Attachment file =
          (load == Load.DOWNLOAD ? server : phone)
              .attachments()
              .put(new ByteArrayInputStream(bytes(3_000_000)), "video/mp4");
      var _ = (load == Load.DOWNLOAD ? phone : server).attachments().fetchAsync(file);
    } else {
      network.disconnectAll();
      (load == Load.FIRST_SYNC ? there : here)
          .insertMany(
              IntStream.range(0, 30)
                  .mapToObj(id -> Document.of("_id", id, "mine", true, "body", bytes(100_000)))
                  .toList());
      network.heal();
    }
    long before = network.bytesSent();
    while (network.bytesSent() - before < 50_000) {
      network.pass(Duration.ofMillis(100));
    }
  }

  private Duration time(Runnable call) {
    Duration start = network.elapsed();
    call.run();
    return network.elapsed().minus(start);
  }

  private static void assertUnknown(Runnable call) {
    assertThatThrownBy(call::run)
        .hasMessageContainingAll("\"remote\"", "did not answer", "when a peer is connected");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void update_duringTransfer_overtakesTheTransfer(Load load) throws IOException {
    start(load);
    Duration time =
        time(() -> assertThat(here.updateOne(REMOTE, INCREMENT).matchedCount()).isOne());
    System.out.printf("%s: %d ms%n", load, time.toMillis());
    assertThat(time).isLessThan(Duration.ofMinutes(1));
  }

  @Test
  @Tag("extended")
  void update_subscribedDocumentsStillQueued_overtakeTheFirstSync() throws IOException {
    start(Load.FIRST_SYNC);
    assertThat(here.updateMany(Filter.in("_id", 0, 7, 15, 29), INCREMENT).matchedCount())
        .isEqualTo(4);
    assertThat(here.countDocuments()).isLessThan(16);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void update_linkDiesDuringTransfer_throwsAfterSeconds(Load load) throws IOException {
    start(load);
    network.pauseConnections(Duration.ofMinutes(1));
    assertThat(time(() -> assertUnknown(() -> here.updateOne(REMOTE, INCREMENT))))
        .isLessThan(FEW_SECONDS);
  }

  @Test
  @Tag("extended")
  void close_insertWaitsBehindATransfer_storesTheInsert() throws IOException {
    start(Load.FIRST_SYNC);
    var insert = here.insertOneAsync(Document.of("_id", "new", "mine", true));
    phone.close();
    assertThat(insert.toCompletableFuture()).isCompleted();
  }

  @Test
  void writes_silentPeer_areStoredOrThrow() {
    network.pauseConnections(Duration.ofSeconds(20));
    Duration start = network.elapsed();
    assertUnknown(() -> here.updateOne(REMOTE, INCREMENT));
    assertUnknown(() -> here.updateMany(Filter.in("_id", "local", "remote"), INCREMENT));
    assertUnknown(
        () ->
            here.updateMany(
                Filter.in("_id", "local", "remote"), INCREMENT, UpdateOptions.upsert()));
    assertUnknown(() -> here.replaceOne(REMOTE, Document.EMPTY));
    assertUnknown(() -> here.deleteOne(REMOTE));
    assertUnknown(() -> here.deleteMany(REMOTE));
    assertUnknown(() -> here.erase(REMOTE));
    assertUnknown(() -> here.purgeHistory(REMOTE));
    assertUnknown(
        () ->
            phone
                .database(office.id())
                .runInTransaction(all -> all.collection("jobs").deleteOne(REMOTE)));
    assertUnknown(
        () ->
            here.bulkWrite(
                List.of(
                    WriteModel.updateOne(Filter.eq("_id", "local"), INCREMENT),
                    WriteModel.deleteOne(REMOTE))));
    here.insertOne(Document.of("_id", "new", "n", 1));
    here.updateOne(REMOTE, INCREMENT, UpdateOptions.upsert());
    assertThat(network.elapsed().minus(start)).isLessThan(FEW_SECONDS);

    network.settle();
    assertThat(there.countDocuments(Filter.eq("n", 1))).isEqualTo(3);
    assertThat(here.deleteOne(Filter.eq("_id", "unused")).deletedCount()).isZero();
  }

  @Test
  void writes_offlineToAMissingDocument_throwAndChangeNothing() {
    network.disconnectAll();
    network.settle();

    assertUnknown(() -> here.updateOne(REMOTE, INCREMENT));
    assertUnknown(() -> here.updateMany(Filter.in("_id", "local", "remote"), INCREMENT));
    assertUnknown(() -> here.findByIdAndUpdate("remote", INCREMENT, Returned.AFTER));
    assertUnknown(() -> here.replaceOne(REMOTE, Document.EMPTY));
    assertUnknown(() -> here.deleteOne(REMOTE));
    assertUnknown(() -> here.erase(REMOTE));
    assertUnknown(() -> here.purgeHistory(REMOTE));

    assertThat(here.countDocuments(Filter.exists("n", true))).isZero();
  }

  @Test
  void writes_offlineToAKnownDocumentThatDoesNotMatch_matchNothing() {
    network.disconnectAll();
    network.settle();
    Filter local = Filter.eq("_id", "local");

    assertThat(here.updateOne(Filter.and(local, Filter.eq("n", 7)), INCREMENT).matchedCount())
        .isZero();
    here.deleteOne(local);
    assertThat(here.updateOne(local, INCREMENT).matchedCount()).isZero();
    phone
        .database(office.id())
        .runInTransaction(
            all -> {
              Collection jobs = all.collection("jobs");
              jobs.insertOne(Document.of("_id", "new"));
              assertThat(jobs.deleteOne(Document.of("_id", "new", "n", 7)).deletedCount()).isZero();
            });
  }

  /** The question takes the first 200 ms, and the download takes the next 200 ms. */
  @ParameterizedTest
  @CsvSource({"50, true, 4", "50, false, 4", "250, true, 4", "250, false, 36"})
  void update_linkFailsDuringTheCall_throwsAfterSeconds(
      int millis, boolean closes, int secondsMax) {
    failLinkAfter(millis, closes);
    assertThat(time(() -> assertUnknown(() -> here.updateOne(REMOTE, INCREMENT))))
        .isLessThan(Duration.ofSeconds(secondsMax));
  }

  private void failLinkAfter(int millis, boolean closes) {
    network.setFrameDelay(Duration.ofMillis(100), Duration.ofMillis(100));
    network
        .environment()
        .timeline()
        .after(
            Duration.ofMillis(millis),
            closes
                ? network::disconnectAll
                : () -> network.pauseConnections(Duration.ofMinutes(1)));
  }

  @Test
  void update_framesTakeSeveralSeconds_waitsForTheDownload() {
    there.updateOne(REMOTE, Update.set("body", bytes(48_000)));
    network.settle();
    network.limitBandwidth(4_000);
    assertThat(here.updateOne(REMOTE, INCREMENT).matchedCount()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void inserts_reportedDocumentDoesNotArrive_throw(boolean closes) {
    failLinkAfter(250, closes);
    Document document = Document.of("_id", "remote", "n", 9);
    var insert = here.insertOneAsync(document);
    var upsert = here.updateOneAsync(REMOTE, INCREMENT, UpdateOptions.upsert());
    assertUnknown(
        () ->
            here.bulkWrite(
                List.of(WriteModel.insertOne(Document.EMPTY), WriteModel.insertOne(document))));
    assertUnknown(() -> network.await(insert));
    assertUnknown(() -> network.await(upsert));
    network.heal();
    network.settle();
    assertThat(there.findById("remote")).contains(Document.of("_id", "remote"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"asynchronous", "blocking", "erase"})
  void queuedWrite_peerDisconnects_throws(String call) {
    failLinkAfter(50, true);
    var first = here.updateManyAsync(REMOTE, INCREMENT);
    assertUnknown(
        () -> {
          switch (call) {
            case "asynchronous" -> network.await(here.deleteOneAsync(REMOTE));
            case "blocking" -> here.deleteOne(REMOTE);
            default -> here.erase(REMOTE);
          }
        });
    assertUnknown(() -> network.await(first));
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "false, true"})
  void bulkWrite_connectionEndsDuringAnEarlierStep_throws(boolean isAtomic, boolean stops) {
    failLinkAfter(50, !stops);
    var bulk =
        here.bulkWriteAsync(
            List.of(
                WriteModel.insertOne(Document.of("_id", "new")),
                WriteModel.updateOne(REMOTE, INCREMENT)),
            isAtomic ? BulkWriteOptions.atomic() : BulkWriteOptions.defaults());
    if (stops) {
      phone.close();
    }
    assertUnknown(() -> network.await(bulk));
    if (!stops) {
      assertThat(here.findById("new").isEmpty()).isEqualTo(isAtomic);
    }
  }

  @Test
  void undo_silentPeer_throwsAndKeepsItsStep() {
    Database joined = phone.database(office.id());
    UndoManager undo = joined.undoManager();
    joined.subscriptions("jobs").setCacheSize(0);
    here.updateOne(REMOTE, INCREMENT);
    network.settle();
    here.insertMany(IntStream.range(0, 150).mapToObj(any -> Document.EMPTY).toList());
    undo.skipUndo();
    network.settle();
    network.pauseConnections(Duration.ofSeconds(10));
    assertThatThrownBy(undo::undoStep).isInstanceOf(PeerTimeoutException.class);
    network.settle();
    assertThat(undo.undoStep()).isEqualTo(UndoResult.REVERTED);
  }

  @Test
  void update_beforeThePeerConfirmsTheSubscription_fetchesTheDocument() {
    network.disconnectAll();
    network.settle();
    network.setFrameDelay(Duration.ofMillis(300), Duration.ofMillis(300));
    network.heal();
    while (phone.database(office.id()).subscriptions("jobs").coverage() == Coverage.OFFLINE) {
      network.pass(Duration.ofMillis(50));
    }
    assertThat(here.updateOne(REMOTE, INCREMENT).matchedCount()).isOne();
  }

  @Test
  void update_oneOfTwoPeersIsSilent_usesTheOtherPeerButProvesNoAbsence() {
    TestDevice second = network.device("second");
    second.pleach().join(office.invite());
    network.settle();
    network.await(phone.replica().disconnect(second.peerId()));
    network.pauseConnections(Duration.ofMinutes(1));
    phone.database(office.id()).addReplicator(second.address(), List.of("jobs"));
    network.pass(Duration.ofSeconds(5));
    assertThat(here.updateOne(REMOTE, INCREMENT).matchedCount()).isOne();
    assertThatThrownBy(() -> here.deleteOne(Filter.eq("_id", "unused")))
        .hasMessageContaining("did not answer");
  }

  /** Each wait sends a question, which the server answers only after its pending join. */
  @Test
  void update_otherQuestionsReachTheirLimit_fetchesTheDocument() {
    CompletableFuture<Void> join = new CompletableFuture<>();
    server
        .replica()
        .scheduler()
        .run(
            () -> {
              var _ = server.replica().internal().syncStates().trackJoin(join);
            });
    List<CompletableFuture<Void>> waits =
        IntStream.range(0, 100)
            .mapToObj(any -> phone.replica().awaitInSync().toCompletableFuture())
            .toList();
    network.pass(Duration.ofSeconds(1));

    assertThat(time(() -> assertThat(here.updateOne(REMOTE, INCREMENT).matchedCount()).isOne()))
        .isLessThan(FEW_SECONDS);
    assertThat(waits).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void awaitInSync_onlyPeerIsSilent_keepsWaiting() {
    network.pauseConnections(Duration.ofSeconds(80));
    there.insertOne(Document.of("_id", "new", "mine", true));
    network.await(phone.replica().awaitInSync());
    assertThat(here.findById("new")).isPresent();
  }
}
