package dev.pleach.dag.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.InternalApi;
import dev.pleach.dag.PublicKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Tracks the joins of one member log that lack a receipt (docs/spec/members.md#admission). A
 * receipt is an entry of another device that descends from the join, and is no join itself. Each
 * call reads only the entries that were added since the last call. Not thread-safe.
 *
 * @hidden
 */
@InternalApi
public final class JoinReceipts {
  /**
   * A join without a receipt.
   *
   * @param account the account of the invite
   * @param expiresMillis the expiry of the invite, in milliseconds since 1970, or the largest value
   * @param isRecordedAsExpired true if an admin has recorded the expiry without knowing the join
   * @param isUsedElsewhere true if another device has used the invite too
   */
  public record OpenJoin(
      Cid entry,
      Cid account,
      long expiresMillis,
      boolean isRecordedAsExpired,
      boolean isUsedElsewhere) {
    /** Returns true if a member who has not admitted the join would refuse the join now. */
    public boolean isLate(long nowMillis) {
      return expiresMillis < nowMillis || isRecordedAsExpired || isUsedElsewhere;
    }
  }

  private final MemberLog log;
  private final Set<EntryNode> open = new LinkedHashSet<>();

  /** The open joins that an entry is, or descends from. Entries without such joins are omitted. */
  private final Map<EntryNode, Set<EntryNode>> openAncestors = new HashMap<>();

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

  private static OpenJoin describe(EntryNode join, MemberState state) {
    DeviceRecord invite = inviteOf(join, state);
    return new OpenJoin(
        join.cid(),
        new Accounts(state).idOf(invite.member()),
        invite.expiresMillis().orElse(Long.MAX_VALUE),
        state.hasExpired(invite),
        !invite.usedBy().stream().allMatch(DeviceRecord.deviceOf(join)::equals));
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
    List<EntryNode> added = log.entriesFrom(readCount);
    readCount += added.size();
    added.forEach(this::read);
  }

  private void read(EntryNode node) {
    boolean isJoin = node.entry() instanceof Entry.Join;
    if (open.isEmpty() && !isJoin) {
      openAncestors.clear();
      return;
    }
    MemberState state = log.at(List.of(node.cid()));
    Set<EntryNode> ancestors = new HashSet<>();
    node.links().forEach(link -> ancestors.addAll(openAncestors.getOrDefault(link, Set.of())));
    ancestors.retainAll(open);
    if (!isJoin) {
      PublicKey author = Objects.requireNonNull(state.authors().get(node.author()));
      ancestors.removeIf(join -> !DeviceRecord.deviceOf(join).equals(author) && open.remove(join));
    } else if (inviteOf(node, state).needsAdmission()) {
      open.add(node);
      ancestors.add(node);
    }
    if (!ancestors.isEmpty()) {
      openAncestors.put(node, Set.copyOf(ancestors));
    }
  }

  private static DeviceRecord inviteOf(EntryNode join, MemberState state) {
    return Objects.requireNonNull(state.invites().get(((Entry.Join) join.entry()).invite()));
  }
}
