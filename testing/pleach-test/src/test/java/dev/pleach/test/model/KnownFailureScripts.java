package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Filter;
import dev.pleach.test.NetworkInspector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reproduces the known failures that have no seed in {@code known-failures.txt}. */
final class KnownFailureScripts {
  private KnownFailureScripts() {}

  static void perform(Cause cause, Script script) {
    switch (cause) {
      case COPIED_CHARACTER -> revertDeletionTwice(script);
      case SECOND_ANSWER -> answerRequestTwice(script);
      case VOIDED_SIGN_OUT -> removeMemberBesideSignOut(script);
      case REPLACED_LATE_JOIN -> useExpiredInviteThroughFolder(script);
      case EXECUTED_REQUEST -> requestRemovalOfOtherPhone(script);
      case UNSCANNED_HOST -> subscribeBesideFullHost(script);
      default -> throw new IllegalArgumentException(cause + " has no script");
    }
    new FinalChecks(script.run).check();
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

  private static void requestRemovalOfOtherPhone(Script script) {
    Run run = script.run;
    Theft theft = Theft.addVictim(run, new Theft.Victim(Role.WRITE, Theft.Phone.ADDED));
    theft.losePhone();
    TheftActions.remove(run, theft, script.owner, theft.lostPhone);
    AccountActions.removeDevice(run, theft.lostPhone, theft.otherPhone);
    script.meet(theft.lostPhone, script.admin);
  }

  private static void subscribeBesideFullHost(Script script) {
    Run run = script.run;
    Peer subscriber = script.writer;
    subscriber.database().subscriptions(DocumentLocation.JOBS).subscribe("a", Filter.eq("rank", 0));
    script.write(script.admin);
    script.meet(script.admin, subscriber);
    NetworkInspector.connect(run.network, subscriber.device, script.admin.device);
    NetworkInspector.connect(run.network, subscriber.device, run.host());
    HostScanActions.checkQuietConnection(run, subscriber, true);
    run.resetLinks();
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

  private static void useExpiredInviteThroughFolder(Script script) {
    Run run = script.run;
    SignIns.Invitation expired = JoinActions.invite(run, script.admin, Duration.ofHours(2));
    DeviceActions.pause(run, 3);
    Peer guest = JoinActions.join(run, expired);
    JoinActions.shareFolder(run, guest, script.admin);
    script.meet(guest, script.owner);
    run.observe(guest);
  }
}
