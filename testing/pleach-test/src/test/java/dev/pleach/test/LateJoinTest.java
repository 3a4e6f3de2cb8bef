package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.replica.Problem;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a timely join is valid for ever, and that an expired invite admits nobody. */
@Tag("long")
class LateJoinTest extends HostFixture {
  private static final Optional<Duration> WEEK = Optional.of(Duration.ofDays(7));

  /** The way in which two devices sync. */
  enum Path {
    DIRECT,
    FOLDER
  }

  @BeforeEach
  void disconnect() {
    network.disconnectAll();
  }

  @ParameterizedTest
  @EnumSource
  void join_aYearAfterTheInviterHasJoined_succeedsWithoutTheFirstDevice(Path path) {
    TestDevice laptop = join("laptop", members(owner).inviteOwnDevice(WEEK), owner, path);
    owner.stop();
    pause(365);

    TestDevice tablet = join("tablet", members(laptop).inviteOwnDevice(WEEK), laptop, path);

    assertJoined(tablet, "first");
  }

  @ParameterizedTest
  @EnumSource
  void timelyJoin_reachesAMemberAfterTheExpiry_isAccepted(Path path) {
    TestDevice cat = join("cat", invite("cat", Role.READ), owner, Path.DIRECT);
    Invite invite = invite("guest", Role.WRITE);
    network.meet(owner, cat);
    TestDevice guest = join("guest", invite, owner, path);
    insert(guest, "guest's");
    owner.stop();
    pause(8);

    sync(guest, cat, path);

    assertJoined(cat, "first", "guest's");
  }

  @Test
  void timelyJoin_throughAHost_reachesAMemberWhoLacksTheInvite() {
    TestDevice cat = join("cat", invite("cat", Role.READ), owner, Path.DIRECT);
    addHost();
    Invite invite = invite("guest", Role.WRITE);
    network.meet(owner, host);
    TestDevice guest = join("guest", invite, host, Path.DIRECT);
    insert(guest, "guest's");
    pause(8);

    network.meet(guest, cat);

    assertJoined(cat, "first", "guest's");
  }

