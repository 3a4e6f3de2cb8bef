package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A member log entry together with its position in the graph of the log. Nodes are ordered by
 * height and then by block CID, so ancestors come first and all replicas order concurrent entries
 * identically.
 *
 * @param links the entries that this entry directly descends from
 * @param authorization the authorization with which the entry was written, if the entry grants or
 *     revokes permissions
 * @param account the account to which an invite links its member
 * @param joinsAsWriter true for a join whose member may write in the state at the links
 */
record EntryNode(
    Cid cid,
    long height,
    AuthorId author,
    List<EntryNode> links,
    Entry entry,
    Optional<Authorization> authorization,
    Optional<Cid> account,
    boolean joinsAsWriter)
    implements Comparable<EntryNode> {
  private static final Comparator<EntryNode> ORDER =
      Comparator.comparingLong(EntryNode::height).thenComparing(EntryNode::cid);

  /** Returns true if this entry is one of some entries, or an ancestor of one of them. */
  boolean isAmongAncestorsOf(Stream<EntryNode> entries) {
    Deque<EntryNode> pending = new ArrayDeque<>(entries.toList());
    Set<EntryNode> visited = new HashSet<>();
    while (!pending.isEmpty()) {
      EntryNode next = pending.pop();
      if (next.equals(this)) {
        return true;
      }
      if (next.height() > height && visited.add(next)) {
        next.links().forEach(pending::push);
      }
    }
    return false;
  }

  @Override
  public int compareTo(EntryNode other) {
    return ORDER.compare(this, other);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof EntryNode that && cid.equals(that.cid);
  }

  @Override
  public int hashCode() {
    return cid.hashCode();
  }

  @Override
  public String toString() {
    return "EntryNode(" + height + ", " + cid + ")";
  }

  /** Returns true for the removal of a device with the marker {@link CutoffMarker#FINAL}. */
  boolean isFinalRemoval() {
    return entry instanceof Entry.RemoveDevice removal && removal.cutoff().has(CutoffMarker.FINAL);
  }

  /** Returns true for the addition of a recovery key without a signature of the one-time key. */
  boolean isUnsignedAddition() {
    return entry instanceof Entry.AddRecoveryKey addition && addition.proof().isEmpty();
  }

  /** Returns true for a join that ends or replaces the earlier sign-ins of its device. */
  boolean endsEarlierSignIns() {
    return entry instanceof Entry.Join join && (join.isRepeated() || !join.replaced().isEmpty());
  }

  /**
   * Returns true if this entry is a repeated join that the removal of its device does not end. Only
   * an admin's decision ends a sign-in that its author has not seen. The exception is a join with
   * the device's own invite or with an archive, by which a stolen device could evade its removal.
   */
  boolean isSparedBy(EntryNode removal, Optional<EntryNode> invite, CausalContext context) {
    return entry instanceof Entry.Join join
        && join.isRepeated()
        && removal.entry() instanceof Entry.RemoveDevice removed
        && (CutoffMarker.isVoluntary(removed)
            || !removal.authorization().orElseThrow().role().mayInvite())
        && !invite.orElseThrow().authorization().orElseThrow().device().equals(removed.device())
        && !(invite.orElseThrow().entry() instanceof Entry.InviteDevice own && own.isReusable())
        && (compareTo(removal) > 0 || !context.happenedBefore(this, removal));
  }
}
