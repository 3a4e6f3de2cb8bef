package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ScopeMembership;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the entry of a sign-out, of leaving and of stepping down waits for unsent work. */
@Tag("long")
class ResignationTest extends PrecedingSyncFixture {
  /** More documents than a sync sends before a peer has processed the member log. */
  private static final int OFFLINE_WRITES = 300;

  private static final int ALL_NOTES = OFFLINE_WRITES + 1;
  private static final String FOLDER = "folder:/drive";
  private static final String BUCKET = "s3://bucket";
  private static final Duration STORAGE_SYNC = Duration.ofMinutes(5);

  enum Call {
    SIGN_OUT,
    LEAVE,
    STEP_DOWN
  }

  private TestDevice bobWithOfflineWrites(Role role) {
    addHost();
    TestDevice bob = member("bob", role);
    visitHost(owner, bob);
    notes(bob)
        .insertMany(
            IntStream.range(0, OFFLINE_WRITES).mapToObj(i -> Document.of("_id", "n" + i)).toList());
    return bob;
  }

  private void insertLargeNotes(TestDevice device) {
    Random random = new Random(1);
    for (int i = 0; i < OFFLINE_WRITES; i++) {
      String text = new BigInteger(40_000, random).toString(Character.MAX_RADIX);
      notes(device).insertOne(Document.of("_id", "n" + i, "text", text));
    }
  }

  private static void run(Call call, TestDevice device) {
    switch (call) {
      case SIGN_OUT -> members(device).signOut();
      case LEAVE -> members(device).revoke("bob");
      case STEP_DOWN -> members(device).grant("bob", Role.READ, List.of());
    }
  }

