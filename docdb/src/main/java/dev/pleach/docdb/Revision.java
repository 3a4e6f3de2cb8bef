package dev.pleach.docdb;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One commit in the history of a document.
 *
 * @param commit its address
 * @param author who wrote it
 * @param seq its number among the author's commits of this document, from 1
 * @param height 1 + the greatest height among the commits it stands on
 * @param opCount atomic changes in it
 * @param parents the commits it stands on
 * @param counts false if nobody but the device that wrote it shows anything of it: in a closed
 *     database its author was taken out before anybody had seen it
 * @param time when it was written, by the clocks of its author and the peers they had met; to the
 *     second, where somebody types to the minute. Never earlier than a commit it stands on; nothing
 *     if no commit up to here says it, since earlier releases wrote them
 * @param member the {@linkplain Member#name name} of the member whose device wrote it, also of one
 *     who was taken out; empty in an open database, and if this device cannot read it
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
    String member) {
  /** Copies the list. */
  public Revision {
    parents = List.copyOf(parents);
  }

  /** A commit of nobody with a name. */
  public Revision(
      Cid commit,
      AuthorId author,
      long seq,
      long height,
      int opCount,
      List<Cid> parents,
      boolean counts,
      Optional<Instant> time) {
    this(commit, author, seq, height, opCount, parents, counts, time, "");
  }

  /** A commit that counts. */
  public Revision(
      Cid commit, AuthorId author, long seq, long height, int opCount, List<Cid> parents) {
    this(commit, author, seq, height, opCount, parents, true);
  }

  /** A commit of which nobody knows when it was written. */
  public Revision(
      Cid commit,
      AuthorId author,
      long seq,
      long height,
      int opCount,
      List<Cid> parents,
      boolean counts) {
    this(commit, author, seq, height, opCount, parents, counts, Optional.empty());
  }
}
