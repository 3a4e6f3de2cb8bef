package dev.pleach.docdb;

import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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

  /** The commits of a document's blocks, which come in topological order. */
  static List<Revision> of(List<Block> blocks, Set<Cid> uncounted, Map<AuthorId, String> names) {
    Map<Cid, Long> times = new HashMap<>();
    List<Revision> revisions = new ArrayList<>(blocks.size());
    for (Block block : blocks) {
      long time = Payload.of(block).time().orElse(0);
      for (Cid parent : block.links()) {
        time = Math.max(time, times.getOrDefault(parent, 0L));
      }
      times.put(block.cid(), time);
      String member = names.getOrDefault(block.author(), "");
      revisions.add(of(block, !uncounted.contains(block.cid()), time, member));
    }
    return revisions;
  }

  private static Revision of(Block block, boolean counts, long time, String member) {
    return new Revision(
        block.cid(),
        block.author(),
        block.seq(),
        block.height(),
        block.opCount(),
        block.links(),
        counts,
        time == 0 ? Optional.empty() : Optional.of(Instant.ofEpochSecond(time)),
        member);
  }
}
