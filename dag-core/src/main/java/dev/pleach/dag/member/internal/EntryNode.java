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
 */
record EntryNode(
    Cid cid,
    long height,
    AuthorId author,
    List<EntryNode> links,
    Entry entry,
    Optional<Authorization> authorization,
    Optional<Cid> account)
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
}
