package dev.pleach.dag.member;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A member log entry together with its position in the graph of the log. Nodes are ordered by
 * height and then by block CID, so ancestors come first and all replicas order concurrent entries
 * identically.
 *
 * @param right the authorization with which the entry was written, if the entry grants or revokes
 *     permissions
 */
record PlacedEntry(
    Cid cid,
    long height,
    AuthorId author,
    List<PlacedEntry> links,
    Entry entry,
    Optional<Right> right)
    implements Comparable<PlacedEntry> {
  private static final Comparator<PlacedEntry> ORDER =
      Comparator.comparingLong(PlacedEntry::height).thenComparing(PlacedEntry::cid);

  @Override
  public int compareTo(PlacedEntry other) {
    return ORDER.compare(this, other);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PlacedEntry that && cid.equals(that.cid);
  }

  @Override
  public int hashCode() {
    return cid.hashCode();
  }

  @Override
  public String toString() {
    return "PlacedEntry(" + height + ", " + cid + ")";
  }
}
