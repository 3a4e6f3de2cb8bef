package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that signing out, leaving and stepping down change no document, on any kind of device. */
@Tag("long")
class GivingUpRightsTest extends MemberFixture {
  enum Call {
    SIGN_OUT,
    LEAVE,
    STEP_DOWN
  }

  enum Added {
    BY_MEMBER,
    BY_ADMIN
  }

  private TestDevice relay;

  @BeforeEach
  void createDatabase() {
    fill(ApiBridge.createRecoverableDatabase(owner.pleach(), "owner").database());
    relay = network.device("relay");
    relay.pleach().join(invite("relay", Role.RELAY));
  }

  private TestDevice addTablet(TestDevice bob, Added added) {
    return join(
        network.device("tablet"),
        added == Added.BY_MEMBER
            ? members(bob).inviteOwnDevice(Optional.empty())
            : members(owner).inviteDevice("bob", Optional.empty()));
  }

  private static void run(Call call, TestDevice device) {
    switch (call) {
      case SIGN_OUT -> members(device).signOut();
      case LEAVE -> members(device).revoke("bob");
      case STEP_DOWN -> members(device).grant("bob", Role.READ, List.of());
    }
  }

  /** Lets the owner learn of a change long before the writes that only the relay has. */
  private void informOwnerFirst(TestDevice device) {
    network.meet(device, owner);
    network.pass(Duration.ofHours(1));
    heal();
  }

  @ParameterizedTest
  @CsvSource({
    "SIGN_OUT, BY_MEMBER, WRITE",
    "SIGN_OUT, BY_ADMIN, ADMIN",
    "LEAVE, BY_MEMBER, ADMIN",
    "LEAVE, BY_ADMIN, WRITE",
    "LEAVE, BY_ADMIN, ADMIN",
    "STEP_DOWN, BY_MEMBER, WRITE",
    "STEP_DOWN, BY_ADMIN, WRITE",
    "STEP_DOWN, BY_ADMIN, ADMIN"
  })
  void giveUp_adminHearsFirst_keepsWritesOfAllDevices(Call call, Added added, Role role) {
    TestDevice bob = add("bob", role);
    TestDevice tablet = addTablet(bob, added);
    network.disconnectAll();
    DeviceSnapshot backup = tablet.snapshot();
    insert(tablet, "tablet");
    network.meet(tablet, relay);
    insert(bob, "phone");
    network.meet(bob, relay);
    tablet.restore(backup);

    run(call, tablet);
    informOwnerFirst(tablet);

    assertNotes(owner, "first", "tablet", "phone");
    assertThat(self(bob).role())
        .isEqualTo(
            call == Call.LEAVE
                ? Optional.empty()
                : Optional.of(call == Call.SIGN_OUT ? role : Role.READ));
    assertThat(members(tablet).self().isEmpty()).isEqualTo(call == Call.SIGN_OUT);
  }

  @ParameterizedTest
  @CsvSource({"SIGN_OUT, 0", "SIGN_OUT, 3", "LEAVE, 0", "STEP_DOWN, 0", "STEP_DOWN, 3"})
  void giveUp_newcomerHasUsedInvite_keepsWritesOfNewcomer(Call call, int laterEntries) {
    TestDevice bob = add("bob", Role.ADMIN);
    TestDevice carol = network.device("carol");
    network.disconnectAll();
    Invite invite = members(bob).invite(InviteTerms.of(Role.WRITE).withName("carol"));
    network.meet(bob, relay);
    joinAndWrite(carol, invite, bob);
    // These entries decide whether the join precedes the change in the order of the log.
    for (int i = 0; i < laterEntries; i++) {
      members(bob).inviteOwnDevice(Optional.empty());
    }

    run(call, bob);
    informOwnerFirst(bob);

    assertNotes(owner, "first", "carol");
  }

  private void joinAndWrite(TestDevice device, Invite invite, TestDevice absent) {
    network.heal();
    network.partition(absent);
    network.partition(owner);
    device.pleach().join(invite, device.name()).setName("db");
    network.meet(device, relay);
    insert(device, device.name());
    network.meet(device, relay);
    network.disconnectAll();
  }

