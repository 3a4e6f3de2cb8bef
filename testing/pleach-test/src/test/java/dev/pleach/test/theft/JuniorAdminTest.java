package dev.pleach.test.theft;

import static dev.pleach.test.theft.Theft.has;
import static dev.pleach.test.theft.Theft.members;
import static dev.pleach.test.theft.Theft.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.test.TestDevice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the removal of a phone after the junior admin Eve has revoked an invite of that phone. */
@Tag("long")
class JuniorAdminTest {
  private static Invite leaveInvite(Theft theft) {
    Invite unused = members(theft.lost).inviteOwnDevice(Optional.empty());
    theft.sync(theft.lost, theft.carl);
    return unused;
  }

  /** Lets a device of the thief add a further device and remove Eve, and expects no effect. */
  private static void assertFinalAgainst(
      Theft theft, TestDevice added, TestDevice eve, TestDevice caller) {
    theft.addThief(added, members(added).inviteOwnDevice(Optional.empty()));
    members(added).removeDevice(eve.peerId(), Duration.ZERO);
    theft.network.meet(added, theft.carl);
    theft.continueWork(caller);
    assertThat(theft.thieves)
        .noneMatch(one -> theft.isMember(one) || has(one, "later of the admin"))
        .noneMatch(one -> has(caller, "bad of " + one.name()));
    assertThat(List.of(eve, theft.bob))
        .allMatch(one -> theft.isMember(one) && has(one, "later of the admin"));
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void removeDevice_afterTheRemovalByEve_voidsTheUseOfTheInvite(
      boolean usesRecovery, boolean hasReceivedTheJoin) {
    try (Theft theft = new Theft(Role.ADMIN)) {
      TestDevice eve = theft.addAdmin();
      TestDevice added = theft.join("added", theft.lost, leaveInvite(theft));
      theft.thieves.add(added);
      assertThat(theft.remove(eve, theft.lost).isFinal()).isFalse();
      if (hasReceivedTheJoin) {
        theft.network.meet(theft.lost, theft.carl);
        theft.sync(theft.carl);
      }
      TestDevice caller =
          usesRecovery ? theft.join("recovered", theft.host, theft.recoveryLink()) : theft.ann;

      assertThat(theft.remove(caller, theft.lost).isFinal()).isTrue();

      assertFinalAgainst(theft, added, eve, caller);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removeDevice_memberWasDemotedInBetween_voidsTheUseOfTheInvite(boolean eveDemotes) {
    try (Theft theft = new Theft(Role.ADMIN)) {
      TestDevice eve = theft.addAdmin();
      Invite unused = leaveInvite(theft);
      theft.remove(eve, theft.lost);
      TestDevice admin = eveDemotes ? eve : theft.ann;
      theft.sync(admin);
      members(admin).grant("bob", Role.WRITE, List.of(), Duration.ZERO);
      theft.sync(admin);

      assertThat(theft.remove(theft.ann, theft.lost).isFinal()).isTrue();

      assertFinalAgainst(theft, theft.addThief(theft.lost, unused), eve, theft.ann);
    }
  }

  @Test
  void removeDevice_eveHasCancelledTheInvite_voidsItsUseAndKeepsLaterMembers() {
    try (Theft theft = new Theft(Role.ADMIN)) {
      TestDevice eve = theft.addAdmin();
      Invite unused = leaveInvite(theft);
      theft.sync(eve);
      members(eve).revoke(members(theft.lost).self().orElseThrow().invites().get(0), Duration.ZERO);
      TestDevice dan = inviteDan(theft, theft.lost);
      theft.sync(theft.lost, eve);

      assertThat(theft.remove(theft.ann, theft.lost).isFinal()).isTrue();
      long writes = theft.ann.writeCount();
      members(theft.ann).removeDevice(theft.lost.peerId(), Duration.ZERO);

      assertThat(theft.ann.writeCount()).as("the writes of a repeated call").isEqualTo(writes);
      assertFinalAgainst(theft, theft.addThief(theft.lost, unused), eve, theft.ann);
      assertThat(theft.isMember(dan)).isTrue();
    }
  }

  @Test
  void removeDevice_useOfACancelledInviteArrivesInTheCall_voidsTheEntriesOfItsUser() {
    try (Theft theft = new Theft(Role.ADMIN)) {
      TestDevice eve = theft.addAdmin();
      TestDevice added = useInviteThatEveCancels(theft, eve);
      added.stop();
      theft.sync(theft.ann, theft.lost);

      RevocationResult result =
          theft.open(theft.ann, theft.host).removeDevice(theft.lost.peerId(), Members.SYNC_TIMEOUT);

      assertThat(result.wasSynced()).isTrue();
      assertThat(result.isFinal()).isTrue();
      theft.sync(theft.ann);
      theft.network.disconnectAll();
      added.start();
      assertFinalAgainst(theft, added, eve, theft.ann);
      assertThat(has(theft.ann, "of the added device")).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, false", "true, true", "false, true"})
  void removeDevice_eveHasCancelledAUsedInvite_isFinal(
      boolean isCallerNew, boolean hasReceivedTheJoin) {
    try (Theft theft = new Theft(Role.ADMIN)) {
      TestDevice eve = theft.addAdmin();
      TestDevice added = useInviteThatEveCancels(theft, eve);
      if (hasReceivedTheJoin) {
        theft.sync(theft.lost);
      }
      theft.sync(theft.ann);
      TestDevice caller = isCallerNew ? theft.addOwnDevice("newPhone", theft.ann) : theft.ann;
      theft.sync(theft.ann, caller);

      assertThat(theft.remove(caller, theft.lost).isFinal()).isTrue();
      assertFinalAgainst(theft, added, eve, caller);
    }
  }

  @Test
  void removeDevice_userOfACancelledInviteHasInvitedDan_keepsDan() {
    try (Theft theft = new Theft(Role.ADMIN)) {
      TestDevice eve = theft.addAdmin();
      TestDevice dan = joinAfterCancellation(theft, useInviteThatEveCancels(theft, eve));

      assertThat(theft.remove(theft.ann, theft.lost).isFinal()).isTrue();
      theft.sync(theft.carl);
      assertThat(theft.isMember(dan)).isTrue();
    }
  }

  @Test
  void removeDevice_afterTheRemovalByEve_keepsAKnownGuestOfTheAddedDevice() {
    try (Theft theft = new Theft(Role.ADMIN)) {
      TestDevice eve = theft.addAdmin();
      TestDevice tablet = theft.join("tablet", theft.lost, leaveInvite(theft));
      Invite forDan = members(tablet).invite(InviteTerms.of(Role.WRITE).withName("dan"));
      theft.network.meet(tablet, theft.carl);
      theft.remove(eve, theft.lost);
      theft.sync(theft.carl, theft.ann);
      TestDevice dan = theft.join("dan", theft.ann, forDan);
      theft.sync(theft.ann, dan);

      assertThat(theft.remove(theft.ann, theft.lost).isFinal()).isTrue();
      theft.thieves.add(tablet);
      assertFinalAgainst(theft, tablet, eve, theft.ann);
      assertThat(theft.isMember(dan)).isTrue();
    }
  }

  @Test
  void removeDevice_ofTheUserOfACancelledInvite_keepsItsGuest() {
    try (Theft theft = new Theft(Role.ADMIN)) {
      TestDevice tablet = useInviteThatEveCancels(theft, theft.addAdmin());
      TestDevice dan = joinAfterCancellation(theft, tablet);
      theft.sync(theft.carl);
      assertThat(theft.isMember(dan)).isTrue();

      RevocationResult result = theft.remove(theft.ann, tablet);

      theft.sync(theft.carl);
      assertThat(theft.isMember(dan)).isTrue();
      assertThat(result.isFinal()).isTrue();
      assertThat(result.warnings()).isEmpty();
    }
  }

  /** Lets Dan join with an invite that a tablet creates before it learns of the cancellation. */
  private static TestDevice joinAfterCancellation(Theft theft, TestDevice tablet) {
    Invite forDan = members(tablet).invite(InviteTerms.of(Role.WRITE).withName("dan"));
    theft.network.meet(tablet, theft.lost);
    theft.sync(theft.lost, theft.ann);
    TestDevice dan = theft.join("dan", theft.ann, forDan);
    theft.sync(theft.ann, dan);
    return dan;
  }

  /** Only the stolen phone has the join and the write of the returned device. */
  private static TestDevice useInviteThatEveCancels(Theft theft, TestDevice eve) {
    Invite invite = leaveInvite(theft);
    String id = members(theft.lost).self().orElseThrow().invites().get(0);
    theft.sync(eve);
    TestDevice added = theft.join("added", theft.lost, invite);
    theft.thieves.add(added);
    write(added, "of the added device");
    theft.network.meet(added, theft.lost);
    members(eve).revoke(id, Duration.ZERO);
    theft.sync(eve);
    return added;
  }

  @Test
  void removeDevice_memberBecomesSeniorAfterTheRemoval_staysFinal() {
    try (Theft theft = new Theft(Role.WRITE)) {
      TestDevice eve = theft.addAdmin();
      leaveInvite(theft);
      theft.remove(eve, theft.lost);
      theft.sync(theft.ann);
      members(theft.ann).grant("bob", Role.OWNER, List.of(), Duration.ZERO);
      theft.sync(theft.ann);

      assertThat(theft.remove(eve, theft.lost).isFinal()).isTrue();
    }
  }

  @Test
  void removeDevice_tabletHasUsedTheInviteAndJoinedAgain_keepsTheMembersOfItsSecondSignIn() {
    try (Theft theft = new Theft(Role.ADMIN)) {
      TestDevice eve = theft.addAdmin();
      Invite unused = leaveInvite(theft);
      theft.sync(eve);
      TestDevice tablet = theft.join("tablet", theft.lost, unused);
      theft.sync(theft.lost, tablet);
      members(eve).removeDevice(theft.lost.peerId(), Duration.ZERO);
      theft.sync(eve, theft.ann, theft.bob, tablet);
      tablet.pleach().join(members(theft.bob).inviteOwnDevice(Optional.empty()), "tablet");
      theft.network.meet(theft.bob, tablet);
      TestDevice dan = inviteDan(theft, tablet);
      theft.sync(tablet);
      theft.remove(theft.bob, tablet);

      theft.remove(theft.ann, tablet);

      theft.sync(theft.carl);
      assertThat(theft.isMember(tablet)).isFalse();
      assertThat(theft.isMember(dan)).isTrue();
    }
  }

  private static TestDevice inviteDan(Theft theft, TestDevice inviter) {
    return theft.join(
        "dan", inviter, members(inviter).invite(InviteTerms.of(Role.WRITE).withName("dan")));
  }
}
