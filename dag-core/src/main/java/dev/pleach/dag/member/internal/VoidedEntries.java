package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the entries of one member log that a concurrent decision has voided. An entry is omitted
 * once its goal is reached anyway, or an admin who knows the entry has decided again. Not
 * thread-safe.
 */
public final class VoidedEntries {
  /** The purpose of a voided entry. */
  public enum Kind {
    INVITE,
    JOIN,
    ROLE_CHANGE,
    MEMBER_REMOVAL,
    DEVICE_REMOVAL,
    INVITE_CANCELLATION,
    RULES,
    /** The join of a device that has added another device and has signed out. */
    ENDED_JOIN
  }

  /**
   * A voided entry.
   *
   * @param member the affected member, or the author's member for a change of rules
   * @param device the device that has joined or was removed
   * @param rules for a change of rules, the voided extension, followed by the effective extensions
   *     whose authors knew the voided extension
   */
  public record Finding(Kind kind, Cid member, Optional<PublicKey> device, List<Extension> rules) {}

  private final Set<EntryNode> heads = new HashSet<>();
  private final Set<EntryNode> candidates = new TreeSet<>();
  private int readCount;

  /**
   * Returns the findings in log order. Each call must pass the same log, because a call examines
   * only the earlier findings, the new entries, and the entries that are concurrent with the new
   * entries.
   */
  public List<Finding> find(MemberLog log) {
    List<EntryNode> added = log.entriesFrom(readCount);
    readCount += added.size();
    TreeSet<EntryNode> pending = new TreeSet<>(added);
    pending.addAll(heads);
    while (pending.size() > 1) {
      EntryNode next = Objects.requireNonNull(pending.pollLast());
      candidates.add(next);
      pending.addAll(next.links());
    }
    for (EntryNode node : added) {
      node.links().forEach(heads::remove);
      heads.add(node);
    }
    MemberState state = log.now();
    List<Finding> found = new ArrayList<>();
    for (EntryNode node : List.copyOf(candidates)) {
      examine(node, state).ifPresentOrElse(found::add, () -> candidates.remove(node));
    }
    return found;
  }

  private static Optional<Finding> examine(EntryNode node, MemberState state) {
    return switch (node.entry()) {
      case Entry.Invite _ ->
          findingIf(member(state, node.cid()).assignments().isEmpty(), Kind.INVITE, node.cid());
      case Entry.AssignRole change -> {
        MemberRecord member = member(state, change.member());
        yield findingIf(
            !(member.role().equals(change.role()) && member.scopes().equals(change.scopes()))
                && !member.assignments().isEmpty()
                && !node.isAmongAncestorsOf(
                    member.assignments().stream().map(RoleAssignment::node)),
            change.role().isEmpty() ? Kind.MEMBER_REMOVAL : Kind.ROLE_CHANGE,
            change.member());
      }
      case Entry.RemoveDevice removal -> {
        DeviceRecord device = Objects.requireNonNull(state.devices().get(removal.device()));
        yield findingIf(
            state.role(device.key()).isPresent()
                && !node.isAmongAncestorsOf(
                    device.changes().stream().map(DeviceRecord.Change::node)),
            Kind.DEVICE_REMOVAL,
            device);
      }
      case Entry.Join join -> {
        DeviceRecord device =
            Objects.requireNonNull(state.devices().get(join.certificate().device()));
        DeviceRecord invite = Objects.requireNonNull(state.invites().get(join.invite()));
        if (hasRevokedInviter(node, invite, state)) {
          yield findingIf(state.role(node.author()).isPresent(), Kind.ENDED_JOIN, device);
        }
        // A removal that follows the join replaces the join among the changes.
        yield findingIf(
            !device.isActive()
                && member(state, device.member()).role().isPresent()
                && device.changes().stream().anyMatch(change -> change.node().equals(node)),
            Kind.JOIN,
            device);
      }
      case Entry.RevokeInvite revocation -> examineRevocation(node, revocation, state);
      case Entry.Genesis _,
          Entry.Recover _,
          Entry.AddRecoveryKey _,
          Entry.InviteDevice _,
          Entry.Author _,
          Entry.Key _,
          Entry.Scope _,
          Entry.Label _,
          Entry.Share _ ->
          Optional.empty();
    };
  }

  /** Returns true if a removal would apply to a join, had the inviting device not signed out. */
  private static boolean hasRevokedInviter(EntryNode join, DeviceRecord invite, MemberState state) {
    AuthorId inviter = invite.effectiveChange().invite().orElseThrow().author();
    MemberRecord account = member(state, new Accounts(state).idOf(invite.member()));
    return state.rejoins().revokedAuthors().containsKey(inviter)
        && new Accounts(state).joinOf(DeviceRecord.deviceOf(join)).equals(Optional.of(join.cid()))
        && !join.isAmongAncestorsOf(account.assignments().stream().map(RoleAssignment::node));
  }

  private static Optional<Finding> examineRevocation(
      EntryNode node, Entry.RevokeInvite revocation, MemberState state) {
    DeviceRecord invite = Objects.requireNonNull(state.invites().get(revocation.invite()));
    Optional<Extension> extension = Extension.decode(node.cid(), revocation.cutoff());
    if (extension.isEmpty()) {
      return findingIf(
          state.isOpen(invite) && member(state, invite.member()).role().isPresent(),
          Kind.INVITE_CANCELLATION,
          invite.member());
    }
    if (extension.get().type() != Extension.Type.RULES
        || state.adminRecords().extensions().containsKey(node)) {
      return Optional.empty();
    }
    List<Extension> rules = new ArrayList<>(List.of(extension.get()));
    state
        .adminRecords()
        .extensions()
        .tailMap(node)
        .forEach(
            (later, effective) -> {
              if (effective.type() == Extension.Type.RULES
                  && node.isAmongAncestorsOf(Stream.of(later))) {
                rules.add(effective);
              }
            });
    return Optional.of(new Finding(Kind.RULES, invite.member(), Optional.empty(), rules));
  }

  private static MemberRecord member(MemberState state, Cid id) {
    return Objects.requireNonNull(state.memberRecords().get(id));
  }

  private static Optional<Finding> findingIf(boolean isVoided, Kind kind, Cid member) {
    return isVoided
        ? Optional.of(new Finding(kind, member, Optional.empty(), List.of()))
        : Optional.empty();
  }

  private static Optional<Finding> findingIf(boolean isVoided, Kind kind, DeviceRecord device) {
    return isVoided
        ? Optional.of(new Finding(kind, device.member(), Optional.of(device.key()), List.of()))
        : Optional.empty();
  }
}
