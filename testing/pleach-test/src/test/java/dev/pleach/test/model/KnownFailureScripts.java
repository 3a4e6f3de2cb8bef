package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.InviteTerms;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reproduces the known failures that have no seed in {@code known-failures.txt}. */
final class KnownFailureScripts {
  private KnownFailureScripts() {}

  static void perform(Cause cause, Script script) {
    switch (cause) {
      case RESTORED_COPY -> undoBesideCopiedDocument(script);
      case COPIED_CHARACTER -> revertDeletionTwice(script);
      case SECOND_ANSWER -> answerRequestTwice(script);
      case VOIDED_SIGN_OUT -> removeMemberBesideSignOut(script);
      case REPLACED_JOIN -> replaceReceivedJoin(script);
      case LATE_SIGN_IN -> signInOfflineUntilExpiry(script);
      case UNSEEN_TIMELY_JOIN -> meetMemberWhoHasOnlyTheInvite(script);
      case INHERITED_LATE_JOIN -> joinAfterMeetingRefusedDevice(script);
      default -> throw new IllegalArgumentException(cause + " has no script");
    }
    new FinalChecks(script.run).check();
  }

  private static void undoBesideCopiedDocument(Script script) {
    script.write(script.writer);
    script.meet(script.owner, script.writer);
    EditActions.delete(script.run, script.owner, Script.JOB, false);
    script.write(script.owner);
    PurgeActions.purge(script.run, script.owner, DocumentLocation.JOBS);
    UndoActions.undoOrRedo(script.run, script.owner, true);
    UndoActions.undoOrRedo(script.run, script.owner, true);
    UndoActions.undoOrRedo(script.run, script.writer, true);
  }

  private static void revertDeletionTwice(Script script) {
    for (boolean replaces : List.of(false, true)) {
      script.update(
          script.owner, (write, seen) -> EditActions.type(script.run, write, seen, 0, replaces));
    }
    List<Edit> deletion = script.lastCall();
    script.meet(script.owner, script.writer);
    UndoActions.revert(script.run, script.owner, deletion);
    UndoActions.revert(script.run, script.writer, deletion);
  }

  private static void answerRequestTwice(Script script) {
    Run run = script.run;
    AccountActions.giveUpRole(run, script.writer, Optional.empty());
    script.meet(script.writer, script.owner);
    SignIns.Invitation invitation = AccountActions.inviteWriter(run, script.owner, "user");
    script.meet(script.writer, script.owner);
    AccountActions.signIn(run, script.writer, invitation);
    // The admin receives the request, and answers it only after the connection has ended.
    run.network.heal();
    run.network.partition(script.owner.device);
    run.network.pass(Duration.ofSeconds(1));
    run.network.disconnectAll();
    script.meet(script.writer, script.owner);
  }

  private static void removeMemberBesideSignOut(Script script) {
    Run run = script.run;
    MemberActions.changeRole(run, script.owner, script.writer, Optional.empty());
    AccountActions.signOut(run, script.writer);
    AccountActions.signIn(
        run, script.writer, AccountActions.inviteWriter(run, script.admin, "user"));
    script.meet(script.writer, script.admin);
    script.write(script.writer);
    script.meet(script.writer, script.admin);
    script.meet(script.owner, script.admin);
  }

  private static void replaceReceivedJoin(Script script) {
    Run run = script.run;
    run.log("phone joins with an invite from " + script.owner);
    Peer phone = run.join("phone", Role.WRITE, "*");
    // The second invite follows the first invite in the member log, so the first join wins.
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
}
