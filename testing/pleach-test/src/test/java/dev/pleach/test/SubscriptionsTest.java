package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.RemoteResult;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.WatchStart;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.Direction;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests devices that store only some documents of a collection. */
class SubscriptionsTest {
  private static final String ORDERS = "orders";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Team team = new Team(true);
  private final TestNetwork network = team.network;
  private final TestDevice ann = team.ann;

  /** Order i is in region i % 3. */
  @BeforeEach
  void insertOrders() {
    team.database(ann)
        .createCollection(ORDERS)
        .insertMany(IntStream.range(0, 6).mapToObj(id -> order(id, id % 3)).toList());
  }

  @AfterEach
  void close() {
    team.close();
  }

  private static Document order(int id, int region) {
    return Document.of("_id", id, "region", region, "note", "<order " + id + ">");
  }

  private static Filter region(int region) {
    return Filter.eq("region", region);
  }

  private Collection orders(TestDevice device) {
    return team.collection(device, ORDERS);
  }

  private Subscriptions subscriptions(TestDevice device) {
    return team.database(device).subscriptions(ORDERS);
  }

  private List<Integer> ids(TestDevice device) {
    return ids(orders(device).find().toList());
  }

  private static List<Integer> ids(List<Document> documents) {
    return documents.stream().map(one -> (int) one.int64("_id").orElseThrow()).toList();
  }

  private void set(TestDevice device, int id, String field, Object value) {
    assertThat(
            orders(device).updateOne(Filter.eq("_id", id), Update.set(field, value)).matchedCount())
        .isOne();
  }

  /** Returns a disconnected device that has synced one subscription. */
  private TestDevice subscriber(String name, Filter filter) {
    TestDevice device = team.join(name, Role.ADMIN, "none");
    subscriptions(device).subscribe("mine", filter);
    network.meet(ann, device);
    return device;
  }

  private void connectAll() {
    network.heal();
    network.settle();
  }

  private PeerStatus onlyLink(TestDevice device) {
    return network.await(device.pleach().replica().status()).peers().get(0);
  }