  @Test
  void restore_aYearAfterTheBackup_syncsWithEarlierAndLaterMembers() throws IOException {
    TestDevice early = join("early", invite("early", Role.WRITE), owner, Path.DIRECT);
    ByteArrayOutputStream backup = new ByteArrayOutputStream();
    database(owner).backup(backup);
    TestDevice late = join("late", invite("late", Role.WRITE), owner, Path.DIRECT);
    insert(early, "early");
    insert(late, "late");
    owner.stop();
    pause(365);

    TestDevice restored = network.device("restored");
    restored.pleach().restore(new ByteArrayInputStream(backup.toByteArray()));
    restored.pleach().join(database(late).invite()).setName("db");
    network.meet(restored, late);
    network.meet(restored, early);

    assertJoined(restored, "first", "early", "late");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expiredInvite_afterTheHostHasRefused_admitsNobody(boolean hasCatSynced) {
    addHost();
    TestDevice cat = join("cat", invite("cat", Role.READ), owner, Path.DIRECT);
    Invite invite = invite("guest", Role.ADMIN);
    network.meet(owner, host);
    if (hasCatSynced) {
      network.meet(cat, host);
    }
    owner.stop();
    pause(8);

    TestDevice guest = join("guest", invite, host, Path.DIRECT);
    network.meet(guest, cat);
    owner.start();
    heal();

    assertRefused(guest);
    assertThat(database(guest).collectionNames()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void refusedDevice_newInviteAsAnotherMember_joinsWithoutTheFirstRole(Path path) {
    TestDevice guest = refusedGuest(path);

    guest.pleach().join(invite("reader", Role.READ), "guest");
    sync(guest, owner, path);
    owner.restart();
    sync(guest, owner, path);

    assertJoined(guest, "first");
    assertThat(self(guest).role()).contains(Role.READ);
    assertThat(activeDevices(owner)).containsExactly("owner", "guest");
  }

  @Test
  void refusedJoin_staysInTheFolder_disturbsNeitherMembersNorNewDevices() {
    refusedGuest(Path.FOLDER).stop();
    List<Problem> problems = new ArrayList<>();
    owner.pleach().watchProblems(problems::add);

    TestDevice next = join("next", invite("next", Role.WRITE), owner, Path.FOLDER);

    assertJoined(next, "first");
    assertThat(activeDevices(owner)).containsExactly("owner", "next");
    assertThat(next.pleach().syncThrough("folder:shared").status().findings()).isEmpty();
    assertThat(problems).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void twoNewDevices_onlyOneInviteExpiresBeforeAMemberIsOnline_theOtherDeviceJoins(Path path) {
    Invite early = invite("early", Role.WRITE);
    Invite late =
        members(owner)
            .invite(InviteTerms.of(Role.WRITE).withExpires(Optional.of(Duration.ofDays(30))));
    TestDevice first = startJoinOffline("first", early, path);
    TestDevice second = network.device("second");
    second.pleach().join(late, "second").setName("db");
    sync(second, first, path);
    assertThat(members(first).joinFailure()).isPresent();
    assertThat(members(second).joinFailure()).isPresent();
    pause(8);
    owner.start();

    sync(second, owner, path);
    heal();

    assertJoined(second, "first");
    assertRefused(first);
  }

  @Test
  void unconfirmedJoin_onlyANewerMemberIsReachable_isAccepted() {
    TestDevice guest = startJoinOffline("guest", invite("guest", Role.WRITE), Path.DIRECT);
    owner.start();
    TestDevice newer = join("newer", invite("newer", Role.READ), owner, Path.DIRECT);
    assertThat(activeDevices(newer)).containsExactly("owner", "newer");

    network.meet(guest, newer);

    assertJoined(guest, "first");
    assertThat(activeDevices(newer)).contains("guest");
  }

  @Test
  void unconfirmedJoin_expiresBeforeANewerMemberIsReached_isRefused() {
    TestDevice guest = startJoinOffline("guest", invite("guest", Role.ADMIN), Path.DIRECT);
    owner.start();
    TestDevice newer = join("newer", invite("newer", Role.READ), owner, Path.DIRECT);
    pause(8);

    network.meet(guest, newer);

    assertThat(activeDevices(guest)).contains("newer");
    assertThat(activeDevices(newer)).containsExactly("owner", "newer");
    assertRefused(guest);
  }

  @Test
  void awaitInSync_twoUnconfirmedDevicesShareAnotherDatabase_returns() {
    Invite second = invite("other", Role.WRITE);
    TestDevice guest = startJoinOffline("guest", invite("guest", Role.WRITE), Path.DIRECT);
    guest.stop();
    owner.start();
    TestDevice other = startJoinOffline("other", second, Path.DIRECT);
    guest.start();
    other.pleach().join(ApiBridge.createDatabase(guest.pleach()).invite());
    network.heal();
    network.pass(Duration.ofSeconds(40));

    var inSync = guest.pleach().replica().awaitInSync().toCompletableFuture();
    network.pass(Duration.ofSeconds(5));

    assertThat(inSync).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unconfirmedJoin_meetsAnotherNewDevice_isNeitherSentNorConfirmed(boolean hasOtherJoin) {
    Invite first = invite("guest", Role.WRITE);
    Invite second = invite("other", Role.WRITE);
    TestDevice guest = startJoinOffline("guest", first, Path.DIRECT);
    guest.stop();
    TestDevice other;
    if (hasOtherJoin) {
      owner.start();
      other = startJoinOffline("other", second, Path.DIRECT);
    } else {
      other = network.device("other");
      other.pleach().join(second, "other").setName("db");
    }
    guest.start();
    List<Problem> problems = new ArrayList<>();
    guest.pleach().watchProblems(problems::add);
    other.pleach().watchProblems(problems::add);
    long bytesBefore = network.bytesSent();

    network.heal();
    network.pass(Duration.ofMinutes(20));

    assertThat(network.bytesSent() - bytesBefore).isLessThan(100_000);
    assertThat(problems).extracting(Problem::kind).isSubsetOf(Problem.Kind.DIAL_FAILED);
    assertThat(activeDevices(other)).doesNotContain("guest");
    assertThat(members(guest).joinFailure()).isPresent();
    assertThat(members(other).joinFailure()).isPresent();
    for (TestDevice device : List.of(guest, other)) {
      assertThat(device.pleach().sync(Duration.ofSeconds(10)).outcome())
          .isEqualTo(SyncResult.Outcome.PARTIAL);
    }

    owner.start();
    network.disconnectAll();
    network.meet(guest, owner);
    network.meet(other, guest);

    assertJoined(other, "first");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void offlineSignIn_inviteExpires_isReportedAndOneInviteDeliversAllWrites(boolean signsOut) {
    TestDevice tablet = tabletWithRefusedSignIn(device -> {});
    String cat = self(tablet).id();
    assertThat(members(tablet).joinFailure().orElseThrow())
        .contains("expired", "inviteDevice", cat);
    assertThat(database(tablet).syncState().reason()).contains(SyncReason.INVITE_EXPIRED);
    assertNotes(owner, "first");

    if (signsOut) {
      members(tablet).signOut();
    }
    tablet.pleach().join(members(owner).inviteDevice("cat", WEEK), "tablet");
    network.meet(tablet, owner);
    insert(tablet, "shift 2");
    network.meet(tablet, owner);

    assertJoined(tablet, "first", "shift 1", "shift 2");
    assertJoined(owner, "first", "shift 1", "shift 2");
    assertThat(self(tablet).id()).isEqualTo(cat);
    assertThat(database(tablet).syncState().isSaved()).isTrue();
  }

  @Test
  void refusedSignIn_nextUserSignsIn_namesTheMemberWhoseInviteDeliversBothShifts() {
    TestDevice tablet = tabletWithRefusedSignIn(device -> {});
    String cat = self(tablet).id();
    members(tablet).signOut();
    tablet.pleach().join(members(owner).inviteDevice("bob", WEEK), "tablet");
    network.meet(tablet, owner);
    insert(tablet, "shift 2");
    network.meet(tablet, owner);
    assertNotes(owner, "first");
    assertThat(members(tablet).joinFailure().orElseThrow()).contains(cat);

    members(tablet).signOut();
    tablet.pleach().join(members(owner).inviteDevice(cat, WEEK), "tablet");
    network.meet(tablet, owner);

    assertJoined(owner, "first", "shift 1", "shift 2");
    assertThat(members(tablet).joinFailure()).isEmpty();
  }

  @Test
  void join_sameLinkAtEachStart_keepsTheTimelyJoin() {
    Invite invite = invite("guest", Role.WRITE);
    TestDevice guest = startJoinOffline("guest", invite, Path.FOLDER);
    guest.stop();
    owner.start();
    openFolder(owner);
    network.settle();
    owner.stop();
    pause(8);

    for (int start = 0; start < 3; start++) {
      guest.start();
      guest.pleach().join(invite, "guest");
      guest.stop();
    }
    guest.start();
    openFolder(guest);
    network.settle();

    assertJoined(guest, "first");
  }

  @Test
  void timelyJoin_itsOnlyWitnessIsRemoved_isReportedAndOneInviteDeliversAllWrites() {
    TestDevice bob = join("bob", invite("bob", Role.WRITE), owner, Path.DIRECT);
    Invite invite = invite("guest", Role.WRITE);
    network.meet(owner, bob);
    TestDevice guest = join("guest", invite, bob, Path.DIRECT);
    insert(guest, "guest's");
    members(owner).removeDevice(bob.peerId());
    pause(8);
    network.meet(guest, owner);
    assertThat(members(guest).joinFailure().orElseThrow()).contains("inviteDevice");

    guest.pleach().join(members(owner).inviteDevice("guest", WEEK), "guest");
    network.meet(guest, owner);

    assertJoined(guest, "first", "guest's");
    assertNotes(owner, "first", "guest's");
  }

  @ParameterizedTest
  @EnumSource
  void secondSignIn_deviceLaterRemovesItsOnlyWitness_staysJoinedAndAdmitsNewDevices(Path path) {
    TestDevice laptop = join("laptop", members(owner).inviteOwnDevice(WEEK), owner, path);
    members(laptop).signOut();
    sync(laptop, owner, path);
    laptop.pleach().join(members(owner).inviteOwnDevice(WEEK), "laptop");
    sync(laptop, owner, path);
    owner.stop();
    pause(30);

    members(laptop).removeDevice(owner.peerId());

    assertJoined(laptop, "first");
    assertJoined(join("next", members(laptop).inviteOwnDevice(WEEK), laptop, Path.DIRECT), "first");
  }

  @Test
  void timelyJoin_voidedByTheRemovalOfItsInviter_isReportedToTheAdminAfterTheExpiry() {
    TestDevice bob = join("bob", invite("bob", Role.WRITE), owner, Path.DIRECT);
    TestDevice tablet = join("tablet", members(bob).inviteOwnDevice(WEEK), bob, Path.DIRECT);
    pause(30);
    members(owner).removeDevice(bob.peerId());
    List<Problem> problems = new ArrayList<>();
    owner.pleach().watchProblems(problems::add);

    network.meet(tablet, owner);

    assertThat(problems)
        .extracting(Problem::kind)
        .contains(Problem.Kind.ADMIN_CHANGE_VOIDED)
        .doesNotContain(Problem.Kind.EXCHANGE_FAILED);
    assertThat(activeDevices(owner)).containsExactly("owner");
  }

  @Test
  void lateSignIn_reachesAMemberTogetherWithTheSignOut_isRefused() {
    TestDevice eve = join("eve", invite("eve", Role.READ), owner, Path.DIRECT);
    TestDevice tablet = tabletWithRefusedSignIn(device -> network.meet(device, eve));

    network.meet(tablet, eve);
    network.meet(eve, owner);

    assertThat(activeDevices(owner)).containsExactly("owner", "eve");
  }

  @ParameterizedTest
  @EnumSource
  void newDevice_meetsARefusedTabletFirst_joinsAndIsComplete(Path path) {
    TestDevice tablet = tabletWithRefusedSignIn(device -> {});
    TestDevice next = join("next", invite("next", Role.WRITE), tablet, path);

    sync(next, owner, path);

    assertJoined(next, "first");
    assertThat(activeDevices(owner)).containsExactly("owner", "next");
    assertThat(database(next).collectionState("notes")).isEqualTo(CollectionState.HERE);
  }

  @Test
  void interruptedJoin_nextUserSignsIn_getsTheRoleOfTheSecondInvite() {
    TestDevice phone = network.device("phone");
    phone.pleach().join(invite("bob", Role.ADMIN), "phone").setName("db");
    network.heal();
    passUntil(() -> activeDevices(owner).contains("phone"));
    network.disconnectAll();
    assertThat(members(phone).joinFailure()).isPresent();

    phone.pleach().join(invite("cat", Role.READ), "phone");
    network.meet(phone, owner);

    assertJoined(phone, "first");
    assertThat(self(phone).name()).isEqualTo("cat");
    assertThat(self(phone).role()).contains(Role.READ);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sync_guestWithAnExpiredInviteStaysConnected_isCompleteForTheMembers(boolean isInterrupted) {
    addHost();
    TestDevice cat = join("cat", invite("cat", Role.WRITE), owner, Path.DIRECT);
    TestDevice guest = network.device("guest");
    Invite invite = invite("guest", Role.WRITE);
    if (isInterrupted) {
      guest.pleach().join(invite, "guest").setName("db");
      network.heal();
      passUntil(() -> members(guest).self().isPresent());
      network.disconnectAll();
    }
    pause(8);
    if (!isInterrupted) {
      guest.pleach().join(invite, "guest").setName("db");
    }
    insert(cat, "new");
    network.heal();
    network.pass(Duration.ofMinutes(3));

    assertThat(owner.pleach().sync(TIMEOUT).outcome()).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertThat(host.pleach().sync(TIMEOUT).outcome()).isNotEqualTo(SyncResult.Outcome.TIMED_OUT);
    assertThat(members(guest).joinFailure().orElseThrow()).contains("expired");
    assertNotes(owner, "first", "new");
  }

  @Test
  void signOut_beforeTheJoinOfTheNewPhoneHasArrived_keepsTheNewPhone() {
    addHost();
    TestDevice old = join("old", invite("bob", Role.WRITE), owner, Path.DIRECT);
    Invite invite = members(old).inviteOwnDevice(WEEK);
    network.meet(old, host);
    TestDevice next = join("next", invite, host, Path.DIRECT);
    insert(next, "unsent");
    members(old).signOut();
    heal();

    assertJoined(next, "first", "unsent");
    assertNotes(owner, "first", "unsent");
  }

  private TestDevice tabletWithRefusedSignIn(Consumer<TestDevice> whileSignedIn) {
    TestDevice tablet = join("tablet", invite("bob", Role.WRITE), owner, Path.DIRECT);
    whileSignedIn.accept(tablet);
    Invite invite = invite("cat", Role.WRITE);
    members(tablet).signOut();
    network.meet(tablet, owner);
    tablet.pleach().join(invite, "tablet");
    insert(tablet, "shift 1");
    assertThat(members(tablet).joinFailure()).isEmpty();
    pause(8);
    network.meet(tablet, owner);
    return tablet;
  }

  /** Returns a device whose join as an admin has reached the owner only after the expiry. */
  private TestDevice refusedGuest(Path path) {
    TestDevice guest = startJoinOffline("guest", invite("guest", Role.ADMIN), path);
    pause(8);
    owner.start();
    sync(guest, owner, path);
    assertThat(members(guest).joinFailure().orElseThrow()).contains("expired");
    return guest;
  }

  /** Lets a device write its join, and stops the owner before the owner has the join. */
  private TestDevice startJoinOffline(String name, Invite invite, Path path) {
    TestDevice device = network.device(name);
    device.pleach().join(invite, name).setName("db");
    if (path == Path.FOLDER) {
      openFolder(owner);
      network.settle();
      owner.stop();
      openFolder(device);
      network.settle();
    } else {
      network.heal();
      passUntil(() -> members(device).self().isPresent());
      network.disconnectAll();
      owner.stop();
    }
    return device;
  }

  private void passUntil(BooleanSupplier condition) {
    for (int millis = 0; !condition.getAsBoolean(); millis++) {
      assertThat(millis).isLessThan(60_000);
      network.pass(Duration.ofMillis(1));
    }
  }

  private void addHost() {
    network.heal();
    hostAt(database(owner), host);
    network.settle();
    network.disconnectAll();
  }

  private TestDevice join(String name, Invite invite, TestDevice peer, Path path) {
    TestDevice device = network.device(name);
    device.pleach().join(invite, name).setName("db");
    sync(device, peer, path);
    return device;
  }

  private void sync(TestDevice one, TestDevice other, Path path) {
    if (path == Path.DIRECT) {
      network.meet(one, other);
    } else {
      openFolder(one);
      openFolder(other);
      network.settle();
    }
  }

  private static void openFolder(TestDevice device) {
    device.pleach().syncThrough("folder:shared");
  }

  /** Lets days pass while no device runs, which needs no timers. */
  private void pause(int days) {
    List<TestDevice> running = network.devices().stream().filter(TestDevice::isRunning).toList();
    running.forEach(TestDevice::stop);
    network.pass(Duration.ofDays(days));
    running.forEach(TestDevice::start);
  }

  private static void assertJoined(TestDevice device, String... notes) {
    assertThat(members(device).joinFailure()).isEmpty();
    assertNotes(device, notes);
  }

  private void assertRefused(TestDevice device) {
    assertThat(members(device).joinFailure().orElseThrow()).contains("expired", "a new one");
    assertThat(activeDevices(owner)).doesNotContain(device.name());
    // The invite itself decrypts the earlier writes in a folder.
    database(owner).createCollection("later");
    network.settle();
    network.meet(owner, device);
    assertThat(database(device).collectionNames()).doesNotContain("later");
  }
}
