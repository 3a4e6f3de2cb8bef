package dev.pleach.docdb;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The metadata of one commit in the history of a document.
 *
 * @param commit the CID of the commit
 * @param author the author that wrote the commit
 * @param seq the sequence number of the commit among the author's commits to this document,
 *     starting at 1
 * @param height 1 + the greatest height among the parents
 * @param opCount the number of ops (atomic changes) in the commit
 * @param parents the commits that this commit directly depends on
 * @param counts whether the commit takes effect. False if its changes are visible only on the
 *     device that wrote them, which happens in a private database if the author was removed before
 *     anyone else had received the commit
 * @param time the time of the commit, according to the clocks of the author and of the peers that
 *     the author had synced with. The precision is one second, or one minute for typed text. The
 *     time is never earlier than the time of an ancestor. Empty if neither the commit nor an
 *     ancestor records a time, because earlier releases wrote them
 * @param member the {@linkplain Member#name name} of the member whose device wrote the commit, even
 *     if the member was removed; empty in a public database, or if this device cannot decrypt the
 *     name
 * @param isPurged whether a {@linkplain Collection#purgeHistory purge} has removed values from the
 *     commit
 * @param purgedBy the name of the admin who has purged the commit, or empty. That admin's
 *     signature, not the author's, attests the remaining content
 */
public record Revision(
    Cid commit,
    AuthorId author,
    long seq,
    long height,
    int opCount,
    List<Cid> parents,
    boolean counts,
    Optional<Instant> time,
    String member,
    boolean isPurged,
    String purgedBy) {
  /** Creates a revision with an immutable copy of the list. */
  public Revision {
    parents = List.copyOf(parents);
  }
}
