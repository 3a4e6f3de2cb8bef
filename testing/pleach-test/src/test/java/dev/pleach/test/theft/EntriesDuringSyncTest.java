package dev.pleach.test.theft;

import static dev.pleach.test.theft.Theft.has;
import static dev.pleach.test.theft.Theft.members;
import static dev.pleach.test.theft.Theft.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.test.TestDevice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the member entries that arrive during the sync before a decision. Such an entry must
 * neither let somebody in nor make the call fail. Bob is an admin.
 */
@Tag("long")
class EntriesDuringSyncTest {
  private final Theft theft = new Theft(Role.ADMIN);
  private final TestDevice ann = theft.ann;
  private final TestDevice bob = theft.bob;
  private final TestDevice lost = theft.lost;

  @AfterEach
  void close() {
    theft.close();
  }

  private Members open(TestDevice device) {
    return theft.open(device, theft.host);
  }

  private void connectAll() {
    theft.network.heal();
    theft.network.settle();
  }

  @Test
  void removeDevice_thiefHasReachedTheHostFirst_keepsTheWritesButVoidsTheEntries() {
    write(lost, "saved");
    TestDevice added = theft.addOwnDevice("added", lost);
    write(added, "saved by the added device");
    theft.sync(added);
    members(lost).removeDevice(bob.peerId(), Duration.ZERO);
    theft.sync(lost);

    RevocationResult result = open(ann).removeDevice(lost.peerId(), Members.SYNC_TIMEOUT);
    write(ann, "later");
    connectAll();

    assertThat(result.wasSynced() && result.isFinal()).isTrue();
    assertThat(result.warnings())
        .satisfiesExactlyInAnyOrder(
            one -> assertThat(one).contains(bob.peerId() + ", which is void"),
            one -> assertThat(one).contains(added.peerId() + ", which is out too"));
    assertThat(List.of(lost, added)).noneMatch(one -> theft.isMember(one) || has(one, "later"));
    assertThat(List.of("saved", "saved by the added device", "later")).allMatch(id -> has(bob, id));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removeDevice_unknownReplacementHasRemovedThePhone_keepsTheReplacement(boolean thiefObjects) {
    TestDevice replacement = theft.addOwnDevice("replacement", lost);
    write(replacement, "saved");
    theft.remove(replacement, lost);
    if (thiefObjects) {
      members(lost).removeDevice(replacement.peerId(), Duration.ZERO);
      theft.sync(lost);
    }

    RevocationResult result = open(ann).removeDevice(lost.peerId(), Members.SYNC_TIMEOUT);
    connectAll();

    assertThat(result.isFinal()).isTrue();
    assertThat(result.warnings())
        .singleElement()
        .asString()
        .contains(replacement.peerId().toString(), "has access");
    assertThat(theft.isMember(replacement) && has(theft.carl, "saved")).isTrue();
    assertThat(theft.isMember(lost)).isFalse();
  }

  @Test
  void removeDevice_addedDeviceHasRemovedBothPhones_voidsItsRemovals() {
    TestDevice added = theft.addOwnDevice("added", lost);
    members(added).removeDevice(bob.peerId(), Duration.ZERO);
    theft.remove(added, lost);

    open(ann).removeDevice(lost.peerId());
    connectAll();

    assertThat(List.of(lost, added)).noneMatch(theft::isMember);
    assertThat(theft.isMember(bob)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void decision_adminHasInvitedAGuest_keepsTheGuestOnlyIfAnotherDeviceHasAdmittedTheGuest(
      boolean demotes, boolean isAdmitted) {
    Invite invite = members(bob).invite(InviteTerms.of(Role.WRITE).withName("guest"));
    write(bob, "saved");
    theft.sync(bob);
    TestDevice guest = theft.network.device("guest");
    guest.pleach().join(invite, "guest").setName("chat");
    if (isAdmitted) {
      theft.network.meet(guest, bob);
      theft.sync(bob);
    } else {
      theft.sync(ann);
      theft.network.await(ann.pleach().replica().addReplicator(guest.address()));
    }

    Members members = theft.open(ann, isAdmitted ? theft.host : guest);
    RevocationResult result =
        demotes
            ? members.grant("bob", Role.READ, List.of(), Members.SYNC_TIMEOUT)
            : members.revoke("bob", Members.SYNC_TIMEOUT);
    write(ann, "later");
    connectAll();

    assertThat(result.isFinal()).isTrue();
    assertThat(theft.isMember(guest)).isEqualTo(isAdmitted);
    assertThat(reads(guest, "before")).isEqualTo(isAdmitted);
    assertThat(has(theft.carl, "saved")).isTrue();
  }

  private static boolean reads(TestDevice device, String id) {
    return Theft.database(device).collectionNames().contains("messages") && has(device, id);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removal_deviceWaitsWithAnInviteOfThePhone_givesThatDeviceNothing(boolean removesMember) {
    Invite invite = members(lost).inviteOwnDevice(Optional.empty());
    theft.sync(lost, ann);
    TestDevice waiting = theft.network.device("waiting");
    waiting.pleach().join(invite, "waiting").setName("chat");
    theft.network.await(ann.pleach().replica().addReplicator(waiting.address()));

    if (removesMember) {
      theft.open(ann, waiting).revoke("bob");
    } else {
      theft.open(ann, waiting).removeDevice(lost.peerId());
    }
    theft.network.pass(Duration.ofMinutes(1));

    assertThat(reads(waiting, "before")).isFalse();
  }

  @Test
  void removeDevice_knownPhoneHasSeenTheThiefsJoin_voidsThatJoin() {
    TestDevice added = theft.addOwnDevice("added", lost);
    theft.sync(lost);
    theft.remove(bob, lost);

    assertThat(open(ann).removeDevice(lost.peerId(), Members.SYNC_TIMEOUT).isFinal()).isTrue();
    connectAll();

    assertThat(theft.isMember(added)).isFalse();
  }

  @Test
  void removeDevice_otherPhoneHasAddedATablet_warnsOfNothing() {
    TestDevice tablet = theft.addOwnDevice("tablet", bob);
    theft.sync(bob);

    assertThat(open(ann).removeDevice(lost.peerId(), Members.SYNC_TIMEOUT).warnings()).isEmpty();
    connectAll();

    assertThat(theft.isMember(tablet)).isTrue();
  }

  @Test
  void revoke_anotherAdminHasChangedTheRoleAndAddedADevice_removesThatDeviceAtOnce() {
    members(bob).grant("carl", Role.READ, List.of(), Duration.ZERO);
    TestDevice added =
        theft.join("added", bob, members(bob).inviteDevice("carl", Optional.empty()));
    theft.sync(bob);

    open(ann).revoke("carl");
    write(ann, "later");
    connectAll();

    assertThat(has(added, "later")).isFalse();
  }

  @Test
  void revoke_unusedInviteWhoseGuestWaitsAtTheHost_admitsNoGuest() {
    Invite invite = members(ann).invite(InviteTerms.of(Role.WRITE).withName("guest"));
    theft.sync(ann);
    TestDevice guest = theft.join("guest", theft.host, invite);
    write(guest, "of the guest");
    theft.sync(guest);

    open(ann).revoke("guest");
    connectAll();

    assertThat(theft.isMember(guest) || has(ann, "of the guest")).isFalse();
  }

  @Test
  void revoke_juniorAdminHasRemovedTheCaller_removesThatAdmin() {
    TestDevice eve = theft.addAdmin();
    theft.sync(bob);
    members(eve).revoke("bob", Duration.ZERO);
    theft.sync(eve);

    RevocationResult result = open(bob).revoke("eve", Members.SYNC_TIMEOUT);
    connectAll();

    assertThat(result.isFinal()).isTrue();
    assertThat(theft.isMember(bob)).isTrue();
    assertThat(theft.isMember(eve)).isFalse();
  }

  @Test
  void revoke_founderHasDemotedTheCaller_reportsThatTheRemovalIsVoid() {
    members(ann).grant("bob", Role.WRITE, List.of(), Duration.ZERO);
    theft.sync(ann);

    RevocationResult result = open(bob).revoke("carl", Members.SYNC_TIMEOUT);
    connectAll();

    assertThat(result.isFinal()).isFalse();
    assertThat(result.warnings()).singleElement().asString().contains("another admin");
    assertThat(theft.isMember(theft.carl)).isTrue();
  }

  @Test
  void grant_anotherAdminHasRemovedTheMember_doesNotReinstateTheMember() {
    members(bob).revoke("carl", Duration.ZERO);
    theft.sync(bob);

    open(ann).grant("carl", Role.READ, List.of());

    assertThat(members(ann).list())
        .filteredOn(member -> member.name().equals("carl"))
        .extracting(Member::role)
        .containsExactly(Optional.empty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"signOut", "leave", "stepDown", "removeItself"})
  void giveUp_founderHasRemovedTheCaller_returnsNormally(String call) {
    members(ann).revoke("bob", Duration.ZERO);
    theft.sync(ann);

    Members members = open(bob);
    switch (call) {
      case "signOut" -> members.signOut();
      case "leave" -> members.revoke("bob");
      case "stepDown" -> members.grant("bob", Role.WRITE, List.of());
      default -> members.removeDevice(bob.peerId());
    }

    assertThat(members.self().flatMap(Member::role)).isEmpty();
  }
}
