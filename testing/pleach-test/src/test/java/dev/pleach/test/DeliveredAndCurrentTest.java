package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Direction;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import dev.pleach.replica.SyncResult.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that "my work is delivered" and "my documents are current" are separate answers. */
@Tag("long")
class DeliveredAndCurrentTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private final Team team = new Team(true);
  private final TestNetwork network = team.network;
  private final TestDevice ann = team.ann;

  @AfterEach
  void close() {
    team.close();
  }

  private TestDevice addHost() {
    HostTerms terms =
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 1 << 30, 10);
    TestDevice host = network.device("host").onStart(pleach -> pleach.hostFor(terms));
    network.heal();
    team.database(ann).hostAt(host.address().text(), "user");
    network.settle();
    return host;
  }

  private TestDevice addSubscriber() {
    TestDevice phone = network.device("phone");
    phone.pleach().join(team.invite("phone", Role.WRITE), "phone", List.of());
    subscribe(phone, "mine", 100);
    team.connect();
    return phone;
  }

  private void subscribe(TestDevice device, String name, int sum) {
    team.database(device).subscriptions("till").subscribe(name, Filter.eq("sum", sum));
  }

  private void switchOff(TestDevice device) {
    network.partition(device);
    network.settle();
  }

  private SyncState state(TestDevice device) {
    return team.database(device).syncState();
  }

  private Collection till(TestDevice device) {
    return team.collection(device, "till");
  }

  private static void assertResult(
      SyncResult result, Outcome outcome, boolean isDelivered, boolean isCurrent) {
    assertThat(List.of(result.outcome(), result.isDelivered(), result.isCurrent()))
        .as("%s", result)
        .isEqualTo(List.of(outcome, isDelivered, isCurrent));
  }

  @Test
  void sync_subscriberWithoutScansReachesOnlyTheHost_isDeliveredButNotCurrent() {
    addHost();
    TestDevice phone = addSubscriber();
    phone.pleach().setScansHosts(false);
    assertResult(phone.pleach().sync(TIMEOUT), Outcome.COMPLETE, true, true);
    assertThat(state(phone).isCurrent()).isTrue();
    switchOff(phone);
    till(ann).insertOne(Document.of("_id", "ofAnn", "sum", 100));
    till(phone).insertOne(Document.of("sum", 100));
    network.settle();
    network.heal();
    switchOff(ann);

    assertResult(phone.pleach().sync(TIMEOUT), Outcome.COMPLETE, true, false);
    assertThat(till(phone).findById("ofAnn")).isEmpty();
    assertThat(state(phone).isSaved()).isTrue();
    assertThat(state(phone).isCurrent()).isFalse();
    assertThat(state(phone).reason()).isEmpty();

    team.connect();
    assertThat(state(phone).isCurrent()).isTrue();
    assertThat(till(phone).findById("ofAnn")).isPresent();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true", "true, true"})
  void signOut_subscriberReachesOnlyTheHost_deliversTheWork(
      boolean hasNewSubscription, boolean scans) {
    addHost();
    TestDevice phone = addSubscriber();
    phone.pleach().setScansHosts(scans);
    switchOff(ann);
    if (hasNewSubscription) {
      subscribe(phone, "new", 1);
    }
    till(phone).updateOne(Filter.eq("_id", "x"), Update.inc("sum", 1));

    boolean lacksSource = hasNewSubscription && !scans;
    assertResult(
        phone.pleach().sync(TIMEOUT),
        lacksSource ? Outcome.PARTIAL : Outcome.COMPLETE,
        true,
        scans);
    assertThat(state(phone).isSaved()).isTrue();
    assertThat(state(phone).reason())
        .isEqualTo(Optional.of(SyncReason.NO_SOURCE).filter(any -> lacksSource));
    team.database(phone).members().signOut();
    assertResult(phone.pleach().sync(TIMEOUT), Outcome.COMPLETE, true, false);

    phone.stop();
    team.connect();
    assertThat(team.sum(ann, "till")).isEqualTo(101);
  }

  @Test
  void signOut_crashAfterTheSync_leavesNothingUnsent() {
    TestDevice bob = team.join("bob");
    till(bob).updateOne(Filter.eq("_id", "x"), Update.inc("sum", 1));
    network.heal();
    assertThat(bob.pleach().sync(TIMEOUT).isDelivered()).isTrue();
    network.disconnectAll();

    bob.crash();
    bob.start();
    assertThat(state(bob).isSaved()).isTrue();
    team.database(bob).members().signOut();
    network.heal();

    assertResult(bob.pleach().sync(TIMEOUT), Outcome.COMPLETE, true, false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void signOut_crashAfterABackgroundSync_deliversEverythingAndIsSaved(boolean writesAgain) {
    TestDevice phone = addSubscriber();
    till(phone).insertOne(Document.of("_id", "delivered", "sum", 100));
    network.heal();
    while (!state(phone).isSaved()) {
      network.pass(Duration.ofMillis(50));
    }
    network.disconnectAll();
    phone.crash();
    phone.start();
    assertThat(state(phone).isSaved()).as("the crash has lost the confirmation").isFalse();
    till(ann).updateOne(Filter.eq("_id", "x"), Update.inc("sum", 5));
    if (writesAgain) {
      till(phone).insertOne(Document.of("_id", "later", "sum", 100));
    }

    team.database(phone).members().signOut();
    network.heal();
    SyncResult result = phone.pleach().sync(TIMEOUT);

    assertThat(till(ann).findById("delivered")).isPresent();
    assertThat(till(ann).findById("later").isPresent()).isEqualTo(writesAgain);
    assertResult(result, Outcome.COMPLETE, true, false);
    network.disconnectAll();
    phone.crash();
    phone.start();
    assertThat(state(phone).isSaved()).isTrue();
  }

  @Test
  void collectionPerPerson_officeIsOff_syncsThroughTheHost() {
    addHost();
    Database office = team.database(ann);
    Invite invite = team.invite("bob", Role.WRITE);

    // In the office:
    office.createCollection("jobs/bob").insertOne(Document.of("_id", 17, "state", "open"));

    office.createCollection("jobs/cat").insertOne(Document.of("_id", 18, "state", "open"));
    network.settle();
    Pleach pleach = network.device("bob").pleach();
    switchOff(ann);

    // On Bob's phone, even while the office is off:
    Database database = pleach.join(invite, "phone", List.of("jobs/bob"));
    Collection jobs = database.awaitCollection("jobs/bob", Duration.ofSeconds(30));
    boolean isCurrent = pleach.sync(Duration.ofSeconds(30)).isCurrent();

    assertThat(isCurrent).isTrue();
    assertThat(database.syncState().isCurrent()).isTrue();
    assertThat(jobs.findById(17)).isPresent();
    assertThat(database.collectionState("jobs/cat")).isEqualTo(CollectionState.ELSEWHERE);
  }

  @Test
  void isCurrent_localEdit_staysTrueUntilThePeerDisconnects() {
    TestDevice bob = team.join("bob");
    assertThat(state(bob).isCurrent()).isFalse();
    team.connect();
    List<SyncState> states = new ArrayList<>();
    team.database(bob).watchSyncState(states::add);
    network.setFrameDelay(Duration.ofMillis(300), Duration.ofMillis(300));

    till(bob).insertOne(Document.of("_id", 1));
    network.settle();
    assertThat(states).anyMatch(state -> !state.isSaved()).allMatch(SyncState::isCurrent);

    switchOff(ann);
    assertThat(states.get(states.size() - 1).isCurrent()).isFalse();
  }

  @Test
  void isCurrent_afterAReconnection_isFalseUntilTheChangesHaveArrived() {
    TestDevice bob = team.join("bob");
    till(ann).insertOne(Document.of("_id", 1));
    network.setFrameDelay(Duration.ofMillis(100), Duration.ofMillis(100));
    network.heal();
    bob.pleach().setOnline(true);

    for (int i = 0; !state(bob).isCurrent(); i++) {
      assertThat(i).isLessThan(1_000);
      network.pass(Duration.ofMillis(20));
    }

    assertThat(till(bob).findById(1)).isPresent();
  }

  @Test
  void sync_nobodyDownloadsAPhoto_isCurrentButNotDelivered() throws IOException {
    TestDevice bob = team.join("bob");
    team.addPhoto(bob);
    network.heal();

    assertResult(bob.pleach().sync(TIMEOUT), Outcome.COMPLETE, false, true);
  }

  @ParameterizedTest
  @EnumSource(names = {"PULL", "PUSH"})
  void sync_oneDirection_claimsOnlyThatDirection(Direction direction) {
    TestDevice bob = team.join("bob");
    network.await(bob.pleach().replica().addReplicator(ann.address(), direction));
    till(bob).insertOne(Document.of("_id", "ofBob"));
    till(ann).insertOne(Document.of("_id", "ofAnn"));
    network.heal();

    assertResult(
        bob.pleach().sync(TIMEOUT),
        Outcome.COMPLETE,
        direction == Direction.PUSH,
        direction == Direction.PULL);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sync_onlyAnAbsentDeviceHasTheRestOfATransaction_endsAndIsPartialForAnAdmin(boolean isAdmin) {
    TestDevice bob = team.join("bob");
    TestDevice cat = team.join("cat");
    TestDevice device = isAdmin ? ann : cat;
    team.transfer(bob);
    team.database(bob).evictCollection("bank", UnsentChanges.DISCARD);
    team.database(bob).createCollection("bank");
    team.meetUntilWaiting(bob, device);
    network.heal();
    network.partition(bob);

    SyncResult result = device.pleach().sync(TIMEOUT);

    assertResult(result, isAdmin ? Outcome.PARTIAL : Outcome.COMPLETE, true, false);
    assertThat(result.synced()).containsExactly((isAdmin ? cat : ann).peerId());
    assertThat(result.waiting()).hasSize(1);
    assertThat(state(device).isCurrent()).isFalse();
  }

  @Test
  void reason_keptAttachmentIsUnavailable_explainsTheIncompleteState() throws IOException {
    TestDevice bob = team.join("bob");
    TestDevice server = team.joinServer();
    List<SyncState> states = new ArrayList<>();
    team.database(server).watchSyncState(states::add);
    team.addPhoto(bob);
    network.meet(bob, ann);
    network.heal();
    network.partition(bob);
    network.pass(Duration.ofMinutes(5));

    SyncState shown = states.get(states.size() - 1);
    assertThat(shown.isComplete()).isFalse();
    assertThat(shown.isLoading()).isFalse();
    assertThat(shown.reason()).contains(SyncReason.MISSING_ATTACHMENTS);

    network.heal();
    assertThat(server.pleach().sync(TIMEOUT).isComplete()).isTrue();
    network.pass(Duration.ofMinutes(5));
    assertThat(state(server).isComplete()).isTrue();
    assertThat(state(server).reason()).isEmpty();
  }

  @Test
  void watchSyncState_scheduledRetryEndsTheWaitForAnAttachment_reportsTheCompleteState()
      throws IOException {
    TestDevice bob = team.join("bob");
    TestDevice server = team.joinServer();
    List<SyncState> states = new ArrayList<>();
    team.database(server).watchSyncState(states::add);
    Attachment photo = team.addPhoto(bob);
    network.meet(bob, ann);
    network.meet(ann, server);
    network.pass(Duration.ofMinutes(20));
    assertThat(states.get(states.size() - 1).missingAttachments()).isOne();

    server.pleach().attachments().erase(photo);
    for (int second = 0; second < 3_600 && !state(server).isComplete(); second++) {
      network.pass(Duration.ofSeconds(1));
    }
    network.pass(Duration.ofSeconds(1));

    assertThat(state(server).isComplete()).isTrue();
    assertThat(states).last().isEqualTo(state(server));
  }

  @Test
  void revoke_subscribingAdminHasScannedTheHost_keepsTheWritesOutsideItsSubscriptions() {
    addHost();
    TestDevice bob = team.join("bob");
    TestDevice phone = addSubscriber();
    team.database(ann).members().grant("phone", Role.ADMIN, List.of());
    network.settle();
    switchOff(ann);
    till(bob).insertOne(Document.of("_id", "ofBob", "sum", 7));
    network.settle();

    assertResult(phone.pleach().sync(TIMEOUT), Outcome.COMPLETE, true, true);
    team.database(phone).members().revoke("bob");
    team.connect();

    assertThat(till(ann).findById("ofBob")).isPresent();
  }

  @Test
  void sync_subscribingAdminWithoutScansReachesOnlyTheHost_isNotCompleteEnoughForARemoval() {
    addHost();
    TestDevice phone = addSubscriber();
    phone.pleach().setScansHosts(false);
    team.database(ann).members().grant("phone", Role.ADMIN, List.of());
    network.settle();
    switchOff(ann);

    assertResult(phone.pleach().sync(TIMEOUT), Outcome.PARTIAL, true, false);
    assertThat(state(phone).reason()).isEmpty();
  }

  @Test
  void sync_restOfATransactionMayBeInALateFile_isNotComplete() {
    TestDevice bob = team.join("bob");
    network.cloudFolder("folder:/drive");
    ann.pleach().syncThrough("folder:/drive");
    team.transfer(bob);
    team.meetUntilWaiting(bob, ann);

    assertThat(ann.pleach().sync(TIMEOUT).outcome()).isEqualTo(Outcome.TIMED_OUT);
  }

  @Test
  void syncState_fullDiskRefusesAChange_isNotCurrent() {
    TestDevice bob = team.join("bob");
    team.connect();
    bob.fillDisk();
    till(ann).insertOne(Document.of("sum", 1));
    network.pass(Duration.ofMinutes(1));
    assertThat(state(bob).isCurrent()).isFalse();

    bob.freeDisk();
    network.pass(Duration.ofMinutes(1));
    assertThat(state(bob).isCurrent()).isTrue();
  }
}
