package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks that a valid invite admits its device, and that an expired invite admits nobody. */
final class JoinChecks {
  private final Run run;

  /** The devices that have synced with a member while their invite was valid. */
  private final Set<Peer> admitted = new HashSet<>();

  JoinChecks(Run run) {
    this.run = run;
  }

  /** Returns true if a device has joined in time, and no step may have ended its membership. */
  boolean isEstablishedMember(Peer peer) {
    return (run.peers.indexOf(peer) < 3 || admitted.contains(peer)) && isUnaffected(peer);
  }

  /** Returns true if no decision, second sign-in or loss of data concerns a device. */
  private boolean isUnaffected(Peer peer) {
    List<SignIn> signIns = run.signIns.ofDevice(peer.name());
    return signIns.size() == 1
        && signIns.get(0).kind() != SignIn.Kind.RECOVERY
        && !run.rights.mayBeRemoved(signIns.get(0))
        && !run.rights.wasDemoted(peer.name())
        && !run.model.discards.containsKey(peer.name());
  }

  /** Checks two devices that were connected until the network had settled. */
  void checkMeeting(Peer one, Peer other) {
    if (!run.has(Feature.FRAME_LOSS) && !run.has(Feature.REPLICATORS)) {
      checkAdmitted(one, other);
      checkAdmitted(other, one);
    }
  }

  /**
   * Checks a device that has synced with a member. The member must accept the device if the member
   * has the invite and the invite is valid, or if another member has accepted the device in time.
   */
  void checkAdmitted(Peer peer, Peer member) {
    if (!run.checksJoins()
        || !isUnaffected(peer)
        || !isEstablishedMember(member)
        || hasFault(peer)
        || hasFault(member)) {
      return;
    }
    SignIn signIn = run.signIns.current(peer);
    boolean isInTime =
        !run.expiries.mayHaveExpired(signIn)
            && signIn.invite().filter(run.ledger.blocksOn(member.device)::contains).isPresent();
    if (isInTime || isEstablishedMember(peer)) {
      checkJoined(peer, member);
    }
  }

  /** Checks that a member has accepted a device, and has given the device its documents. */
  void checkJoined(Peer peer, Peer member) {
    if (checkActive(peer, member)) {
      admitted.add(peer);
      run.expiries.observe();
      checkDocuments(peer, member);
    }
  }

  private static boolean hasFault(Peer peer) {
    return !peer.device.isRunning() || peer.isDiskFull || peer.hasInDoubtCommit;
  }

  /** Checks that a member lists a device, and returns true if the member does. */
  boolean checkActive(Peer peer, Peer member) {
    boolean isActive = AccountActions.isActive(member, peer);
    if (!isActive) {
      run.fail(
          Invariant.VALID_INVITE_ADMITS,
          Optional.empty(),
          member + " has not accepted " + peer + ": " + peer.database().members().joinFailure());
    }
    return isActive;
  }

  /** Checks that a device has received the first documents of the database from a member. */
  private void checkDocuments(Peer peer, Peer member) {
    for (String name : DocumentLocation.COLLECTIONS) {
      if (!peer.mayLack(name)
          && !member.mayLack(name)
          && run.ledger.initial.stream().allMatch(run.copies::mustExist)
          && run.claims.hasInitialEdits(member.device, name)
          && !run.claims.hasInitialEdits(peer.device, name)) {
        run.fail(
            Invariant.VALID_INVITE_ADMITS,
            Optional.empty(),
            peer + " has joined, but has not received " + name + " from " + member);
      }
    }
  }

  /** Checks that no member lists a device whose invite had expired before its use. */
  void checkExpiredInvites() {
    run.signIns
        .joins()
        .forEach(
            (join, signIn) -> {
              if (run.expiries.wasExpiredAtUse(signIn) && run.signIns.isLastCall(signIn)) {
                run.peers.stream()
                    .filter(this::isEstablishedMember)
                    .forEach(member -> checkNotAdmitted(join, signIn, member));
              }
            });
  }

  private void checkNotAdmitted(Cid join, SignIn signIn, Peer member) {
    if (run.ledger.blocksOn(member.device).contains(join)
        && AccountActions.isActive(member, signIn.peer())) {
      run.fail(
          Invariant.EXPIRED_INVITE_ADMITS_NOBODY,
          Optional.empty(),
          member + " has accepted " + signIn + ", whose invite had expired before its use");
    }
  }

  /** Returns true if, after the final sync, only the expiry explains why a device is no member. */
  boolean isRefusedAsLate(SignIn signIn) {
    return run.expiries.mayBeLate(signIn)
        && run.signIns.isLastCall(signIn)
        && !run.rights.mayBeRemoved(signIn)
        && AccountActions.knows(run, run.owner(), signIn.member())
        && !run.signIns.isAmong(signIn, run.ledger.blocksOn(run.owner().device));
  }

  void checkRefusalIsReported(SignIn late) {
    if (late.peer().database().members().joinFailure().isEmpty()) {
      run.fail(
          Invariant.REFUSAL_REPORTED,
          Optional.empty(),
          "the members refuse " + late + ", but joinFailure is empty");
    }
  }
}
