package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.sync.internal.BlockHeader;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.StateKey;
import dev.pleach.dag.sync.internal.pack.Chains;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;

/**
 * Determines whether a peer's state hash matches an earlier state of the local document. If the
 * peer has all but the last few blocks in topological order, the peer is only behind and lacks
 * exactly those blocks. The search needs no stored history: it removes the newest blocks one at a
 * time and hashes the remaining heads.
 */
public final class PastStateFinder {
  /** The maximum number of blocks that are removed. */
  public static final int BLOCKS_MAX = 64;

  /** The maximum number of blocks that are visited for each block that may be removed. */
  private static final int VISITS_PER_BLOCK = 4;

  private final DocumentView view;
  private final int blocksMax;
  private final PriorityQueue<BlockHeader> queue =
      new PriorityQueue<>(BlockHeader.TOPOLOGICAL.reversed());
  private final Set<Cid> queued = new HashSet<>();

  /** The visited blocks, newest first. */
  private final List<BlockHeader> newest = new ArrayList<>();

  private final Set<Cid> visited = new HashSet<>();

  private final Map<Cid, Integer> children = new HashMap<>();
  private int removedCount;

  private PastStateFinder(DocumentView view, int blocksMax) {
    this.view = view;
    this.blocksMax = blocksMax;
    view.heads().heads().forEach(this::enqueue);
  }

  private void enqueue(Cid cid) {
    if (queued.add(cid)) {
      queue.add(Chains.header(view, cid));
    }
  }

  /**
   * Returns the blocks that a peer with the given state lacks, newest first, or empty if the state
   * is not recognised.
   */
  static Optional<List<BlockHeader>> blocksMissingFrom(
      DocumentView view, StateKey key, long state8) {
    PastStateFinder finder = new PastStateFinder(view, BLOCKS_MAX);
    return finder.find(key, state8)
        ? Optional.of(List.copyOf(finder.newest.subList(0, finder.removedCount)))
        : Optional.empty();
  }

  /**
   * Returns true if a peer with the given state lacks only the newest blocks of the document.
   *
   * @param blocksMax the maximum number of lacking blocks, at most {@link #BLOCKS_MAX}
   */
  public static boolean isBehind(DocumentView view, StateKey key, long state8, int blocksMax) {
    return new PastStateFinder(view, blocksMax).find(key, state8);
  }

  /**
   * Removes the newest blocks until the given state remains. Returns false if it is not reached.
   */
  private boolean find(StateKey key, long state8) {
    TreeSet<Cid> heads = new TreeSet<>(view.heads().heads());
    if (key.state8(view.heads()) == state8) {
      return true;
    }
    while (removedCount < blocksMax && visitUpToIndex(removedCount)) {
      BlockHeader removed = newest.get(removedCount);
      removedCount++;
      heads.remove(removed.cid());
      for (Cid link : removed.links()) {
        if (!visitUntil(link)) {
          return false;
        }
        if (children.merge(link, -1, Integer::sum) == 0) {
          heads.add(link);
        }
      }
      if (!heads.isEmpty() && key.state8(Frontier.of(heads)) == state8) {
        return true;
      }
    }
    return false;
  }

  /** Continues the traversal until the block, and thus every block that links to it, is visited. */
  private boolean visitUntil(Cid cid) {
    boolean hasMore = true;
    while (hasMore && !visited.contains(cid)) {
      hasMore = visitUpToIndex(newest.size());
    }
    return visited.contains(cid);
  }

  /**
   * Continues the traversal until the block with the given index, counted from the newest, is
   * visited.
   */
  private boolean visitUpToIndex(int index) {
    while (newest.size() <= index
        && newest.size() < VISITS_PER_BLOCK * blocksMax
        && !queue.isEmpty()) {
      BlockHeader next = queue.remove();
      newest.add(next);
      visited.add(next.cid());
      for (Cid link : next.links()) {
        children.merge(link, 1, Integer::sum);
        enqueue(link);
      }
    }
    return index < newest.size();
  }
}