  @Test
  void stepDown_otherDeviceInvitesConcurrently_keepsWritesUntilAnAdminDecides() {
    TestDevice bob = add("bob", Role.ADMIN);
    TestDevice tablet = addTablet(bob, Added.BY_MEMBER);
    TestDevice carol = network.device("carol");
    network.disconnectAll();
    Invite invite = members(tablet).invite(InviteTerms.of(Role.WRITE).withName("carol"));
    network.meet(tablet, relay);
    joinAndWrite(carol, invite, bob);
    DeviceSnapshot uninformed = carol.snapshot();

    run(Call.STEP_DOWN, bob);
    informOwnerFirst(bob);
    assertNotes(owner, "first", "carol");
    assertThat(self(carol).role()).isEmpty();

    members(owner).revoke("bob");
    network.disconnectAll();
    carol.restore(uninformed);
    insert(carol, "late");
    heal();
    assertThat(notes(owner).findById("late")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void removeDevice_ownLostPhoneWithoutAdminOnline_removesPhoneAndKeepsItsWrites(Added added) {
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice tablet = addTablet(bob, added);
    network.disconnectAll();
    insert(bob, "phone");
    network.meet(bob, relay);

    members(tablet).removeDevice(bob.peerId());
    assertThat(activeDevices(tablet)).contains("tablet").doesNotContain("bob");
    insert(tablet, "secret");
    network.meet(tablet, relay);
    network.meet(bob, relay);
    assertThat(notes(bob).findById("secret")).isEmpty();
    assertThat(members(bob).self()).isEmpty();

    heal();
    assertNotes(owner, "first", "phone", "secret");
    assertThat(activeDevices(owner)).contains("tablet").doesNotContain("bob");
    join(bob, members(owner).inviteDevice("bob", Optional.empty()));
    assertNotes(bob, "first", "phone", "secret");
    assertThat(activeDevices(owner)).contains("tablet", "bob");
  }

  @ParameterizedTest
  @CsvSource({"BY_MEMBER, true", "BY_ADMIN, true", "BY_ADMIN, false"})
  void decisionOfAdmin_afterSignOut_revokesLaterWrites(Added added, boolean removesMember) {
    TestDevice tablet = addTablet(add("bob", Role.WRITE), added);
    insert(tablet, "kept");
    network.settle();
    network.disconnectAll();
    DeviceSnapshot backup = tablet.snapshot();
    insert(tablet, "late");
    network.meet(tablet, relay);
    tablet.restore(backup);
    members(tablet).signOut();
    network.meet(tablet, owner);

    if (removesMember) {
      members(owner).revoke("bob");
    } else {
      members(owner).removeDevice(tablet.peerId());
    }
    heal();
    assertNotes(owner, "first", "kept");

    members(owner).acceptWrites("bob");
    network.settle();
    assertNotes(owner, "first", "kept", "late");
  }

  @Test
  void inviteDevice_concurrentWithPromotion_getsNewRoleAndSameId() {
    TestDevice admin = add("admin", Role.ADMIN);
    TestDevice bob = add("bob", Role.READ);
    network.disconnectAll();
    Invite invite = members(admin).inviteDevice("bob", Optional.empty());
    members(owner).grant("bob", Role.WRITE, List.of());
    heal();
    TestDevice tablet = join(network.device("tablet"), invite);

    assertThat(self(tablet).id()).isEqualTo(self(bob).id());
    assertThat(self(tablet).role()).contains(Role.WRITE);
  }

  @Test
  void inviteDevice_concurrentWithPromotionAboveInviter_keepsFormerRole() {
    TestDevice admin = add("admin", Role.ADMIN);
    TestDevice bob = add("bob", Role.WRITE);
    network.disconnectAll();
    Invite invite = members(admin).inviteDevice("bob", Optional.empty());
    members(owner).grant("bob", Role.OWNER, List.of());
    heal();
    TestDevice tablet = join(network.device("tablet"), invite);

    assertThat(self(tablet).id()).isEqualTo(self(bob).id());
    assertThat(self(tablet).role()).contains(Role.WRITE);
    assertThatThrownBy(() -> members(tablet).removeDevice(bob.peerId()))
        .hasMessageContaining("requires 'owner'");
  }

  @ParameterizedTest
  @CsvSource({"BY_MEMBER, 0", "BY_ADMIN, 0", "BY_ADMIN, 20"})
  void removeDevice_thiefAddsDevicesConcurrently_removesThemToo(Added added, int earlierEntries) {
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice tablet = addTablet(bob, added);
    TestDevice stolen = added == Added.BY_MEMBER ? tablet : bob;
    TestDevice kept = added == Added.BY_MEMBER ? bob : tablet;
    join(network.device("laptop"), members(stolen).inviteOwnDevice(Optional.empty()));
    TestDevice thief = network.device("thief");
    TestDevice accomplice = network.device("accomplice");
    network.partition(kept);
    // The number of entries decides whether the removal precedes the joins in the order of the log.
    for (int i = 0; i < earlierEntries; i++) {
      members(kept).inviteOwnDevice(Optional.empty());
    }
    members(kept).removeDevice(stolen.peerId());
    join(thief, members(stolen).inviteOwnDevice(Optional.empty()));
    join(accomplice, members(thief).inviteOwnDevice(Optional.empty()));
    members(thief).signOut();
    network.settle();

    heal();

    assertThat(activeDevices(owner))
        .contains(kept.name(), "laptop")
        .doesNotContain(stolen.name(), "thief", "accomplice");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 8})
  void signIn_inviterIsRemovedConcurrently_keepsTheWritesOfEarlierSignIns(int earlierEntries) {
    TestDevice admin = add("admin", Role.ADMIN);
    TestDevice tablet = add("tablet", Role.WRITE);
    insert(tablet, "saved");
    network.settle();
    members(tablet).signOut();
    Invite invite = members(admin).invite(InviteTerms.of(Role.WRITE).withName("next"));
    network.settle();
    network.partition(owner);
    join(tablet, invite);
    for (int i = 0; i < earlierEntries; i++) {
      invite("guest" + i, Role.READ);
    }

    members(owner).removeDevice(admin.peerId());
    heal();

    assertNotes(owner, "first", "saved");
  }

  @Test
  void removeDevice_ofAnOfflineAdminsOwnPhone_keepsWhatTheAdminHasReceived() {
    TestDevice bob = add("bob", Role.ADMIN);
    TestDevice tablet = addTablet(bob, Added.BY_ADMIN);
    network.disconnectAll();
    insert(bob, "saved");
    network.meet(bob, tablet);
    network.settle();
    members(tablet).removeDevice(bob.peerId());
    members(tablet).signOut();
    network.meet(tablet, owner);

    assertNotes(tablet, "first", "saved");
  }
}