  @Test
  void subscribe_directlyAfterJoining_receivesOnlyMatchingDocuments() {
    Invite invite = team.database(ann).members().invite(InviteTerms.of(Role.WRITE));
    TestDevice phone = network.device("phone");
    Pleach pleach = phone.pleach();

    Database database = pleach.join(invite, "phone", List.of());
    Subscriptions subscriptions = database.subscriptions("orders");
    subscriptions.subscribe("my region", Filter.eq("region", 1));
    Coverage coverage = subscriptions.awaitComplete(Duration.ofSeconds(30));
    List<Document> mine = database.collection("orders").find().toList();

    assertThat(coverage).isEqualTo(Coverage.COMPLETE);
    assertThat(ids(mine)).containsExactly(1, 4);
    assertThat(database.collectionState(ORDERS)).isEqualTo(CollectionState.PARTIAL);
    network.assertConverged();

    RemoteResult one = subscriptions.fetch(2, Duration.ofSeconds(10));
    RemoteResult many = subscriptions.query(Filter.eq("region", 0), Duration.ofSeconds(10));

    assertThat(one).isEqualTo(new RemoteResult(List.of(order(2, 2)), Coverage.COMPLETE));
    assertThat(many)
        .isEqualTo(new RemoteResult(List.of(order(0, 0), order(3, 0)), Coverage.COMPLETE));
    assertThat(ids(phone)).containsExactly(1, 2, 4);
    assertThat(database.subscriptions("ordres").awaitComplete(TIMEOUT))
        .isEqualTo(Coverage.UNKNOWN_COLLECTION);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void documents_startAndStopMatching_arriveAndAreReportedAsRemoved(boolean isConnected) {
    TestDevice phone = subscriber("phone", region(1));
    phone.restart();
    List<Value> removed = new ArrayList<>();
    orders(phone)
        .watch(
            Filter.all(),
            WatchStart.EXISTING,
            event -> {
              if (event.kind() == ChangeEvent.Kind.REMOVED) {
                removed.add(event.id());
              }
            });
    if (isConnected) {
      connectAll();
    }
    set(ann, 1, "region", 2);
    set(ann, 2, "region", 1);
    orders(ann).deleteOne(Filter.eq("_id", 4));
    connectAll();
    assertThat(ids(phone)).containsExactly(2);
    assertThat(removed).containsExactlyInAnyOrder(Value.of(1), Value.of(4));
    assertThat(phone.waitingFor()).isEmpty();
    assertThat(onlyLink(ann).faults() + onlyLink(phone).faults()).isZero();
  }

  @Test
  void localWrites_notMatching_stayUntilAFullPeerHasThem() {
    TestDevice phone = subscriber("phone", region(1));
    TestDevice tablet = subscriber("tablet", region(2));
    set(phone, 1, "region", 2);
    orders(phone).insertOne(order(9, 0));
    subscriptions(phone).unsubscribe("mine");
    network.meet(phone, tablet);
    assertThat(ids(phone)).containsExactly(1, 4, 9);
    assertThat(ids(tablet)).containsExactly(1, 2, 5);
    network.meet(phone, ann);
    assertThat(phone.diskContains("<order 4>")).isFalse();
    assertThat(ids(phone)).isEmpty();
    assertThat(ids(ann)).containsExactly(0, 1, 2, 3, 4, 5, 9);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void subscribe_onTheOnlyTwoFullDevicesAtOnce_evictsNothing() {
    TestDevice bob = team.join("bob");
    connectAll();
    subscriptions(ann).subscribe("mine", region(0));
    subscriptions(bob).subscribe("mine", region(1));
    network.settle();
    assertThat(Stream.concat(ids(ann).stream(), ids(bob).stream())).contains(2, 5);
    assertThat(subscriptions(bob).awaitComplete(TIMEOUT)).isEqualTo(Coverage.PEER_INCOMPLETE);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void evictCollection_onlyAPartialPeerIsConnected_isDeferred() {
    TestDevice phone = subscriber("phone", Filter.all());
    connectAll();
    assertThat(team.database(ann).evictCollection(ORDERS, UnsentChanges.KEEP)).isFalse();
    subscriptions(phone).unsubscribe("mine");
    network.settle();
    assertThat(team.database(ann).createCollection(ORDERS).countDocuments()).isEqualTo(6);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void initialSync_fromAPartialPeer_isNotComplete() {
    TestDevice phone = subscriber("phone", region(7));
    TestDevice bob = team.join("bob", Role.WRITE, "none");
    orders(bob);
    network.meet(phone, bob);
    assertThat(team.database(bob).collectionState(ORDERS)).isEqualTo(CollectionState.ARRIVING);
    network.heal();
    network.partition(phone, bob);
    assertThat(subscriptions(phone).awaitComplete(TIMEOUT)).isEqualTo(Coverage.PEER_INCOMPLETE);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void fetch_moreThanTheCacheSize_evictsTheLeastRecentlyUsed() {
    TestDevice phone = team.join("phone", Role.WRITE, "none");
    connectAll();
    subscriptions(phone).setCacheSize(2);
    List.of(0, 1, 0, 2).forEach(id -> subscriptions(phone).fetch(id, TIMEOUT));
    phone.restart();
    set(ann, 0, "region", 8);
    set(ann, 1, "region", 9);
    network.settle();
    assertThat(orders(phone).find().toList()).containsExactly(order(0, 8), order(2, 2));
    assertThat(subscriptions(phone).fetch(1, TIMEOUT).first()).contains(order(1, 9));
    assertThat(subscriptions(phone).fetch(77, TIMEOUT))
        .isEqualTo(new RemoteResult(List.of(), Coverage.COMPLETE));
    network.disconnectAll();
    network.settle();
    assertThat(subscriptions(phone).fetch(1, TIMEOUT))
        .isEqualTo(new RemoteResult(List.of(order(1, 9)), Coverage.OFFLINE));
    assertThat(subscriptions(phone).fetch(5, TIMEOUT))
        .isEqualTo(new RemoteResult(List.of(), Coverage.OFFLINE));
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void upsert_repeatedAfterEachEviction_countsEachTime() {
    TestDevice phone = subscriber("phone", region(1));
    connectAll();
    Instant first = phone.now();
    for (int i = 0; i < 3; i++) {
      phone.setClockOffset(Duration.between(ann.now(), first));
      orders(phone)
          .updateOne(Filter.eq("_id", 50), Update.inc("visits", 1), UpdateOptions.upsert());
      network.settle();
      assertThat(ids(phone)).containsExactly(1, 4);
    }
    assertThat(orders(ann).findById(50).orElseThrow().int64("visits")).hasValue(3);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void transaction_partlyOutsideTheSubscription_becomesVisible() {
    TestDevice phone = subscriber("phone", region(1));
    connectAll();
    team.database(ann)
        .runInTransaction(
            tx -> tx.collection(ORDERS).updateMany(Filter.all(), Update.set("paid", true)));
    assertThat(subscriptions(phone).awaitComplete(Duration.ofSeconds(3)))
        .isEqualTo(Coverage.COMPLETE);
    assertThat(ids(orders(phone).find(Filter.eq("paid", true)).toList())).containsExactly(1, 4);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void eraseAndPurge_reachAPartialDevice() {
    TestDevice phone = subscriber("phone", Filter.in("_id", 1, 4));
    orders(ann).eraseById(1);
    orders(ann).insertOne(Document.of("_id", 1, "note", "new"));
    set(ann, 4, "note", "new");
    set(ann, 5, "note", "new");
    orders(ann).purgeHistory(Filter.all());
    connectAll();
    assertThat(ids(orders(phone).find(Filter.eq("note", "new")).toList())).containsExactly(1, 4);
    assertThat(phone.diskContains("<order 1>")).isFalse();
    assertThat(orders(phone).history(4)).anyMatch(Revision::isPurged);
    assertThat(subscriptions(phone).fetch(5, TIMEOUT).documents()).hasSize(1);
  }

  @Test
  @Tag("long")
  void purge_anotherSubscriberWasConnectedMeanwhile_reachesTheAbsentSubscriber() {
    TestDevice phone = subscriber("phone", Filter.in("_id", 4));
    subscriber("tablet", Filter.in("_id", 4));
    set(ann, 4, "note", "new");
    connectAll();
    network.partition(phone);
    orders(ann).purgeHistory(Filter.all());
    network.settle();
    network.disconnectAll();
    network.pass(Duration.ofMinutes(1));

    network.meet(ann, phone);

    assertThat(orders(phone).history(4)).anyMatch(Revision::isPurged);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void revoke_onAPartialDevice_keepsTheMembersOtherWrites() {
    TestDevice bob = team.join("bob");
    TestDevice phone = subscriber("phone", region(1));
    team.collection(phone, "till");
    team.database(bob)
        .runInTransaction(
            tx -> {
              tx.collection(ORDERS).insertOne(order(9, 0));
              tx.collection("till").updateOne(Filter.eq("_id", "x"), Update.inc("sum", 5));
            });
    connectAll();
    assertThat(team.database(phone).members().unprotectedCollections()).contains(ORDERS);
    team.database(phone).members().revoke("bob");
    network.settle();
    assertThat(ids(ann)).contains(9);
    assertThat(team.sum(ann, "till")).isEqualTo(105);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void sync_withSubscriptions_isCompleteOnlyWithAFullPeer() {
    TestDevice phone = subscriber("phone", region(1));
    connectAll();
    assertThat(phone.pleach().sync(TIMEOUT).isComplete()).isTrue();
    SyncResult ofAnn = ann.pleach().sync(TIMEOUT);
    assertThat(ofAnn.synced()).containsExactly(phone.peerId());
    assertThat(ofAnn.unreachable().values())
        .as("only Ann has the till, the bank and most orders")
        .hasSize(3)
        .allMatch(reason -> reason.startsWith("no peer has accepted"));
    subscriptions(ann).subscribe("mine", region(0));
    network.settle();
    assertThat(phone.pleach().sync(TIMEOUT).unreachable().values())
        .singleElement()
        .asString()
        .contains("PEER_INCOMPLETE");
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void stopHostingAt_onAPartialDevice_isRefused() {
    TestDevice phone = subscriber("phone", Filter.all());
    connectAll();
    assertThatThrownBy(
            () ->
                team.database(phone)
                    .stopHostingAt(ann.address().text(), "token", UnsentChanges.KEEP))
        .hasMessageContaining("syncAll");
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void syncAll_whileTheMemberIsRemoved_takesEffectWithTheNextGrant() {
    TestDevice bob = team.join("bob");
    connectAll();
    subscriptions(ann).subscribe("mine", region(1));
    network.settle();
    team.database(ann).members().revoke("bob");
    subscriptions(ann).syncAll();
    network.settle();
    team.database(ann).members().grant("bob", Role.WRITE, List.of());
    network.settle();
    assertThat(ids(ann)).hasSize(6).isEqualTo(ids(bob));
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void relay_scansAreOff_servesOnlyIds() {
    TestDevice relay = team.join("relay", Role.RELAY, "*");
    TestDevice phone = team.join("phone", Role.WRITE, "none");
    phone.pleach().setScansHosts(false);
    network.heal();
    network.partition(phone, relay);
    subscriptions(phone).subscribe("ids", Filter.in("_id", 0, 2));
    assertThat(subscriptions(phone).awaitComplete(Duration.ofMinutes(10)))
        .isEqualTo(Coverage.COMPLETE);
    subscriptions(phone).subscribe("mine", region(1));
    assertThat(subscriptions(phone).awaitComplete(TIMEOUT)).isEqualTo(Coverage.PEER_CANNOT_FILTER);
    assertThat(subscriptions(phone).fetch(3, TIMEOUT).isComplete()).isTrue();
    assertThat(ids(phone)).containsExactly(0, 2, 3);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void query_byAMemberThatBecameARelay_isNotEvaluated() {
    TestDevice phone = subscriber("phone", region(7));
    connectAll();
    team.database(ann).members().grant("phone", Role.RELAY, List.of());
    network.settle();
    assertThat(subscriptions(phone).query(region(1), TIMEOUT))
        .isEqualTo(new RemoteResult(List.of(), Coverage.PEER_CANNOT_FILTER));
  }

  @ParameterizedTest
  @EnumSource(names = {"BOTH", "PUSH"})
  @Tag("long")
  @Tag("extended")
  void peerFilter_sendsOnlyTheChosenDocuments(Direction direction) {
    TestDevice office = team.join("office", Role.WRITE, "none");
    subscriptions(ann).setPeerFilter(office.peerId(), region(1));
    team.database(ann).addReplicator(office.address(), List.of(ORDERS), direction);
    ann.restart();
    orders(office);
    network.meet(ann, office);
    assertThat(ids(office)).containsExactly(1, 4);
    orders(ann).deleteOne(Filter.eq("_id", 4));
    set(ann, 0, "region", 1);
    connectAll();
    assertThat(ids(office)).containsExactly(0, 1);
    assertThat(ids(ann)).hasSize(5);
    subscriptions(ann).removePeerFilter(office.peerId());
    network.assertConverged();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void pullOnly_documentStopsMatchingOffline_isEvictedUnlessEdited() {
    TestDevice phone = team.join("phone", Role.WRITE, "none");
    subscriptions(phone).subscribe("mine", region(1));
    network.await(phone.pleach().replica().removeReplicator(ann.address()));
    team.database(phone).addReplicator(ann.address(), List.of(ORDERS), Direction.PULL);
    network.meet(ann, phone);
    set(ann, 1, "region", 2);
    set(phone, 4, "region", 2);
    connectAll();
    assertThat(ids(phone)).containsExactly(4);
    assertThat(orders(ann).findById(4)).contains(order(4, 1));
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void traffic_dependsOnlyOnTheMatchingDocuments() {
    orders(ann).insertMany(IntStream.range(6, 900).mapToObj(id -> order(id, id % 3)).toList());
    TestDevice phone = team.join("phone", Role.WRITE, "none");
    subscriptions(phone).subscribe("mine", region(1));
    connectAll();
    set(ann, 0, "note", "not sent");
    network.settle();
    assertThat(onlyLink(phone).blocksIn()).isEqualTo(300);
    phone.restart();
    connectAll();
    assertThat(subscriptions(phone).coverage()).isEqualTo(Coverage.COMPLETE);
    assertThat(onlyLink(phone).bytesIn() + onlyLink(phone).bytesOut()).isLessThan(2_000);
    network.disconnectAll();
    subscriptions(phone).unsubscribe("mine");
    connectAll();
    assertThat(onlyLink(phone).bytesOut()).as("ids, but no documents").isLessThan(300 * 40);
    assertThat(ids(phone)).isEmpty();
    assertThat(onlyLink(phone).blocksIn()).isZero();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void query_repeatedAfterEachEviction_isAnsweredPromptly() {
    TestDevice phone = subscriber("phone", region(1));
    connectAll();
    for (int i = 0; i < 12; i++) {
      assertThat(ids(subscriptions(phone).query(region(2), Duration.ofSeconds(1)).documents()))
          .containsExactly(2, 5);

      assertThat(ids(phone)).containsExactly(1, 4);
    }
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void filters_aboveTheRate_areServedLater() {
    TestDevice phone = subscriber("phone", region(1));
    connectAll();
    for (int i = 0; i < 300; i++) {
      subscriptions(phone).subscribe("changing", region(10 + i));
    }
    assertThat(subscriptions(phone).query(region(2), Duration.ofMillis(900)).coverage())
        .isEqualTo(Coverage.SYNCING);
    assertThat(subscriptions(phone).query(region(2), TIMEOUT).isComplete()).isTrue();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void filter_exceedsThePeersMemory_isRefusedWithTheReason() {
    System.setProperty("pleach.subscriptions.documentsMax", "4");
    try {
      ann.restart();
    } finally {
      System.clearProperty("pleach.subscriptions.documentsMax");
    }
    TestDevice phone = subscriber("phone", Filter.all());
    connectAll();
    assertThat(subscriptions(phone).coverage()).isEqualTo(Coverage.TOO_MANY_DOCUMENTS);
    subscriptions(phone).subscribe("mine", region(1));
    assertThat(subscriptions(phone).awaitComplete(TIMEOUT)).isEqualTo(Coverage.COMPLETE);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void subscribe_aboveALimit_isRefusedAndChangesNothing() {
    Subscriptions all = subscriptions(ann);
    assertThatThrownBy(
            () ->
                all.subscribe(
                    "ids", Filter.in("_id", IntStream.rangeClosed(0, 16_384).boxed().toArray())))
        .hasMessageContaining("16384 ids");
    assertThatThrownBy(() -> all.subscribe("long", Filter.eq("note", "x".repeat(128 << 10))))
        .hasMessageContaining("bytes of filters");
    assertThat(team.database(ann).collectionState(ORDERS)).isEqualTo(CollectionState.HERE);
    IntStream.range(0, 256).forEach(i -> all.subscribe("s" + i, region(i)));
    assertThatThrownBy(() -> all.subscribe("more", region(-1))).hasMessageContaining("256 filters");
  }
}
