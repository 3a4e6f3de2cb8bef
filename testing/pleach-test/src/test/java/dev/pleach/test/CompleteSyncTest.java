package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.Update;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a device can go offline after a complete sync, and that other states have a reason.
 */
@Tag("long")
class CompleteSyncTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private final Team team = Team.withRecoveryLink(true);
  private final TestNetwork network = team.network;
  private final TestDevice ann = team.ann;

  @AfterEach
  void close() {
    team.close();
  }

  private TestDevice host(String name) {
    HostTerms terms =
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 1 << 30, 10);
    TestDevice host = network.device(name).onStart(pleach -> pleach.hostFor(terms));
    network.heal();
    team.database(ann).hostAt(host.address().text(), "user");
    return host;
  }

  private void connectOnly(TestDevice... devices) {
    network.heal();
    network.devices().stream()
        .filter(device -> !List.of(devices).contains(device))
        .forEach(network::partition);
  }

  private static Outcome sync(TestDevice device) {
    return device.pleach().sync(TIMEOUT).outcome();
  }

  private SyncState state(TestDevice device) {
    return team.database(device).syncState();
  }

  private Collection till(TestDevice device) {
    return team.collection(device, "till");
  }

  private TestDevice join(String name, Invite invite) {
    TestDevice device = network.device(name);
    device.pleach().join(invite, name);
    return device;
  }

  private TestDevice subscriber() {
    TestDevice phone = network.device("phone");
    phone.pleach().join(team.invite("phone", Role.WRITE), "phone", List.of());
    team.database(phone).subscriptions("till").subscribe("mine", Filter.eq("sum", 100));
    return phone;
  }

  /** Returns an invite that Ann has created while Bob replaced the key. */
  private Invite inviteWithFormerKey(TestDevice host, TestDevice bob, boolean usesKey) {
    TestDevice tablet = team.join("tablet");
    connectOnly(host, bob, tablet);
    team.database(tablet).members().signOut();
    network.settle();
    if (usesKey) {
      till(bob).updateOne(Filter.eq("_id", "x"), Update.set("sum", 7));
      network.settle();
    }
    connectOnly(host, ann);
    return team.invite("new", Role.READ);
  }

  /** Sends Ann's entries, but disconnects Ann before she has sent a key. */
  private void sendInvite(TestDevice host) {
    ann.pleach().setOnline(true);
    network.pass(Duration.ofMillis(450));
    connectOnly(host);
  }

  @Test
  void sync_deviceOwesKey_sendsTheKey() {
    TestDevice host = host("host");
    Invite invite = inviteWithFormerKey(host, team.join("bob"), true);
    assertThat(sync(ann)).isEqualTo(Outcome.COMPLETE);
    connectOnly(host);

    TestDevice newcomer = join("new", invite);

    assertThat(sync(newcomer)).isEqualTo(Outcome.COMPLETE);
    assertThat(team.sum(newcomer, "till")).isEqualTo(7);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sync_keyIsMissing_isIncompleteWhileDataIsUnreadable(boolean usesKey) {
    TestDevice host = host("host");
    TestDevice bob = team.join("bob");
    Invite invite = inviteWithFormerKey(host, bob, usesKey);
    sendInvite(host);
    TestDevice newcomer = join("new", invite);

    assertThat(sync(newcomer)).isEqualTo(usesKey ? Outcome.PARTIAL : Outcome.COMPLETE);
    newcomer.restart();
    network.settle();
    assertThat(state(newcomer).incompleteCollections())
        .isEqualTo(usesKey ? List.of("till") : List.of());
    assertThat(state(newcomer).reason())
        .isEqualTo(Optional.of(SyncReason.MISSING_KEY).filter(any -> usesKey));

    connectOnly(newcomer, ann);
    assertThat(sync(newcomer)).isEqualTo(Outcome.COMPLETE);

    assertThat(team.sum(newcomer, "till")).isEqualTo(usesKey ? 7 : 100);
    assertThat(state(newcomer).isComplete()).isTrue();
  }

  @Test
  void sync_emptyCollection_reachesTheHost() {
    TestDevice host = host("host");
    Invite invite = team.invite("new", Role.WRITE);
    network.settle();
    team.database(ann).createCollection("chat");
    network.pass(Duration.ofMillis(450));
    assertThat(state(ann).isSaved()).isFalse();
    assertThat(sync(ann)).isEqualTo(Outcome.COMPLETE);
    assertThat(state(ann).isSaved()).isTrue();
    connectOnly(host);

    TestDevice newcomer = join("new", invite);

    assertThat(sync(newcomer)).isEqualTo(Outcome.COMPLETE);
    assertThat(team.database(newcomer).awaitInitialSync("chat", TIMEOUT)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 300})
  void sync_documentsHaveLeftTheFilter_evictsThem(int count) {
    till(ann)
        .insertMany(
            IntStream.range(1, count).mapToObj(id -> Document.of("_id", id, "sum", 100)).toList());
    TestDevice phone = subscriber();
    network.settle();
    till(phone).updateOne(Filter.eq("_id", "x"), Update.set("seen", true));
    phone.pleach().setOnline(false);
    till(ann).updateMany(Filter.eq("sum", 100), Update.set("sum", 1));

    phone.pleach().setOnline(true);
    assertThat(sync(phone)).isEqualTo(Outcome.COMPLETE);
    phone.pleach().setOnline(false);

    assertThat(till(phone).countDocuments()).isZero();
  }

  @Test
  void sync_editedDocumentLeavesTheFilterAtAWriter_hidesButKeepsTheDocument() {
    TestDevice bob = team.join("bob");
    TestDevice phone = subscriber();
    team.connect();
    connectOnly(phone, bob);
    network.await(phone.pleach().replica().addReplicator(bob.address()));
    till(phone).updateOne(Filter.eq("_id", "x"), Update.set("sum", 1));

    assertThat(sync(phone)).isEqualTo(Outcome.COMPLETE);

    assertThat(till(phone).countDocuments()).isZero();
    bob.stop();
    team.connect();
    assertThat(team.sum(ann, "till")).isOne();
  }

  @Test
  void isSaved_emptyCollection_meansThatTheHostServesTheCollection() {
    TestDevice host = host("host");
    Invite invite = team.invite("new", Role.WRITE);
    network.settle();
    team.database(ann).createCollection("chat");
    for (int i = 0; i < 1_000 && !state(ann).isSaved(); i++) {
      network.pass(Duration.ofMillis(10));
    }
    assertThat(state(ann).isSaved()).isTrue();
    connectOnly(host);

    assertThat(sync(join("new", invite))).isEqualTo(Outcome.COMPLETE);
  }

  @Test
  void sync_rightsHaveChanged_finishesTheReevaluation() {
    TestDevice bob = team.join("bob");
    TestDevice cat = team.join("cat");
    connectOnly(bob, cat);
    network.await(bob.pleach().replica().addReplicator(cat.address()));
    till(bob).insertMany(IntStream.range(0, 200).mapToObj(id -> Document.of("_id", id)).toList());
    network.settle();
    assertThat(till(cat).countDocuments()).isEqualTo(201);
    network.disconnectAll();
    team.database(ann).members().revoke("bob");
    connectOnly(ann, cat);

    assertThat(sync(cat)).isEqualTo(Outcome.COMPLETE);

    assertThat(till(cat).countDocuments()).isOne();
  }

  @Test
  void isComplete_subscriberOffline_isTrueForServedSubscriptions() {
    TestDevice phone = subscriber();
    assertThat(state(phone).isComplete()).isFalse();
    assertThat(sync(phone)).isEqualTo(Outcome.COMPLETE);
    network.disconnectAll();
    phone.crash();
    phone.start();
    assertThat(state(phone).isComplete()).isTrue();

    team.database(phone).subscriptions("till").subscribe("more", Filter.eq("sum", 1));
    phone.restart();
    assertThat(state(phone).incompleteCollections()).containsExactly("till");
    team.database(phone).subscriptions("till").unsubscribe("more");
    assertThat(state(phone).isComplete()).isTrue();
  }

  @Test
  void reason_diskOfTheHostIsFull_isReportedOnBothSides() throws IOException {
    TestDevice host = host("host");
    network.settle();
    host.fillDisk();
    team.addPhoto(ann);
    network.pass(Duration.ofSeconds(20));
    assertThat(state(ann).reason()).contains(SyncReason.QUOTA);
    assertThat(state(host).reason()).contains(SyncReason.STORE_FAILED);

    host.freeDisk();
    network.pass(Duration.ofMinutes(5));
    assertThat(state(ann).isSaved()).isTrue();
    assertThat(state(ann).reason()).isEmpty();
    assertThat(state(host).reason()).isEmpty();
  }

  @Test
  void reason_hostRefusesAttachmentWhileAnotherPeerIsConnected_isQuota() throws IOException {
    HostTerms terms =
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 50_000, 10);
    TestDevice host = network.device("host").onStart(pleach -> pleach.hostFor(terms));
    team.database(ann).hostAt(host.address().text(), "user");
    join("bob", team.invite("bob", Role.WRITE));
    team.addPhoto(ann);
    network.pass(Duration.ofSeconds(30));

    assertThat(state(ann).reason()).contains(SyncReason.QUOTA);
  }

  @Test
  void isSaved_closedRightAfterARemoteEdit_staysTrue() {
    TestDevice bob = team.join("bob");
    till(bob).updateOne(Filter.eq("_id", "x"), Update.inc("sum", 1));
    team.connect();
    for (int i = 0; i < 10; i++) {
      till(ann).updateOne(Filter.eq("_id", "x"), Update.inc("sum", 1));
      network.pass(Duration.ofMillis(200));
    }
    network.disconnectAll();
    bob.restart();
    assertThat(state(bob).isSaved()).isTrue();

    till(bob).updateOne(Filter.eq("_id", "x"), Update.inc("sum", 1));
    bob.restart();
    assertThat(state(bob).unsentDocuments()).isOne();
  }

  @Test
  void isSaved_onlyADropIsRevoked_isTrue() {
    TestDevice bob = team.join("bob");
    team.database(bob).dropCollectionEverywhere("bank");
    team.database(ann).members().removeDevice(bob.peerId());
    team.connect();
    bob.pleach().join(team.invite("bob again", Role.WRITE));
    team.connect();

    assertThat(team.database(bob).members().revokedLocalWrites()).isEmpty();
    assertThat(state(bob).isSaved()).isTrue();
    assertThat(state(bob).reason()).isEmpty();
  }

  @Test
  void sync_afterSignOut_isCompleteOnceTheSignOutIsDelivered() {
    TestDevice bob = team.join("bob");
    TestDevice cat = network.device("cat");
    Database other = ApiBridge.createPrivateDatabase(cat.pleach(), "cat");
    connectOnly(bob, cat);
    bob.pleach().join(other.members().invite(InviteTerms.of(Role.WRITE)));
    team.database(bob).members().signOut();
    assertThat(sync(bob)).as("nobody knows of the sign-out").isEqualTo(Outcome.PARTIAL);

    network.heal();
    assertThat(sync(bob)).isEqualTo(Outcome.COMPLETE);
    connectOnly(bob, cat);
    bob.restart();
    assertThat(sync(bob)).as("Ann is no longer needed").isEqualTo(Outcome.COMPLETE);

    bob.pleach().database(other.id()).members().signOut();
    assertThat(sync(bob)).isEqualTo(Outcome.COMPLETE);
  }

  @Test
  void sync_removedHostIsUnreachable_isComplete() {
    TestDevice former = host("former");
    TestDevice host = host("host");
    network.settle();
    connectOnly(ann, host);
    assertThat(sync(ann)).isEqualTo(Outcome.PARTIAL);

    team.database(ann).members().removeDevice(former.peerId());

    assertThat(sync(ann)).isEqualTo(Outcome.COMPLETE);
  }

  @Test
  void sync_hostFromInviteIsUnreachable_isPartialForAnAdmin() {
    TestDevice host = host("host");
    network.settle();
    TestDevice admin = team.join("admin", Role.ADMIN, "*");
    TestDevice bob = team.join("bob");
    connectOnly(ann, admin, bob);
    admin.restart();

    assertThat(sync(admin)).isEqualTo(Outcome.PARTIAL);
    assertThat(sync(bob)).isEqualTo(Outcome.COMPLETE);

    connectOnly(host, admin);
    assertThat(sync(admin)).isEqualTo(Outcome.COMPLETE);

    connectOnly(ann, admin);
    team.database(admin).members().removeDevice(host.peerId());
    assertThat(sync(admin)).isEqualTo(Outcome.COMPLETE);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void sync_joinAfterLeaving_completesTheJoin(int otherAdmins) {
    IntStream.range(0, otherAdmins).forEach(i -> team.join("admin" + i, Role.ADMIN, "*"));
    TestDevice bob = team.join("bob");
    network.heal();
    team.database(bob).members().revoke("bob");
    assertThat(sync(bob)).isEqualTo(Outcome.COMPLETE);

    bob.pleach().join(team.invite("again", Role.WRITE), "bob");

    assertThat(sync(bob)).isEqualTo(Outcome.COMPLETE);
    assertThat(team.database(bob).members().joinFailure()).isEmpty();
    network.settle();
    assertThat(team.database(bob).members().self().orElseThrow().role()).contains(Role.WRITE);
  }

  @Test
  void sync_writerHasAcceptedTheOnlyCopy_isCompleteOnlyAfterPassingTheCopyOn() {
    TestDevice bob = team.join("bob");
    team.database(ann).evictCollection("till");
    team.connect();

    assertThat(state(bob).isSaved()).isFalse();
    assertThat(sync(bob)).isEqualTo(Outcome.PARTIAL);

    team.database(ann).createCollection("till");
    team.connect();
    assertThat(sync(bob)).isEqualTo(Outcome.COMPLETE);
    assertThat(state(bob).isSaved()).isTrue();
  }

  @Test
  void isSaved_syncWithThePeerThatHasEvictedTheWrite_staysFalse() {
    TestDevice bob = team.join("bob");
    till(bob).insertOne(Document.of("_id", "y"));
    team.connect();
    team.database(bob).evictCollection("till");
    team.connect();

    assertThat(sync(ann)).isEqualTo(Outcome.PARTIAL);
    assertThat(state(ann).isSaved()).isFalse();
  }

  @Test
  void isSaved_theOnlyConfirmingPeerHasSignedOut_isFalse() {
    TestDevice bob = team.join("bob");
    TestDevice cat = team.join("cat");
    till(bob).insertOne(Document.of("_id", "y"));
    network.meet(bob, cat);
    assertThat(state(bob).isSaved()).isTrue();

    team.database(cat).members().signOut();
    network.meet(bob, cat);
    assertThat(state(bob).unsentDocuments()).isEqualTo(1);

    network.meet(bob, ann);
    assertThat(state(bob).isSaved()).isTrue();
  }

  @Test
  void isSaved_anotherWriterEvictsWhatTheOwnerHas_staysTrue() {
    TestDevice bob = team.join("bob");
    TestDevice cat = team.join("cat");
    till(ann).insertOne(Document.of("_id", "y"));
    network.meet(ann, bob);
    connectOnly(bob, cat);
    network.settle();

    team.database(bob).evictCollection("till");

    assertThat(sync(cat)).isEqualTo(Outcome.COMPLETE);
    assertThat(state(cat).isSaved()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void awaitInitialSync_keyIsMissing_waitsWhileDataIsUnreadable(boolean usesKey) {
    TestDevice host = host("host");
    Invite invite = inviteWithFormerKey(host, team.join("bob"), usesKey);
    sendInvite(host);
    TestDevice newcomer = join("new", invite);
    team.database(newcomer).awaitCollection("till", TIMEOUT);

    assertThat(team.database(newcomer).awaitInitialSync("till", TIMEOUT)).isEqualTo(!usesKey);
    newcomer.restart();
    assertThat(team.database(newcomer).awaitInitialSync("till", TIMEOUT)).isEqualTo(!usesKey);

    connectOnly(newcomer, ann);
    assertThat(team.database(newcomer).awaitInitialSync("till", TIMEOUT)).isTrue();
    assertThat(team.sum(newcomer, "till")).isEqualTo(usesKey ? 7 : 100);
  }
}
