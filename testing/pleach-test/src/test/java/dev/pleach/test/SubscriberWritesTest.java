package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DuplicateIdException;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.RemoteResult;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.UndoResult;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.Position;
import dev.pleach.replica.ReplicaStatus;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the writes of a subscriber have the same results as those of a full device. */
@Tag("long")
@Tag("extended")
class SubscriberWritesTest {
  private static final String JOBS = "jobs";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Filter X = Filter.eq("_id", "x");

  private final Team team = new Team(true);
  private final TestNetwork network = team.network;
  private final TestDevice ann = team.ann;
  private TestDevice phone;

  /** Where the history of an evicted document is at the next write. */
  enum History {
    HIDDEN_OFFLINE,
    ON_CONNECTED_PEER,
    UNREACHABLE
  }

  @BeforeEach
  void subscribe() {
    NetworkInspector.useSmallThresholds(network);
    team.database(ann).createCollection(JOBS);
    phone = team.join("phone", Role.WRITE, "none");
    subscriptions(phone).subscribe("mine", Filter.eq("mine", true));
    connectAll();
  }

  @AfterEach
  void close() {
    team.close();
  }

  private Collection jobs(TestDevice device) {
    return team.collection(device, JOBS);
  }

  private Subscriptions subscriptions(TestDevice device) {
    return team.database(device).subscriptions(JOBS);
  }

  private static Document json(String text) {
    return Document.parse(text.replace('\'', '"'));
  }

  private void connectAll() {
    network.heal();
    network.settle();
  }

  private ReplicaStatus status(TestDevice device) {
    return network.await(device.pleach().replica().status());
  }

  private UpdateResult upsert(String update) {
    return jobs(phone).updateOne(X, Update.parse(json(update)), UpdateOptions.upsert());
  }

  private Document onServer() {
    connectAll();
    return jobs(ann).findById("x").orElse(Document.EMPTY).without("_id");
  }

  /** With small thresholds, the phone keeps the history of only one document. */
  private void evict(History history) {
    network.settle();
    if (history != History.HIDDEN_OFFLINE) {
      jobs(phone).insertOne(Document.EMPTY);
      network.settle();
    }
    assertThat(jobs(phone).countDocuments()).isZero();
    assertThat(NetworkInspector.disk(phone).heads().containsKey(jobs(phone).documentId("x")))
        .isEqualTo(history == History.HIDDEN_OFFLINE);
    if (history != History.ON_CONNECTED_PEER) {
      network.disconnectAll();
    }
  }

