package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.docdb.RevocationResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A call of {@code removeDevice} for a device of a thief, which has returned.
 *
 * @param caller the sign-in of the calling device
 * @param device the removed device
 * @param log the member log of the calling device after the call
 * @param knownMembers the thief's other devices that the caller's member list showed as active
 * @param keptEntries the blocks that the call need not void: those that the caller had before the
 *     call, and, if a limit may have applied, those that the sync has brought
 * @param isFinal true if the call had to be final, or has reported that it is final
 */
record TheftRemoval(
    SignIn caller,
    Peer device,
    Decision decision,
    Set<Cid> log,
    Set<Peer> knownMembers,
    Set<Cid> keptEntries,
    boolean isFinal) {
  /**
   * Makes the call, and compares its result with the limits that the scenario has caused.
   *
   * @param syncTimeout the longest time for which the call syncs with the connected devices first
   */
  static TheftRemoval perform(
      Run run, Theft theft, Peer caller, Peer device, Duration syncTimeout) {
    SignIn signIn = run.signIns.current(caller);
    Set<Peer> known =
        theft.thiefDevices().stream()
            .filter(one -> !one.equals(device) && AccountActions.isActive(caller, one))
            .collect(Collectors.toCollection(HashSet::new));
    Set<Cid> atCall = run.ledger.blocksOn(caller.device);
    run.log(caller + " removes the stolen device " + device);
    ExpectedFinality atStart = ExpectedFinality.of(run, theft, signIn, device);
    int earlier = run.recorder.size();
    List<RevocationResult> results = new ArrayList<>();
    Runnable call =
        () ->
            results.add(
                caller.database().members().removeDevice(device.device.peerId(), syncTimeout));
    Decision decision =
        syncTimeout.isZero()
            ? run.rights.removeDevice(caller, device, call)
            : run.rights.removeDeviceAfterSync(caller, device, call);
    RevocationResult result = results.get(0);
    run.logResult(result.isFinal() ? "final" : "not final");
    Set<Cid> log = run.recorder.memberEntriesAmong(run.ledger.blocksOn(caller.device));
    // A decision that arrives during the sync may void the call, or may be a final removal.
    boolean hasNews =
        run.rights
            .about(atStart == ExpectedFinality.FINAL ? signIn : run.signIns.current(device))
            .map(Decision::entry)
            .filter(entry -> run.recorder.positionOf(entry) < earlier)
            .anyMatch(entry -> log.contains(entry) && !decision.received().contains(entry));
    // The removal does not limit the writes to a collection that the caller lacks. A device that
    // has joined during the scenario may have met only subscribers.
    boolean mayLackCollection =
        !decision.incomplete().isEmpty()
            || !decision.unsynced().isEmpty()
            || (run.has(Feature.SUBSCRIPTIONS) && caller.name().startsWith("spare"));
    ExpectedFinality expected =
        hasNews || (mayLackCollection && atStart == ExpectedFinality.FINAL)
            ? ExpectedFinality.UNKNOWN
            : atStart;
    // Without a sync, the removal of an own device becomes final with the next amendment.
    boolean awaitsSync =
        !result.wasSynced()
            && signIn.member().equals(run.signIns.current(device).member())
            && result.warnings().stream().anyMatch(one -> one.endsWith("so sync now"))
            && caller.database().members().unprotectedCollections().isEmpty();
    boolean isReportedFinal = result.isFinal() || awaitsSync;
    boolean isFinal = expected == ExpectedFinality.FINAL || isReportedFinal;
    Set<Cid> kept = atStart == ExpectedFinality.FINAL ? decision.received() : log;
    theft.thiefDevices().stream()
        .filter(one -> !one.equals(device))
        .filter(one -> run.signIns.isAmong(run.signIns.current(one), kept))
        .filter(one -> !run.signIns.isAmong(run.signIns.current(one), atCall))
        .forEach(known::add);
    TheftRemoval removal = new TheftRemoval(signIn, device, decision, log, known, kept, isFinal);
    removal.checkResult(run, expected, result, isReportedFinal);
    return removal;
  }

  private void checkResult(
      Run run, ExpectedFinality expected, RevocationResult result, boolean isReportedFinal) {
    run.check(
        expected != (isReportedFinal ? ExpectedFinality.LIMITED : ExpectedFinality.FINAL)
            && (result.isFinal() || !result.warnings().isEmpty()),
        Invariant.FINALITY_REPORTED,
        () -> "the removal of " + device + " by " + caller + " is " + expected + ": " + result);
    if (isFinal) {
      run.milestones.add(Milestone.FINAL_REMOVAL);
      if (run.rights.removalsOf(device).stream().anyMatch(decision.received()::contains)) {
        run.milestones.add(Milestone.REPEATED_REMOVAL);
      }
    } else if (expected == ExpectedFinality.LIMITED) {
      run.milestones.add(Milestone.LIMITED_REMOVAL);
    }
  }

  boolean hasReached(Run run, Peer peer) {
    return run.ledger.blocksOn(peer.device).containsAll(log);
  }

  /**
   * Returns true for the sign-ins that the call ends: those of the removed device, and those that
   * use an invite of an ended sign-in. A device that the caller knew as a member stays a member.
   */
  boolean ends(Run run, Theft theft, SignIn signIn) {
    boolean isReceived = run.signIns.isAmong(signIn, keptEntries);
    if (signIn.peer().equals(device) && isReceived) {
      return true;
    }
    return theft.hasTaken(signIn.peer())
        && !(isReceived && knownMembers.contains(signIn.peer()))
        && signIn.inviter().filter(inviter -> ends(run, theft, inviter)).isPresent();
  }

  /** Returns true if the call ends all sign-ins of a device. */
  boolean ends(Run run, Theft theft, Peer peer) {
    return run.signIns.ofDevice(peer.name()).stream().allMatch(one -> ends(run, theft, one));
  }

  /**
   * Returns true if a decision that the caller could not know may void the call. The decisions of
   * the sign-ins that the call ends do not count, because the call must void these decisions.
   */
  boolean mayBeVoid(Run run, Theft theft) {
    return run.rights.mayLoseInvite(caller, one -> !isByEndedSignIn(run, theft, one))
        || run.rights.mayHaveCancelledInvite(caller)
        || run.rights.mayLosePromotion(caller)
        || run.rights
            .about(caller)
            .filter(one -> !decision.received().contains(one.entry()))
            .filter(one -> !one.received().containsAll(log))
            .anyMatch(one -> !isByEndedSignIn(run, theft, one));
  }

  boolean isByEndedSignIn(Run run, Theft theft, Decision other) {
    return ends(run, theft, run.signIns.of(other.entry()));
  }
}
