package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides which concurrent entries lose against a recovery, or against a removal by a recovered
 * device. These decisions precede the decisions by seniority.
 */
final class RecoveryPrecedence {
  private final Function<EntryNode, MemberState> stateAfter;

  RecoveryPrecedence(Function<EntryNode, MemberState> stateAfter) {
    this.stateAfter = stateAfter;
  }

  static long rankOf(EntryNode node) {
    return node.entry() instanceof Entry.Recover entry
        ? entry.generation()
        : node.authorization().map(Authorization::rank).orElse(0L);
  }

  /**
   * Returns true if the first entry invalidates the second entry, provided that the two are
   * concurrent.
   */
  boolean overrides(EntryNode winner, EntryNode other) {
    if (rankOf(other) >= rankOf(winner)) {
      return false;
    }
    MemberState state = stateAfter.apply(winner);
    if (winner.entry() instanceof Entry.Recover recovery) {
      PublicKey device = recovery.certificate().device();
      return removes(other.entry(), device, recovery.member().orElse(winner.cid()))
          || (other.entry() instanceof Entry.RevokeInvite revocation
              && hasUsed(state, revocation.invite(), device));
    }
    if (other.entry() instanceof Entry.Recover recovery) {
      return removes(
          winner.entry(), recovery.certificate().device(), recovery.member().orElse(other.cid()));
    }
    if (other.entry() instanceof Entry.Join join) {
      // The removed party knows the secrets of the invites that the party has created or used.
      DeviceRecord invite =
          Objects.requireNonNull(stateAfter.apply(other).invites().get(join.invite()));
      return isByRemovedOwner(invite.effectiveChange().invite().orElseThrow(), winner.entry())
          || (winner.entry() instanceof Entry.RemoveDevice removal
              && hasUsed(state, join.invite(), removal.device()));
    }
    return isByRemovedOwner(other, winner.entry());
  }

  private static boolean isByRemovedOwner(EntryNode node, Entry removal) {
    return node.authorization()
        .filter(by -> by.role() == Role.OWNER && removes(removal, by.device(), by.member()))
        .isPresent();
  }

  /** Returns true if an entry removes a device, or leaves a member without the role of an owner. */
  static boolean removes(Entry entry, PublicKey device, Cid member) {
    return entry instanceof Entry.AssignRole assignment
        ? assignment.member().equals(member) && !assignment.role().equals(Optional.of(Role.OWNER))
        : entry instanceof Entry.RemoveDevice removal && removal.device().equals(device);
  }

  private static boolean hasUsed(MemberState state, Cid invite, PublicKey device) {
    DeviceRecord row = state.invites().get(invite);
    return row != null && row.isUsedBy(device);
  }
}