  /** Returns the role of a device in the member list of another or the same device. */
  private static Optional<Role> roleOf(TestDevice device, TestDevice viewer) {
    return members(viewer).list().stream()
        .filter(
            member ->
                member.devices().stream()
                    .anyMatch(one -> one.peer().equals(device.peerId()) && !one.isOut()))
        .map(Member::role)
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<Role> roleAfter(Call call) {
    return Optional.of(Role.READ).filter(_ -> call == Call.STEP_DOWN);
  }

  private static void assertRefused(Runnable call) {
    assertThatThrownBy(call::run).isInstanceOf(NotAllowedException.class);
  }

  @ParameterizedTest
  @CsvSource({"SIGN_OUT, WRITE", "SIGN_OUT, OWNER", "LEAVE, OWNER", "STEP_DOWN, ADMIN"})
  void resign_offlineAndThenKilled_deliversAllWorkAndThenTheEntry(Call call, Role role)
      throws IOException {
    TestDevice bob = bobWithOfflineWrites(role);
    Attachment photo = attach(bob, "photo");

    run(call, bob);
    bob.crash();
    bob.start();

    assertThat(roleOf(bob, bob)).isEqualTo(roleAfter(call));
    assertThat(members(bob).self().isEmpty()).isEqualTo(call == Call.SIGN_OUT);
    assertThat(database(bob).syncState().isSaved()).isFalse();
    assertRefused(() -> insert(bob, "late"));
    assertRefused(() -> notes(bob).eraseById("first"));
    assertRefused(() -> members(bob).inviteOwnDevice(Optional.empty()));
    assertRefused(() -> members(bob).removeDevice(host.peerId()));
    assertRefused(() -> members(bob).grant("bob", Role.WRITE, List.of()));

    connect(bob, host);
    assertThat(database(bob).sync(TIMEOUT).isDelivered()).isTrue();
    assertThat(database(bob).syncState().isSaved()).isTrue();
    bob.stop();
    connect(owner, host);
    network.settle();
    assertThat(notes(owner).countDocuments()).isEqualTo(ALL_NOTES + 1);
    assertReads(owner, photo);
    assertThat(roleOf(bob, owner)).isEqualTo(roleAfter(call));
  }

  @Test
  void signOut_peerConnectsWithoutACallOfSync_writesTheEntry() {
    TestDevice bob = bobWithOfflineWrites(Role.WRITE);
    members(bob).signOut();

    network.meet(bob, owner);

    assertThat(notes(owner).countDocuments()).isEqualTo(ALL_NOTES);
    assertThat(roleOf(bob, owner)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void signOut_attachmentWithoutAHost_waitsOnlyForAPeerThatKeepsAttachments(boolean keeps)
      throws IOException {
    TestDevice desktop = network.device("desktop", options -> options.keepsAttachments(keeps));
    desktop.pleach().join(invite("desktop", Role.READ), "desktop").setName("db");
    TestDevice bob = member("bob", Role.WRITE);
    heal();
    network.disconnectAll();
    Attachment photo = attach(bob, "photo");
    members(bob).signOut();

    network.meet(bob, desktop);

    assertThat(roleOf(bob, desktop)).isEmpty();
    assertNotes(desktop, "first", "photo");
    assertThat(desktop.pleach().attachments().isLocal(photo)).isEqualTo(keeps);
    assertThat(database(bob).syncState().isSaved()).isEqualTo(keeps);
  }

  @ParameterizedTest
  @EnumSource
  void resign_guestUsesAnInviteWhileTheEntryWaits_givesTheGuestNoRole(Call call) {
    TestDevice bob = member("bob", Role.ADMIN);
    Invite invite = members(bob).invite(InviteTerms.of(Role.WRITE).withName("eve"));
    Invite own = members(bob).inviteOwnDevice(Optional.empty());
    network.meet(bob, owner);
    insert(bob, "unsent");
    run(call, bob);

    TestDevice eve = join("eve", invite, owner);
    network.meet(bob, owner);
    TestDevice laptop = join("laptop", own, owner);

    assertThat(roleOf(eve, owner)).isEmpty();
    assertThat(roleOf(laptop, owner))
        .isEqualTo(call == Call.SIGN_OUT ? Optional.of(Role.ADMIN) : roleAfter(call));
    assertNotes(owner, "first", "unsent");
  }

  @ParameterizedTest
  @ValueSource(strings = {FOLDER, BUCKET})
  void signOut_nobodyElseReadsTheStorage_waitsForAPeer(String storage) {
    network.cloudFolder(FOLDER);
    TestDevice bob = member("bob", Role.WRITE);
    bob.pleach().syncThrough(storage);
    insertLargeNotes(bob);
    network.pass(STORAGE_SYNC);
    members(bob).signOut();
    network.pass(STORAGE_SYNC);
    assertThat(database(bob).syncState().isSaved()).isFalse();

    network.limitBandwidth(200_000);
    connect(bob, owner);
    network.pass(STORAGE_SYNC);

    assertThat(notes(owner).countDocuments()).isEqualTo(ALL_NOTES);
    assertThat(roleOf(bob, owner)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void signOut_nobodyElseReadsTheBucket_deliversTheAttachmentsToTheHost(boolean keepsSyncing)
      throws IOException {
    addHost();
    TestDevice bob = member("bob", Role.WRITE);
    visitHost(owner, bob);
    bob.pleach().syncThrough(BUCKET);
    Attachment photo = attach(bob, "photo");
    network.pass(STORAGE_SYNC);
    if (!keepsSyncing) {
      bob.restart();
    }
    members(bob).signOut();
    network.pass(STORAGE_SYNC);
    assertThat(database(bob).syncState().isSaved()).isFalse();

    network.limitBandwidth(20_000);
    visitHost(bob);
    assertThat(database(bob).syncState().isSaved()).isTrue();
    bob.stop();
    connect(owner, host);
    network.settle();

    assertThat(roleOf(bob, owner)).isEmpty();
    assertReads(owner, photo);
  }

  @ParameterizedTest
  @CsvSource({FOLDER + ", false", BUCKET + ", false", BUCKET + ", true"})
  void signOut_ownerReadsTheStorage_needsNoConnection(String storage, boolean haveMet) {
    network.cloudFolder(FOLDER);
    TestDevice bob = network.device("bob");
    network.disconnectAll();
    bob.pleach().join(invite("bob", Role.WRITE), "bob").setName("db");
    if (haveMet) {
      network.meet(bob, owner);
    }
    bob.pleach().syncThrough(storage);
    network.pass(STORAGE_SYNC);
    owner.pleach().syncThrough(storage);
    network.pass(STORAGE_SYNC);

    insert(bob, "unsent");
    members(bob).signOut();
    network.pass(STORAGE_SYNC);

    assertNotes(owner, "first", "unsent");
    assertThat(roleOf(bob, owner)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void signOut_newCollectionWithoutAHost_waitsOnlyIfTheOwnerTakesIt(boolean isTaken) {
    TestDevice bob = member("bob", Role.WRITE);
    if (!isTaken) {
      database(owner).setSyncedCollections(List.of("notes"));
    }
    database(bob).createCollection("diary").insertOne(Document.of("_id", "unsent"));
    members(bob).signOut();

    network.meet(bob, owner);

    assertThat(roleOf(bob, owner)).isEmpty();
    assertThat(database(bob).syncState().isSaved()).isEqualTo(isTaken);
    if (isTaken) {
      assertThat(database(owner).collection("diary").countDocuments()).isOne();
    }
  }

  @Test
  void signOut_afterSteppingDownAndLeaving_makesAllChanges() {
    TestDevice bob = bobWithOfflineWrites(Role.ADMIN);
    run(Call.STEP_DOWN, bob);
    run(Call.LEAVE, bob);
    assertRefused(() -> run(Call.STEP_DOWN, bob));
    run(Call.SIGN_OUT, bob);

    visitHost(bob, owner);
    assertThat(notes(owner).countDocuments()).isEqualTo(ALL_NOTES);
    assertThat(members(owner).list())
        .anyMatch(one -> one.name().equals("bob") && one.role().isEmpty());

    members(owner).grant("bob", Role.WRITE, List.of());
    heal();
    assertThat(roleOf(bob, owner)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"SIGN_OUT", "LEAVE"})
  void deleteDatabase_whileTheEntryWaits_deliversTheWritesAndTheEntryFirst(Call call) {
    TestDevice bob = bobWithOfflineWrites(Role.WRITE);
    run(call, bob);

    assertThat(bob.pleach().deleteDatabase(database(bob).id(), UnsentChanges.KEEP)).isFalse();
    restart(bob, host);
    network.settle();

    assertThat(bob.pleach().pendingRemovals()).isEmpty();
    bob.stop();
    visitHost(owner);
    assertThat(notes(owner).countDocuments()).isEqualTo(ALL_NOTES);
    assertThat(roleOf(bob, owner)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void signOut_hostRefusesTheWork_writesTheEntryAndIsNotSaved(boolean isAttachment)
      throws IOException {
    quotas.put("host", PHOTO_BYTES / 2L);
    host.restart();
    addHost();
    TestDevice bob = member("bob", Role.WRITE);
    visitHost(owner, bob);
    if (isAttachment) {
      attach(bob, "photo");
    } else {
      insertLargeNotes(bob);
    }
    members(bob).signOut();

    visitHost(bob, owner);

    assertThat(roleOf(bob, owner)).isEmpty();
    assertThat(database(bob).syncState().isSaved()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"SIGN_OUT", "LEAVE"})
  void join_offlineWhileTheEntryWaits_signsInAtOnceAndDeliversTheEarlierWrites(Call call) {
    Invite next = invite("cat", Role.WRITE);
    TestDevice tablet = bobWithOfflineWrites(Role.WRITE);
    run(call, tablet);

    tablet.pleach().join(next, "tablet");
    assertThat(self(tablet).name()).isEqualTo("cat");
    insert(tablet, "cat");

    visitHost(tablet, owner);
    assertThat(notes(owner).countDocuments()).isEqualTo(ALL_NOTES + 1);
    assertThat(roleOf(tablet, owner)).contains(Role.WRITE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void join_withAnInviteThatArrivesLater_signsInAndDeliversTheEarlierWrites(boolean isRemoved) {
    TestDevice tablet = bobWithOfflineWrites(Role.WRITE);
    members(tablet).signOut();
    Invite next = invite("cat", Role.READ);
    if (isRemoved) {
      members(owner).revoke("bob");
    }

    tablet.pleach().join(next, "tablet");
    assertThat(members(tablet).joinFailure()).get().asString().contains("reached yet");
    network.meet(tablet, owner);

    assertThat(self(tablet).name()).isEqualTo("cat");
    members(owner).acceptWrites("bob");
    network.settle();
    assertThat(notes(owner).countDocuments()).isEqualTo(ALL_NOTES);
  }

  @Test
  void join_withAnExpiredInvite_doesNotKeepTheEarlierWritesFromBeingDelivered() {
    Invite expired =
        members(owner)
            .invite(InviteTerms.of(Role.WRITE).withExpires(Optional.of(Duration.ofMinutes(1))));
    TestDevice tablet = bobWithOfflineWrites(Role.WRITE);
    members(tablet).signOut();

    tablet.pleach().join(expired, "tablet");
    visitHost(tablet, owner);

    assertThat(notes(owner).countDocuments()).isEqualTo(ALL_NOTES);
    assertThat(roleOf(tablet, owner)).isEmpty();
  }

  @Test
  void recover_whileTheSignOutWaits_makesTheDeviceAnOwner() {
    TestDevice bob = bobWithOfflineWrites(Role.WRITE);
    members(bob).signOut();

    Database recovered = bob.pleach().join(created.recoveryInvite(), "bob");
    visitHost(bob, owner);

    assertThat(recovered.members().self().flatMap(Member::role)).contains(Role.OWNER);
    assertThat(notes(owner).countDocuments()).isEqualTo(ALL_NOTES);
  }

  @Test
  void signOut_onlyOwnerDeviceWithUnsentWrites_isRefusedAtOnce() {
    addHost();
    insert(owner, "unsent");

    assertRefused(() -> members(owner).signOut());

    insert(owner, "later");
  }

  private List<String> watchVoidedChanges(TestDevice device) {
    List<String> messages = new ArrayList<>();
    device
        .pleach()
        .watchProblems(
            problem -> {
              if (problem.kind() == Problem.Kind.ADMIN_CHANGE_VOIDED) {
                messages.add(problem.message());
              }
            });
    network.pass(Duration.ofSeconds(1));
    return messages;
  }

  @ParameterizedTest
  @EnumSource(names = {"SIGN_OUT", "LEAVE"})
  void resign_otherOwnerHasSignedOutFirst_staysSignedOutUntilARecovery(Call call) {
    TestDevice admin = member("admin", Role.ADMIN);
    TestDevice bob = bobWithOfflineWrites(Role.OWNER);
    run(call, bob);
    members(owner).signOut();
    visitHost(owner, admin);
    Invite next = members(admin).invite(InviteTerms.of(Role.READ).withName("cat"));
    visitHost(admin, bob, admin);
    bob.restart();

    assertThat(notes(admin).countDocuments()).isEqualTo(ALL_NOTES);
    assertThat(roleOf(bob, admin)).contains(Role.OWNER);
    assertThat(watchVoidedChanges(bob)).singleElement().asString().contains("recovery link");
    bob.pleach().join(next, "tablet");
    network.pass(Duration.ofSeconds(10));
    assertThat(members(bob).joinFailure()).get().asString().contains("recovery link");
    assertThat(roleOf(bob, bob)).isEmpty();
    assertRefused(() -> insert(bob, "late"));
    assertRefused(() -> members(bob).inviteOwnDevice(Optional.empty()));

    TestDevice replacement = join("replacement", created.recoveryInvite(), admin);
    network.meet(bob, replacement);

    assertThat(self(bob).name()).isEqualTo("cat");
    assertThat(roleOf(bob, replacement)).contains(Role.READ);
    assertThat(watchVoidedChanges(bob)).isEmpty();
  }

  @Test
  void signOut_bothOwnersConcurrently_signsBothOutAndLetsTheLastOwnerDeviceRecover() {
    addHost();
    TestDevice bob = member("bob", Role.OWNER);
    visitHost(owner, bob);
    members(bob).signOut();
    members(owner).signOut();
    visitHost(owner, bob, owner, bob);

    for (TestDevice device : List.of(owner, bob)) {
      assertThat(members(device).self()).isEmpty();
      assertRefused(() -> insert(device, "late"));
    }
    TestDevice last = watchVoidedChanges(bob).isEmpty() ? owner : bob;
    assertThat(watchVoidedChanges(last)).singleElement().asString().contains("recovery link");

    last.pleach().join(created.recoveryInvite(), "recovered");
    heal();
    assertThat(self(last).role()).contains(Role.OWNER);
    insert(last, "later");
  }

  @Test
  void start_earlierReleaseHasKeptTheLastOwnerDeviceSignedIn_keepsTheOwner() {
    TestDevice bob = bobWithOfflineWrites(Role.OWNER);
    members(bob).signOut();
    members(owner).signOut();
    visitHost(owner, bob);
    String name = "signed-out/" + ScopeMembership.memberLog(database(bob).id()).scopeId().hex();
    byte[] join =
        Arrays.copyOf(network.await(bob.pleach().replica().state(name)).orElseThrow(), 32);

    network.await(bob.pleach().replica().putState(StateRecord.put(name, join)));
    bob.restart();

    assertThat(self(bob).role()).contains(Role.OWNER);
    insert(bob, "later");
  }

  @Test
  void stepDown_otherOwnerHasSignedOutFirst_keepsTheRoleAndReportsAProblem() {
    TestDevice bob = bobWithOfflineWrites(Role.OWNER);
    List<String> problems = watchVoidedChanges(bob);
    run(Call.STEP_DOWN, bob);
    members(owner).signOut();

    visitHost(owner, bob);

    assertThat(problems).singleElement().asString().contains("keeps its role", "no owner");
    assertThat(self(bob).role()).contains(Role.OWNER);
    insert(bob, "later");
  }

  @Test
  void signOut_ownerHasRaisedAnOpenInviteAboveTheInviter_leavesTheInviteToTheOwner() {
    TestDevice bob = member("bob", Role.ADMIN);
    Invite invite = members(bob).invite(InviteTerms.of(Role.WRITE).withName("eve"));
    network.meet(bob, owner);
    members(owner).grant("eve", Role.OWNER, List.of());
    network.meet(bob, owner);
    insert(bob, "unsent");
    members(bob).signOut();

    TestDevice eve = join("eve", invite, owner);
    network.meet(bob, owner);

    assertThat(roleOf(eve, owner)).contains(Role.OWNER);
    assertThat(roleOf(bob, owner)).isEmpty();
    assertNotes(owner, "first", "unsent");
  }

  @Test
  void signOut_connectedAdminOnlySubscribes_waitsForADeviceWithTheWholeCollection() {
    TestDevice phone = member("phone", Role.ADMIN);
    database(phone).subscriptions("notes").subscribe("first", Filter.eq("_id", "first"));
    TestDevice bob = member("bob", Role.WRITE);
    heal();
    network.disconnectAll();
    insert(bob, "unsent");
    members(bob).signOut();

    network.meet(bob, phone);
    assertThat(roleOf(bob, phone)).contains(Role.WRITE);

    network.meet(bob, owner);
    assertThat(roleOf(bob, owner)).isEmpty();
    assertNotes(owner, "first", "unsent");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void join_afterADeletionThatDiscardsTheAwaitedWork_neverContinuesTheEarlierSignIn(
      boolean hasInvite) {
    Invite next = hasInvite ? invite("cat", Role.READ) : database(owner).invite();
    TestDevice tablet = bobWithOfflineWrites(Role.WRITE);
    members(tablet).signOut();
    assertThat(tablet.pleach().deleteDatabase(database(tablet).id(), UnsentChanges.DISCARD))
        .isTrue();

    tablet.pleach().join(next, "tablet").setName("db");
    assertThat(roleOf(tablet, tablet)).isNotEqualTo(Optional.of(Role.WRITE));
    network.meet(tablet, owner);

    assertThat(roleOf(tablet, owner)).isEqualTo(Optional.of(Role.READ).filter(_ -> hasInvite));
  }
}
