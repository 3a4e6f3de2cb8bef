package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Recognizes the known faults of joins from the entries of the member log on the disks. */
final class JoinCauses {
  private final Run run;

  JoinCauses(Run run) {
    this.run = run;
  }

  /** Returns a cause if a known fault explains why a device and a member have not synced. */
  Optional<Cause> ofRefusal(Peer peer, Peer member) {
    boolean hasWrittenJoin =
        run.signIns.joins().values().stream().anyMatch(signIn -> signIn.peer().equals(peer));
    List<SignIn> refusedByPeer = refusedJoins(peer, member);
    List<SignIn> refusedByMember = refusedJoins(member, peer);
    return ofLockout(peer, member)
        .or(() -> Cause.EXPIRED_HISTORY.when(!hasWrittenJoin && !refusedByPeer.isEmpty()))
        .or(
            () ->
                Cause.UNSEEN_TIMELY_JOIN.when(
                    refusedByMember.stream().anyMatch(one -> !run.expiries.mayBeLate(one))));
  }

  /** Returns a cause if a member refuses a device because of a late join on the device's disk. */
  Optional<Cause> ofLockout(Peer peer, Peer member) {
    List<SignIn> late =
        refusedJoins(member, peer).stream().filter(run.expiries::mayBeLate).toList();
    List<SignIn> own = run.signIns.ofDevice(peer.name());
    return Cause.LATE_SIGN_IN
        .when(late.stream().anyMatch(signIn -> own.indexOf(signIn) > 0))
        .or(
            () ->
                Cause.INHERITED_LATE_JOIN.when(
                    late.stream().anyMatch(signIn -> isInherited(signIn, peer))));
  }

  /** Returns true if a disk has a join that follows the late join of another device. */
  private boolean isInherited(SignIn late, Peer holder) {
    Set<Cid> stored = run.ledger.blocksOn(holder.device);
    Map<Cid, SignIn> joins = run.signIns.joins();
    return joins.keySet().stream()
        .filter(join -> stored.contains(join) && !joins.get(join).peer().equals(late.peer()))
        .anyMatch(join -> run.signIns.isAmong(late, run.signIns.ancestorsOf(join)));
  }

  /** Returns a cause if the first receiver of a late join has lacked the invite until then. */
  Optional<Cause> ofAdmission(Cid join, SignIn signIn) {
    String receiver = run.recorder.devicesOf(join).stream().skip(1).findFirst().orElseThrow();
    return Cause.UNSEEN_EXPIRED_INVITE.when(
        run.recorder.haveArrivedTogether(receiver, signIn.invite().orElseThrow(), join));
  }

  /** Returns the joins of a sender that a receiver lacks, although it has their expired invites. */
  private List<SignIn> refusedJoins(Peer receiver, Peer sender) {
    Set<Cid> sent = run.ledger.blocksOn(sender.device);
    Set<Cid> stored = run.ledger.blocksOn(receiver.device);
    return run.signIns.joins().entrySet().stream()
        .filter(join -> sent.contains(join.getKey()) && !stored.contains(join.getKey()))
        .map(Map.Entry::getValue)
        .filter(run.expiries::mayHaveExpired)
        .filter(signIn -> stored.contains(signIn.invite().orElseThrow()))
        .toList();
  }
}
