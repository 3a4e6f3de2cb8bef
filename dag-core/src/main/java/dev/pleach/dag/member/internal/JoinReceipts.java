package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks the joins of one member log that lack a receipt (docs/spec/members.md#admission). A
 * receipt is an entry of another device that descends from the join, and is no join itself. The
 * removal of that device revokes its receipts. Each call reads only the entries that were added
 * since the last call, unless they contain a removal. Not thread-safe.
 */
public final class JoinReceipts {
  /**
   * A join without a receipt.
   *
   * @param account the account of the invite
   * @param expiresMillis the expiry of the invite, in milliseconds since 1970, or the largest value
   * @param isRecordedAsExpired true if an admin has recorded the expiry without knowing the join
   * @param isUsedElsewhere true if another device has used the invite too
   * @param hadReceipt true if a device that was removed since has written a receipt
   * @param isReceiptRevoked true if a member who lacks the join has removed the author of a receipt
   */
  public record OpenJoin(
      Cid entry,
      Cid account,
      long expiresMillis,
      boolean isRecordedAsExpired,
      boolean isUsedElsewhere,
      boolean hadReceipt,
      boolean isReceiptRevoked) {
    /** Returns true if a member who has not admitted the join would refuse the join now. */
    public boolean isLate(long nowMillis) {
      return expiresMillis < nowMillis || isRecordedAsExpired || isUsedElsewhere;
    }
  }

  private final MemberLog log;
  private final Set<EntryNode> open = new LinkedHashSet<>();

  /** The open joins that an entry is, or descends from. Entries without such joins are omitted. */
  private final Map<EntryNode, Set<EntryNode>> openAncestors = new HashMap<>();

  /** The removed devices that have written a receipt for an open join. */
  private final Map<EntryNode, Set<PublicKey>> removedWitnesses = new HashMap<>();

  private int readCount;

  /** Creates the tracker of a log. */
  public JoinReceipts(MemberLog log) {
    this.log = log;
  }

  /** Returns the joins of a device that lack a receipt, ancestors first. */
  public List<OpenJoin> openJoinsOf(PublicKey device) {
    readNewEntries();
    MemberState state = log.now();
    return open.stream()
        .filter(join -> DeviceRecord.deviceOf(join).equals(device))
        .map(join -> describe(join, state))
        .toList();
  }

  private OpenJoin describe(EntryNode join, MemberState state) {
    DeviceRecord invite = inviteOf(join, state);
    return new OpenJoin(
        join.cid(),
        new Accounts(state).idOf(invite.member()),
        invite.expiresMillis().orElse(Long.MAX_VALUE),
        state.hasExpired(invite),
        !invite.usedBy().stream().allMatch(DeviceRecord.deviceOf(join)::equals),
        removedWitnesses.containsKey(join),
        removedWitnesses.getOrDefault(join, Set.of()).stream()
            .flatMap(witness -> removalsOf(witness, state))
            .map(removal -> Objects.requireNonNull(state.authors().get(removal.author())))
            .anyMatch(
                admin ->
                    !admin.equals(DeviceRecord.deviceOf(join)) && state.role(admin).isPresent()));
  }

  private static Stream<EntryNode> removalsOf(PublicKey device, MemberState state) {
    DeviceRecord row = Objects.requireNonNull(state.devices().get(device));
    MemberRecord member = Objects.requireNonNull(state.memberRecords().get(row.member()));
    return Stream.concat(
            row.changes().stream().map(DeviceRecord.Change::node),
            member.assignments().stream().map(RoleAssignment::node))
        .filter(JoinReceipts::isRemoval);
  }

  private static boolean isRemoval(EntryNode node) {
    return node.entry() instanceof Entry.RemoveDevice
        || (node.entry() instanceof Entry.AssignRole assignment && assignment.role().isEmpty());
  }

  /**
   * Returns true if a device signs out or its member leaves. Such an entry revokes no receipt,
   * because the entry descends from the receipts of its author.
   */
  private static boolean isOwnRemoval(EntryNode node) {
    return isRemoval(node) && node.authorization().orElseThrow().isSelfRevocation(node.entry());
  }

  /**
   * Returns true if a member's device should write a receipt. A device cannot vouch for a join that
   * its own join descends from.
   */
  public boolean isReceiptDue(PublicKey device) {
    readNewEntries();
    DeviceRecord row = open.isEmpty() ? null : log.now().devices().get(device);
    if (row == null) {
      return false;
    }
    Set<EntryNode> earlier = openAncestors.getOrDefault(row.effectiveChange().node(), Set.of());
    return open.stream()
        .anyMatch(join -> !earlier.contains(join) && !DeviceRecord.deviceOf(join).equals(device));
  }

  private void readNewEntries() {
    if (log.entriesFrom(readCount).stream()
        .anyMatch(node -> isRemoval(node) && !isOwnRemoval(node))) {
      open.clear();
      removedWitnesses.clear();
      openAncestors.clear();
      readCount = 0;
    }
    List<EntryNode> added = log.entriesFrom(readCount);
    readCount += added.size();
    if (!added.isEmpty()) {
      MemberState state = log.now();
      added.forEach(node -> read(node, state));
    }
  }

  private void read(EntryNode node, MemberState state) {
    boolean isJoin = node.entry() instanceof Entry.Join;
    if (open.isEmpty() && !isJoin) {
      openAncestors.clear();
      return;
    }
    Set<EntryNode> ancestors = new HashSet<>();
    node.links().forEach(link -> ancestors.addAll(openAncestors.getOrDefault(link, Set.of())));
    ancestors.retainAll(open);
    if (!isJoin) {
      ancestors.removeIf(join -> recordReceipt(join, node, state));
    } else if (inviteOf(node, state).needsAdmission()) {
      open.add(node);
      ancestors.add(node);
    }
    if (!ancestors.isEmpty()) {
      openAncestors.put(node, Set.copyOf(ancestors));
    }
  }

  /** Returns true if a descendant of an open join is a receipt that counts. */
  private boolean recordReceipt(EntryNode join, EntryNode descendant, MemberState state) {
    PublicKey author = Objects.requireNonNull(state.authors().get(descendant.author()));
    if (author.equals(DeviceRecord.deviceOf(join))) {
      return false;
    }
    if (state.role(author).isEmpty() && !isOwnRemoval(descendant)) {
      removedWitnesses.computeIfAbsent(join, _ -> new HashSet<>()).add(author);
      return false;
    }
    removedWitnesses.remove(join);
    return open.remove(join);
  }

  private static DeviceRecord inviteOf(EntryNode join, MemberState state) {
    return Objects.requireNonNull(state.invites().get(((Entry.Join) join.entry()).invite()));
  }
}
