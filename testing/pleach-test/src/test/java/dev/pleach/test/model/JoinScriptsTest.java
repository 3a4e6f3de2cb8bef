package dev.pleach.test.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.InviteTerms;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks all invariants in situations with late and replaced joins that few seeds reach. */
@Tag("long")
class JoinScriptsTest {
  private static void assertNoViolation(String features, Consumer<Script> steps) {
    Outcome outcome =
        Script.execute(
            Feature.parse(features), steps.andThen(script -> new FinalChecks(script.run).check()));
    assertThat(outcome.violations()).as(String.join("\n", outcome.steps())).isEmpty();
  }

  @Test
  void replacedJoin_peerHasReceivedIt_nextJoinWins() {
    assertNoViolation("SIGN_OUTS", JoinScriptsTest::replaceReceivedJoin);
  }

  @Test
  void offlineSignIn_inviteExpires_oneNewInviteAdmitsTheDevice() {
    assertNoViolation("SIGN_OUTS+LONG_PAUSES", JoinScriptsTest::signInOfflineUntilExpiry);
  }

  @Test
  void timelyJoin_memberHasOnlyTheInvite_isAcceptedAfterTheExpiry() {
    assertNoViolation("LONG_PAUSES+DELAYED_JOINS", JoinScriptsTest::meetMemberWhoHasOnlyTheInvite);
  }

  @Test
  void validInvite_afterMeetingARefusedDevice_admitsItsDevice() {
    assertNoViolation("LONG_PAUSES+DELAYED_JOINS", JoinScriptsTest::joinAfterMeetingRefusedDevice);
  }

  @Test
  void expiredInvites_twoDevicesReadOneFolder_newInvitesAdmitBoth() {
    assertNoViolation("LONG_PAUSES+FOLDER_JOINS", JoinScriptsTest::useExpiredInvitesThroughFolder);
  }

  private static void useExpiredInvitesThroughFolder(Script script) {
    joinLateAndMeet(script, script.admin, script.owner);
    joinLateAndMeet(script, script.owner, script.writer);
  }

  /** The new device reads the folder first, and then meets a member other than its inviter. */
  private static void joinLateAndMeet(Script script, Peer inviter, Peer member) {
    Run run = script.run;
    SignIns.Invitation expired = JoinActions.invite(run, inviter, InviteTerms.USUAL);
    DeviceActions.pause(run, 8);
    Peer guest = JoinActions.join(run, expired);
    JoinActions.shareFolder(run, guest, inviter);
    script.meet(guest, member);
  }

  private static void replaceReceivedJoin(Script script) {
    Run run = script.run;
    run.log("phone joins with an invite from " + script.owner);
    Peer phone = run.join("phone", Role.WRITE, "*");
    // The second invite follows the first invite in the member log, so the first join comes first.
    script.meet(script.owner, script.admin);
    SignIns.Invitation second = AccountActions.inviteWriter(run, script.admin, "user");
    deliverJoinWithoutConfirmation(run, phone, script.owner);
    run.log("phone signs in as user with an invite from " + script.admin);
    AccountActions.signIn(run, phone, second);
    script.meet(phone, script.admin);
  }

  private static void signInOfflineUntilExpiry(Script script) {
    Run run = script.run;
    SignIns.Invitation invitation = JoinActions.invite(run, script.owner, InviteTerms.USUAL);
    AccountActions.signOut(run, script.writer);
    script.meet(script.writer, script.owner);
    script.meet(script.owner, script.admin);
    run.log(script.writer + " uses the invite offline");
    AccountActions.signIn(run, script.writer, invitation);
    run.network.settle();
    DeviceActions.pause(run, 8);
  }

  private static void meetMemberWhoHasOnlyTheInvite(Script script) {
    Run run = script.run;
    SignIns.Invitation invitation = JoinActions.invite(run, script.owner, InviteTerms.USUAL);
    script.meet(script.owner, script.writer);
    Peer guest = JoinActions.join(run, invitation);
    script.meet(guest, script.owner);
    DeviceActions.pause(run, 8);
    script.meet(guest, script.writer);
  }

  private static void joinAfterMeetingRefusedDevice(Script script) {
    Run run = script.run;
    SignIns.Invitation expired = JoinActions.invite(run, script.owner, InviteTerms.USUAL);
    script.meet(script.owner, script.admin);
    script.meet(script.owner, script.writer);
    DeviceActions.pause(run, 8);
    SignIns.Invitation valid = JoinActions.invite(run, script.owner, InviteTerms.USUAL);
    Peer refused = JoinActions.join(run, expired);
    script.meet(refused, script.owner);
    Peer guest = JoinActions.join(run, valid);
    script.meet(guest, refused);
    script.meet(guest, script.owner);
  }

  /** Ends the connection as soon as the inviter has the join, before any answer can arrive. */
  private static void deliverJoinWithoutConfirmation(Run run, Peer peer, Peer inviter) {
    run.log(peer + " meets " + inviter + " until " + inviter + " has the join");
    run.network.heal();
    run.network.partition(peer.device, inviter.device);
    Duration deadline = run.network.elapsed().plusMinutes(1);
    while (!AccountActions.isActive(inviter, peer)) {
      if (run.network.elapsed().compareTo(deadline) > 0) {
        throw new AssertionError(inviter + " has not received the join of " + peer);
      }
      run.network.pass(Duration.ofMillis(1));
    }
    run.network.disconnectAll();
  }

  @Test
  void expiredInvite_newInviteDiscardsTheJoin_listenersGetEveryChange() {
    assertNoViolation(
        "LIVE_QUERIES+LONG_PAUSES+FOLDER_JOINS", JoinScriptsTest::observeAfterLateJoin);
  }

  private static Peer observeAfterLateJoin(Script script) {
    Run run = script.run;
    SignIns.Invitation expired = JoinActions.invite(run, script.admin, Duration.ofHours(2));
    DeviceActions.pause(run, 3);
    Peer guest = JoinActions.join(run, expired);
    JoinActions.shareFolder(run, guest, script.admin);
    script.meet(guest, script.owner);
    run.observe(guest);
    return guest;
  }

  @Test
  void expiredInvite_newInviteDiscardsTheJoin_queriesFollowAcrossARestart() {
    assertNoViolation(
        "LONG_PAUSES+FOLDER_JOINS",
        script -> {
          Run run = script.run;
          Peer guest = observeAfterLateJoin(script);
          assertThat(guest.database().collection(DocumentLocation.JOBS).find().toList())
              .isNotEmpty();
          String member = run.signIns.current(guest).member();
          AccountActions.signIn(run, guest, AccountActions.inviteDevice(run, script.owner, member));
          run.network.settle();
          assertThat(guest.database().collection(DocumentLocation.JOBS).find().toList()).isEmpty();
          guest.device.restart();
          script.meet(guest, script.owner);
          assertThat(guest.database().collection(DocumentLocation.JOBS).find().toList())
              .isNotEmpty();
        });
  }
}
