package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the recovery that a device has written with the entries that the device has received
 * since (docs/spec/accounts.md#recovery-from-an-outdated-log). Immutable.
 */
public final class WrittenRecovery {
  private final PublicKey device;
  private final Cid entry;

  private WrittenRecovery(PublicKey device, Cid entry) {
    this.device = device;
    this.entry = entry;
  }

  /** Returns the recovery of a device with the highest generation, or empty if there is none. */
  public static Optional<WrittenRecovery> findLatest(MemberLog log, PublicKey device) {
    return log.entriesFrom(0).stream()
        .filter(node -> isRecoveryOf(node, device))
        .max(Comparator.comparingLong(RecoveryPrecedence::rankOf))
        .map(node -> new WrittenRecovery(device, node.cid()));
  }

  /**
   * Returns true if a device has a recovery that descends from none of its joins. The members store
   * such a recovery even if they refuse the joins.
   */
  public static boolean existsWithoutJoin(MemberLog log, PublicKey device) {
    Set<EntryNode> afterJoins =
        log.withDescendants(
            log.entriesFrom(0).stream()
                .filter(node -> node.entry() instanceof Entry.Join)
                .filter(join -> DeviceRecord.deviceOf(join).equals(device))
                .collect(Collectors.toSet()));
    return log.entriesFrom(0).stream()
        .anyMatch(node -> isRecoveryOf(node, device) && !afterJoins.contains(node));
  }

  private static boolean isRecoveryOf(EntryNode node, PublicKey device) {
    return node.entry() instanceof Entry.Recover recovery
        && recovery.certificate().device().equals(device);
  }

  /**
   * Returns true if a device that has received this recovery has recovered too, or has removed or
   * demoted the recovered device. Also returns true if the log no longer contains this recovery.
   */
  public boolean isSuperseded(MemberLog log) {
    if (!log.contains(entry)) {
      return true;
    }
    Cid member = ((Entry.Recover) log.requireNode(entry).entry()).member().orElse(entry);
    return descendants(log).stream()
        .anyMatch(
            node ->
                node.entry() instanceof Entry.Recover
                    ? !isRecoveryOf(node, device)
                    : RecoveryPrecedence.removes(node.entry(), device, member));
  }

  /**
   * Returns true if a late entry is a recovery, or introduces a key that the keyring lacks. The log
   * must contain this recovery.
   */
  public boolean isOutdated(MemberLog log, Keyring keys) {
    return lateEntries(log)
        .anyMatch(
            late ->
                late instanceof Entry.Recover
                    || (late instanceof Entry.Key key
                        && keys.key(key.wrappedKey().id()).isEmpty()));
  }

  /**
   * Returns the entries that are concurrent with this recovery, and that no repetition of this
   * recovery follows.
   */
  private Stream<Entry> lateEntries(MemberLog log) {
    Set<EntryNode> known = log.withAncestors(List.of(findLatest(log, device).orElseThrow().entry));
    known.addAll(descendants(log));
    return log.entriesFrom(0).stream().filter(node -> !known.contains(node)).map(EntryNode::entry);
  }

  private Set<EntryNode> descendants(MemberLog log) {
    return log.withDescendants(Set.of(log.requireNode(entry)));
  }
}
