package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Member;
import dev.pleach.test.model.SignIns.Invitation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks that each device belongs to the member for whom a user has signed the device in. */
final class AccountChecks {
  private final Run run;

  AccountChecks(Run run) {
    this.run = run;
  }

  void checkSelf(Peer peer) {
    Optional<Member> self = peer.database().members().self();
    Set<Cid> blocks = run.ledger.blocksOn(peer.device);
    SignIn signIn = run.signIns.current(peer);
    if (!run.signIns.isAmong(signIn, blocks) || run.rights.mayLoseInvite(signIn)) {
      return; // A device with a void invite has no member, or its earlier member.
    }
    Optional<String> id = self.map(Member::id);
    boolean isPerson = id.equals(Optional.of(run.signIns.idOf(signIn.member())));
    if (run.rights.hasSignedOut(peer)
        ? self.isPresent()
        : !isPerson && !(self.isEmpty() && run.rights.mayBeOut(peer))) {
      run.fail(Invariant.IDENTITY, Optional.empty(), "self() of " + signIn + " is " + self);
    }
  }

  /** Checks that no device has joined with an invite that it had presented before its removal. */
  void checkJoins() {
    run.signIns
        .joins()
        .forEach(
            (entry, signIn) ->
                run.check(
                    run.rights.removalsOf(signIn.peer()).stream()
                        .noneMatch(
                            removal ->
                                run.recorder.positionOf(removal) >= signIn.position()
                                    && !run.rights.wasCalledBefore(removal, signIn)
                                    && run.signIns.ancestorsOf(entry).contains(removal)),
                    Invariant.IDENTITY,
                    () -> signIn + " has joined after its removal, without a new call"));
  }

  /** Checks that signing out, leaving and stepping down have left no write on a device. */
  void checkResignations() {
    boolean mayHostRefuse = run.has(Feature.HOSTING);
    for (Peer peer : run.honestPeers()) {
      if (!mayHostRefuse && run.rights.hasOnlyResigned(peer)) {
        List<Edit> unsent = SyncStateChecks.unsentEdits(run, peer);
        run.check(
            unsent.isEmpty(),
            Invariant.DELIVERED,
            () -> peer + " has given up its rights without delivering " + unsent);
      }
    }
  }

  /** Checks the owner's member list after all devices have synced. */
  void checkMemberList() {
    Set<Cid> known = run.ledger.blocksOn(run.owner().device);
    for (Peer peer : run.peers) {
      boolean isActive = AccountActions.isActive(run.owner(), peer);
      SignIn signIn = run.signIns.current(peer);
      if (isActive
          ? run.rights.isOut(signIn, known) || run.rights.hasSignedOut(peer)
          : !mayBeMissing(signIn, known)) {
        run.fail(
            Invariant.IDENTITY,
            Optional.empty(),
            signIn + (isActive ? " is a member after its removal" : " is no member"));
      }
    }
  }

  /**
   * A device does not store the recovery link, a restore may discard an invite, and an invite may
   * have expired.
   */
  private boolean mayBeMissing(SignIn signIn, Set<Cid> known) {
    return run.rights.mayBeOut(signIn.peer())
        || (!run.signIns.isAmong(signIn, known)
            && (signIn.kind() == SignIn.Kind.RECOVERY
                || signIn
                    .inviter()
                    .map(SignIn::peer)
                    .filter(run.model.behindByYears::contains)
                    .isPresent()
                || !run.model.restored.isEmpty()));
  }

  /**
   * Replaces the founder's device, as after its loss, and checks that no document changes. The new
   * device reaches only the folder if there is one, or else only a host that has enough quota.
   */
  void checkRecovery(Peer witness) {
    Peer lost = run.owner();
    Map<String, List<Document>> expected = witness.readAll();
    run.log("a replacement joins with the recovery link, and removes the device " + lost);
    Invitation link = Invitation.ofRecovery(run.model.recoveryLink.orElseThrow());
    Peer replacement = run.join("replacement", link, Role.OWNER, "*");
    if (run.usesFolder()) {
      recoverFromFolder(replacement, lost, expected);
    } else if (run.has(Feature.PRIVATE_HOST) && !run.has(Feature.HOSTING)) {
      run.network.partition(replacement.device, run.host());
    } else {
      run.network.partition(lost.device);
    }
    run.network.settle();
    AccountActions.removeDevice(run, replacement, lost);
    run.network.heal();
    run.network.settle();
    if (run.ledger.edits().stream()
        .anyMatch(
            edit ->
                edit.author.equals(lost.name())
                    && edit.call.size() > 1
                    && run.copies.isDiscarded(edit))) {
      // The removal revokes the remaining parts of an incomplete transaction.
      run.rights.accept(replacement, Run.OWNER);
      run.network.settle();
      FinalChecks.awaitLostParts(run, List.of(replacement, witness));
    }
    List.of(replacement, witness).forEach(peer -> checkRecovered(peer, expected));
    run.check(
        AccountActions.isActive(witness, replacement) && !AccountActions.isActive(witness, lost),
        Invariant.IDENTITY,
        () -> "after the recovery, the members are " + witness.database().members().list());
  }

  private void recoverFromFolder(
      Peer replacement, Peer lost, Map<String, List<Document>> expected) {
    run.log(lost + " stops, and " + replacement + " reaches only the folder");
    run.network.disconnectAll();
    lost.device.pleach().sync(Duration.ofMinutes(1));
    lost.device.stop();
    replacement.device.pleach().syncThrough(SharingActions.FOLDER);
    run.network.settle();
    checkRecovered(replacement, expected);
  }

  private void checkRecovered(Peer peer, Map<String, List<Document>> expected) {
    Map<String, List<Document>> actual = peer.readAll();
    run.check(
        actual.equals(expected),
        Invariant.CONVERGENCE,
        () -> "after the recovery, " + peer + " shows " + actual + " instead of " + expected);
  }

  /** Lets the owner sign in each device that may not write, and accept all revoked writes. */
  void readmitAll() {
    for (Peer peer : run.peers) {
      if (!AccountActions.isActive(run.owner(), peer) || !Checks.mayWrite(peer)) {
        AccountActions.signOut(run, peer);
        run.network.settle();
        String member = "user" + run.signIns.members().size();
        run.log(peer + " signs in as " + member);
        AccountActions.signIn(run, peer, AccountActions.inviteWriter(run, run.owner(), member));
        run.network.settle();
        if (!AccountActions.isActive(run.owner(), peer) || !Checks.mayWrite(peer)) {
          run.fail(
              Invariant.IDENTITY,
              Optional.empty(),
              peer + " cannot join again: " + peer.database().members().joinFailure());
        }
      }
    }
    run.log(Run.OWNER + " accepts all writes");
    for (String member : run.signIns.members()) {
      if (AccountActions.knows(run, run.owner(), member)) {
        run.rights.accept(run.owner(), member);
      }
    }
    run.network.settle();
  }
}
