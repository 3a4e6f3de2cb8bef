package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Invite;
import dev.pleach.replica.StorageSync;
import dev.pleach.replica.SyncReason;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an invite takes effect when it is presented, or never. */
@Tag("long")
class UnusedInviteTest extends MemberFixture {
  private final TestDevice phone = network.device("phone");

  @BeforeEach
  void createDatabase() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
  }

  private Invite inviteBob() {
    return members(owner).inviteDevice("bob", Optional.empty());
  }

  private Invite inviteCarol() {
    return members(owner).inviteDevice("carol", Optional.empty());
  }

  private void assertPhoneStaysRemoved() {
    heal();
    phone.crash();
    phone.start();
    network.settle();
    insert(owner, "secret");
    network.settle();
    assertThat(activeDevices(owner)).containsExactly("owner");
    assertThat(members(phone).joinFailure().orElseThrow()).contains("was removed");
    assertNotes(phone, "first");
  }

  @ParameterizedTest
  @ValueSource(strings = {"online", "offline", "own removal", "member removed"})
  void removal_afterSecondInvite_lastsUntilInviteIsPresentedAgain(String variant) {
    join(phone, invite("bob", Role.WRITE));
    if (!variant.equals("online")) {
      network.partition(phone);
    }
    Invite second = variant.equals("online") ? inviteBob() : invite("carol", Role.ADMIN);
    join(phone, second);

    switch (variant) {
      case "own removal" -> members(phone).removeDevice(phone.peerId());
      case "member removed" -> members(owner).revoke("bob");
      default -> members(owner).removeDevice(phone.peerId());
    }

    assertPhoneStaysRemoved();
    assertNotes(join(phone, second), "first", "secret");
  }

  @Test
  void removal_twoInvitesBeforeFirstJoin_isFinal() {
    network.partition(phone);
    join(phone, invite("bob", Role.WRITE));
    join(phone, invite("carol", Role.ADMIN));
    heal();

    members(owner).removeDevice(phone.peerId());

    assertPhoneStaysRemoved();
  }

  @Test
  void removal_afterRestoringArchive_isFinal() throws IOException {
    join(phone, invite("bob", Role.WRITE));
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    database(owner).backup(archive);
    phone.pleach().restore(new ByteArrayInputStream(archive.toByteArray()));

    members(owner).removeDevice(phone.peerId());

    assertPhoneStaysRemoved();
  }

  @Test
  void removal_snapshotWithPendingInviteRestored_isFinal() {
    Invite first = invite("bob", Role.WRITE);
    network.partition(phone);
    DeviceSnapshot empty = phone.snapshot();
    DeviceSnapshot pending = join(phone, invite("carol", Role.ADMIN)).snapshot();
    phone.restore(empty);
    heal();
    join(phone, first);
    members(owner).removeDevice(phone.peerId());

    phone.restore(pending);
    network.settle();

    assertThat(activeDevices(owner)).containsExactly("owner");
  }

  @Test
  void revoke_inviteCreatedBeforeMemberWasEnabledAgain_isFinal() {
    join(phone, invite("bob", Role.WRITE));
    network.partition(phone);
    members(owner).revoke("bob");
    join(phone, invite("carol", Role.ADMIN));
    members(owner).grant("bob", Role.WRITE, List.of());

    members(owner).revoke("bob");

    assertPhoneStaysRemoved();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void join_newInviteBeforeRemovalIsKnown_joins(boolean removesMember) {
    join(phone, invite("bob", Role.WRITE));
    network.partition(phone);
    if (removesMember) {
      members(owner).revoke("bob");
    } else {
      members(owner).removeDevice(phone.peerId());
    }
    insert(owner, "second");

    join(phone, invite("carol", Role.WRITE)).restart();
    heal();

    assertThat(self(phone).name()).isEqualTo("carol");
    assertNotes(phone, "first", "second");
  }

  @Test
  void join_earlierInviteAfterSignOut_joinsAfterRestart() {
    join(phone, invite("bob", Role.WRITE));
    network.partition(phone);
    Invite earlier = inviteBob();
    members(phone).signOut();

    join(phone, earlier).restart();
    heal();

    assertThat(activeDevices(owner)).containsExactly("owner", "phone");
  }

  @Test
  void removeDevice_deviceOfARemovedMemberHasJoinedOffline_endsTheJoin() {
    join(phone, invite("bob", Role.WRITE));
    members(owner).revoke("bob");
    Invite invite = invite("carol", Role.WRITE);
    network.settle();
    network.disconnectAll();
    join(phone, invite);

    members(owner).removeDevice(phone.peerId());

    assertPhoneStaysRemoved();
    assertNotes(join(phone, inviteCarol()), "first", "secret");
  }

  @Test
  void removeDevice_signedOutDeviceHasPresentedAnInvite_endsTheJoin() {
    join(phone, invite("bob", Role.WRITE));
    members(phone).signOut();
    network.settle();
    network.disconnectAll();
    phone.pleach().join(inviteBob());

    members(owner).removeDevice(phone.peerId());
    heal();

    assertThat(members(phone).self()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void join_afterExpiredInviteAndSignOut_succeeds(boolean wasMember) {
    TestDevice writer = add("writer", Role.WRITE);
    if (wasMember) {
      join(phone, invite("first", Role.WRITE));
      members(phone).signOut();
    }
    Invite expired = invite("late", Role.WRITE);
    network.settle();
    network.partition(owner);
    writer.setClockOffset(Duration.ofDays(30));
    phone.setClockOffset(Duration.ofDays(30));
    owner.stop();
    join(phone, expired);
    members(phone).signOut();
    owner.setClockOffset(Duration.ofDays(30));
    owner.start();
    heal();

    join(phone, invite("next", Role.WRITE));
    insert(phone, "second");
    heal();

    assertNotes(owner, "first", "second");
  }

  @Test
  void join_newInviteAfterRemovalsByTwoAdmins_joins() {
    TestDevice admin = add("admin", Role.ADMIN);
    join(phone, invite("bob", Role.WRITE));
    network.disconnectAll();
    members(owner).removeDevice(phone.peerId());
    members(admin).removeDevice(phone.peerId());
    insert(owner, "second");

    join(phone, inviteBob());
    heal();

    assertNotes(phone, "first", "second");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void join_expiryNotRecordedByAnAdmin_reportsTheExpiry(boolean wasMember) {
    TestDevice bob = add("bob", Role.WRITE);
    if (wasMember) {
      members(join(phone, inviteBob())).signOut();
    }
    Invite invite = members(owner).inviteDevice("bob", Optional.of(Duration.ofHours(1)));
    network.settle();
    owner.stop();
    bob.setClockOffset(Duration.ofDays(1));
    phone.setClockOffset(Duration.ofDays(1));

    join(phone, invite);

    assertThat(database(phone).syncState().reason()).contains(SyncReason.INVITE_EXPIRED);
  }

  @Test
  void removeDevice_deviceOfARemovedMemberHasJustJoined_endsTheJoin() {
    join(phone, invite("bob", Role.WRITE));
    members(owner).revoke("bob");
    Invite invite = invite("carol", Role.WRITE);
    network.settle();
    phone.pleach().join(invite);
    network.pass(Duration.ofMillis(150));

    members(owner).removeDevice(phone.peerId());

    assertPhoneStaysRemoved();
    assertNotes(join(phone, inviteCarol()), "first", "secret");
  }

  @Test
  void join_expiredInviteWasUsedAndCancelled_succeedsWithANewInvite() {
    TestDevice admin = add("admin", Role.ADMIN);
    Invite expired = invite("guest", Role.WRITE);
    network.settle();
    network.partition(admin);
    members(admin).revoke("guest");
    List.of(owner, admin).forEach(TestDevice::stop);
    network.pass(Duration.ofDays(8));
    List.of(owner, admin).forEach(TestDevice::start);
    network.disconnectAll();
    phone.pleach().join(expired, "phone").setName("db");
    network.meet(phone, owner);
    heal();
    assertThat(members(phone).self()).isEmpty();

    join(phone, invite("new", Role.WRITE));

    assertThat(members(phone).joinFailure()).isEmpty();
    assertNotes(phone, "first");
  }

  @Test
  void join_signedOutAfterARefusedJoinThroughAFolder_succeedsWithANewInvite() {
    Invite expired = invite("guest", Role.WRITE);
    network.disconnectAll();
    StorageSync upload = owner.pleach().syncThrough("folder:shared");
    network.settle();
    upload.close();
    network.pass(Duration.ofDays(8));
    phone.pleach().join(expired, "phone").setName("db");
    phone.pleach().syncThrough("folder:shared");
    network.settle();
    heal();
    members(phone).signOut();
    network.settle();

    join(phone, invite("new", Role.WRITE));

    assertThat(members(phone).joinFailure()).isEmpty();
    assertNotes(phone, "first");
  }

  @Test
  void join_nameIsTooLong_reportsTheNameAndKeepsTheInvite() {
    Invite invite = invite("bob", Role.WRITE);
    phone.pleach().join(invite, "x".repeat(2_000)).setName("db");
    network.settle();

    assertThat(members(phone).joinFailure().orElseThrow()).contains("name");
    assertNotes(join(phone, invite), "first");
  }
}