  @ParameterizedTest
  @EnumSource(History.class)
  void upsert_followsTheEarlierWrites(History history) {
    upsert("{'$set':{'state':'paid','a':'z','gone':1,'m':{'old':1},'reset':1},'$inc':{'n':70}}");
    upsert("{'$inc':{'reset':70}}");
    evict(history);
    Duration before = network.elapsed();
    assertThat(
            upsert(
                    "{'$setOnInsert':{'state':'open'},'$set':{'a':'b','m':{'new':1},'reset':5},'$unset':{'gone':1},'$inc':{'n':1}}")
                .matchedCount())
        .isOne();
    assertThat(network.elapsed().minus(before)).isLessThan(Duration.ofSeconds(1));
    network.pass(Duration.ofMillis(1));
    phone.restart();
    assertThat(onServer())
        .isEqualTo(json("{'state':'paid','a':'b','m':{'new':1},'n':71,'reset':5}"));
    assertThat(jobs(ann).conflicts(X)).isEmpty();
    assertThat(jobs(ann).heads("x").size()).isOne();
    assertThat(status(ann).convicted()).isZero();
    assertThat(status(phone).formerAuthors()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(History.class)
  void replacement_removesTheEarlierFields(History history) {
    upsert("{'$set':{'a':1,'b':1}}");
    evict(history);
    assertThatThrownBy(() -> jobs(phone).insertOne(json("{'_id':'x'}")))
        .isInstanceOf(DuplicateIdException.class);
    jobs(phone).replaceOne(X, json("{'a':0}"), UpdateOptions.upsert());
    assertThat(onServer()).isEqualTo(json("{'a':0}"));
  }

  @ParameterizedTest
  @EnumSource(History.class)
  void insertAfterDelete_startsEmpty(History history) {
    upsert("{'$push':{'items':1}}");
    jobs(phone).deleteOne(X);
    evict(history);
    jobs(phone).insertOne(json("{'_id':'x','items':[]}"));
    assertThat(onServer()).isEqualTo(json("{'items':[]}"));
    assertThat(status(ann).convicted()).isZero();
  }

  @Test
  void unreachableHistory_afterItsReturn_keepsTheWritesUndoable() {
    upsert("{'$set':{'s':1,'n':100,'l':[0]}}");
    evict(History.UNREACHABLE);
    upsert("{'$set':{'s':2,'n':1,'l':[1],'mine':true}}");
    try (UndoManager undo = team.database(phone).undoManager()) {
      upsert("{'$set':{'s':3},'$inc':{'n':2},'$push':{'l':2}}");
      upsert("{'$set':{'s':4},'$inc':{'n':4},'$push':{'l':4}}");
      assertThat(onServer()).isEqualTo(json("{'s':4,'n':7,'l':[1,2,4],'mine':true}"));
      undo.undo();
      undo.undo();
    }
    assertThat(onServer()).isEqualTo(json("{'s':2,'n':1,'l':[1],'mine':true}"));
  }

  @Test
  void unreachableHistory_keepsTheEditsOfOthers_andIgnoresFailedTransactions() {
    upsert("{'$set':{'a':1,'b':1,'c':1}}");
    evict(History.UNREACHABLE);
    upsert("{'$unset':{'a':1,'b':1}}");
    jobs(ann).updateOne(X, Update.set("b", 2));
    assertThatThrownBy(
            () ->
                team.database(phone)
                    .runInTransaction(
                        all -> {
                          all.collection(JOBS).deleteOne(X);
                          throw new ArithmeticException();
                        }))
        .isInstanceOf(ArithmeticException.class);
    assertThatThrownBy(() -> upsert("{'$max':{'c':0}}")).hasMessageContaining("was evicted");
    assertThatThrownBy(
            () ->
                jobs(phone)
                    .updateOne(
                        Filter.and(X, Filter.eq("c", 0)),
                        Update.inc("n", 1),
                        UpdateOptions.upsert()))
        .isInstanceOf(IllegalStateException.class);
    assertThat(onServer()).isEqualTo(json("{'b':2,'c':1}"));
  }

  @ParameterizedTest
  @EnumSource(History.class)
  void undo_revertsOrKeepsItsStep(History history) {
    upsert("{'$set':{'mine':true}}");
    UndoManager undo = team.database(phone).undoManager();
    jobs(phone).deleteOne(X);
    evict(history);
    if (history != History.HIDDEN_OFFLINE) {
      undo.skipUndo();
    }
    if (history == History.UNREACHABLE) {
      network.settle(); // The phone notices the disconnect.
      assertThatThrownBy(undo::undoStep).hasMessageContaining("was evicted");
      connectAll();
    }
    assertThat(undo.undoStep()).isEqualTo(UndoResult.REVERTED);
    assertThat(onServer()).isEqualTo(json("{'mine':true}"));
  }

  @ParameterizedTest
  @EnumSource(History.class)
  void awaitPeers_isTrueAfterTheEviction(History history) {
    UpdateResult first = upsert("{'$inc':{'n':1}}");
    upsert("{'$inc':{'n':1}}");
    evict(history);
    assertThat(team.database(phone).awaitPeers(first, 1, TIMEOUT)).isTrue();
    assertThat(jobs(phone).awaitPeers("x", 1, TIMEOUT)).isTrue();
    assertThat(jobs(phone).awaitPeers("x", 2, TIMEOUT)).isFalse();
  }

  @Test
  void hundredUpserts_leaveOneHead_withLinearTraffic() {
    List<Long> bytes = new ArrayList<>();
    for (int i = 0; i <= 100; i++) {
      PeerStatus link = status(phone).peers().get(0);
      bytes.add(link.bytesIn() + link.bytesOut());
      upsert("{'$set':{'n':" + i + "}}");
      network.pass(Duration.ofSeconds(3));
      assertThat(jobs(phone).countDocuments()).isZero();
    }

    assertThat(jobs(ann).heads("x").size()).isOne();
    assertThat(bytes.get(100) - bytes.get(50)).isLessThan((bytes.get(50) - bytes.get(0)) * 11 / 10);
  }

  @Test
  void writesById_fetchTheirDocuments() {
    List<Integer> ids = IntStream.range(0, 20).boxed().toList();
    jobs(ann).insertMany(ids.stream().map(id -> Document.of("_id", id, "n", 2)).toList());
    assertThat(
            jobs(phone)
                .updateMany(Filter.in("_id", ids.toArray()), Update.mul("n", 3))
                .matchedCount())
        .isEqualTo(20);
    network.settle();
    assertThat(jobs(phone).deleteOne(Filter.eq("_id", new BigDecimal("3.0"))).deletedCount())
        .isOne();
    network.settle();
    assertThat(jobs(ann).countDocuments(Filter.eq("n", 6))).isEqualTo(19);
  }

  @Test
  void silentPeer_delaysOnlyOneWrite_andNoWriteWithAGeneratedId() {
    network.setFrameDelay(Duration.ofSeconds(10), Duration.ofSeconds(10));
    Duration start = network.elapsed();
    jobs(phone).insertOne(Document.EMPTY);
    jobs(phone).insertOne(Document.of("_id", jobs(phone).nextId()));
    assertThat(network.elapsed().minus(start).toSeconds()).isZero();
    IntStream.range(0, 3).forEach(id -> jobs(phone).insertOne(Document.of("_id", id)));
    assertThat(network.elapsed().minus(start).toSeconds()).isEqualTo(3);
  }

  @Test
  void hiddenDocument_isSilentUntilItMatches() {
    upsert("{'$set':{'n':1}}");
    evict(History.HIDDEN_OFFLINE);
    phone.restart();
    List<ChangeEvent.Kind> events = new ArrayList<>();
    jobs(phone).watch(event -> events.add(event.kind()));
    jobs(ann).updateOne(X, Update.set("n", 2));
    connectAll();
    assertThat(events).isEmpty();
    assertThat(
            network
                .await(
                    phone
                        .pleach()
                        .replica()
                        .changes(team.database(phone).scope(JOBS).scopeId(), Position.START, 10))
                .documents())
        .isEmpty();
    jobs(ann).updateOne(X, Update.set("mine", true));
    network.settle();
    assertThat(events).containsExactly(ChangeEvent.Kind.ADDED);
  }

  @Test
  void fetch_doesNotCallAFragmentComplete() {
    network.disconnectAll();
    jobs(ann).insertOne(json("{'_id':'x','n':100}"));
    connectAll();
    network.setFrameDelay(Duration.ofSeconds(2), Duration.ofSeconds(2));
    upsert("{'$inc':{'n':1}}");
    assertThat(subscriptions(phone).fetch("x", Duration.ofMinutes(2)))
        .isEqualTo(new RemoteResult(List.of(json("{'_id':'x','n':101}")), Coverage.COMPLETE));
  }

  @Test
  void revokedWrite_isReportedAfterItsEviction() {
    TestDevice admin = team.join("bob", Role.ADMIN, "*");
    connectAll();
    network.partition(admin);
    upsert("{'$set':{'n':1}}");
    evict(History.UNREACHABLE);
    team.database(admin).members().grant("phone", Role.READ, List.of(), Duration.ZERO);
    connectAll();
    assertThat(team.database(phone).members().revokedLocalWrites().get(JOBS))
        .hasSize(2)
        .contains(Value.of("x"));
  }

  @Test
  void schemaVersion_reachesTheSubscriber() {
    jobs(ann).setSchema(json("{'version':2}"));
    network.settle();
    assertThat(jobs(phone).newestSchemaVersion()).isEqualTo(2);
  }

  @Test
  void peerFilter_stopsSendingAfterTheLastMatch() {
    TestDevice branch = team.join("branch", Role.WRITE, "*");
    subscriptions(ann).setPeerFilter(branch.peerId(), Filter.eq("n", 1));
    jobs(ann).insertOne(json("{'_id':'x','n':1}"));
    connectAll();
    for (int i = 0; i < 3; i++) {
      jobs(ann).updateOne(X, Update.inc("n", 1));
      network.settle();
    }
    assertThat(jobs(branch).findById("x")).contains(json("{'_id':'x','n':2}"));
  }

  @ParameterizedTest
  @CsvSource({"200, 1", "10, 20"})
  void busyServer_delaysTransactionsByAtMostTwoRoundTrips(int pauseMillis, int lagMax) {
    jobs(ann)
        .insertMany(
            List.of(json("{'_id':'x','mine':true,'n':0}"), json("{'_id':'y','mine':true,'n':0}")));
    network.settle();
    network.setFrameDelay(Duration.ofMillis(50), Duration.ofMillis(50));
    for (int i = 1; i <= 40; i++) {
      team.database(ann)
          .runInTransaction(
              all ->
                  List.of("x", "y")
                      .forEach(
                          id -> {
                            all.collection(JOBS)
                                .updateOne(Filter.eq("_id", id), Update.inc("n", 1));
                            all.collection(JOBS).insertOne(Document.EMPTY);
                          }));
      network.pass(Duration.ofMillis(pauseMillis));
      List<Long> shown =
          jobs(phone).find().toList().stream().map(one -> one.int64("n").orElseThrow()).toList();
      assertThat(shown.get(0)).isEqualTo(shown.get(1)).isGreaterThanOrEqualTo(i - lagMax);
    }
  }

  @Test
  void relay_delaysATransactionBySeconds() {
    TestDevice relay = team.join("relay", Role.RELAY, "*");
    jobs(ann).insertMany(List.of(json("{'_id':'x','mine':true}"), json("{'_id':'y'}")));
    connectAll();
    network.disconnectAll();
    team.database(ann)
        .runInTransaction(all -> all.collection(JOBS).updateMany(Filter.all(), Update.inc("n", 1)));
    network.meet(ann, relay);
    ann.stop();
    network.heal();
    while (status(phone).peers().isEmpty()) {
      network.pass(Duration.ofMillis(500));
    }
    network.pass(Duration.ofSeconds(5));
    assertThat(jobs(phone).countDocuments(Filter.eq("n", 1))).isOne();
  }

  @Test
  void erase_fetchesItsDocument() {
    team.database(ann).members().grant("phone", Role.ADMIN, List.of());
    jobs(ann).insertMany(List.of(json("{'_id':'x'}"), json("{'_id':'y'}")));
    network.settle();
    assertThat(jobs(phone).erase(X)).isOne();
    assertThat(jobs(phone).eraseById("y")).isTrue();
  }
}
