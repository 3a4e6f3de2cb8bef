package dev.pleach.dag.sync.internal.pack;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sync.internal.BlockHeader;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.walk.internal.Walk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;

/** Selects ranges of author chains and returns them as segments to send. */
public final class Chains {
  private static final Comparator<BlockHeader> BY_DESCENDING_SEQ =
      Comparator.comparingLong(BlockHeader::seq).reversed().thenComparing(BlockHeader::cid);

  private Chains() {}

  public static BlockHeader header(DocumentView view, Cid cid) {
    return view.header(cid).orElseThrow(() -> missingBlock(cid));
  }

  /**
   * Returns the blocks that are on the {@code back} chains of the tips but not on the {@code back}
   * chain of any block in {@code without}. An author with one tip has one chain, which costs
   * nothing until its blocks are sent. The chains of a forked author are walked.
   */
  public static List<ChainSegment> above(
      DocumentView view, List<Tip> tips, Collection<Cid> without) {
    Map<AuthorId, List<Tip>> byAuthor = new HashMap<>();
    tips.forEach(tip -> byAuthor.computeIfAbsent(tip.author(), _ -> new ArrayList<>()).add(tip));
    List<ChainSegment> segments = new ArrayList<>();
    for (List<Tip> ofAuthor : byAuthor.values()) {
      if (ofAuthor.size() == 1 && without.isEmpty()) {
        segments.add(ChainSegment.ofChain(view, 0, header(view, ofAuthor.get(0).cid())));
      } else {
        segments.addAll(toRuns(view, missing(view, cids(ofAuthor), without)));
      }
    }
    return segments;
  }

  /** Returns the blocks of one author that come after the given block of that author. */
  public static List<ChainSegment> above(
      DocumentView view, List<Tip> tipsOfAuthor, BlockHeader base) {
    if (tipsOfAuthor.size() == 1) {
      BlockHeader last = header(view, tipsOfAuthor.get(0).cid());
      return List.of(ChainSegment.ofChain(view, base.seq(), last));
    }
    return toRuns(view, missing(view, cids(tipsOfAuthor), List.of(base.cid())));
  }

  private static List<Cid> cids(List<Tip> tips) {
    return tips.stream().map(Tip::cid).toList();
  }

  /** Returns all blocks of the author with the given tips. */
  public static List<BlockHeader> ofAuthor(DocumentView view, List<Tip> tips) {
    return missing(view, cids(tips), List.of());
  }

  /**
   * Groups blocks of forked chains into maximal runs of consecutive blocks. The memory that is
   * retained until the blocks are sent then grows with the number of forks, not with the number of
   * blocks.
   */
  public static List<ChainSegment> toRuns(DocumentView view, Collection<BlockHeader> blocks) {
    List<BlockHeader> descending = new ArrayList<>(new LinkedHashSet<>(blocks));
    descending.sort(BY_DESCENDING_SEQ);
    Map<Cid, ChainRun> expecting = new HashMap<>();
    List<ChainRun> runs = new ArrayList<>();
    for (BlockHeader block : descending) {
      ChainRun stretch = expecting.remove(block.cid());
      if (stretch == null) {
        stretch = new ChainRun(block);
        runs.add(stretch);
      }
      stretch.first = block.seq();
      if (block.back().isPresent()) {
        expecting.putIfAbsent(block.back().get(), stretch);
      }
    }
    List<ChainSegment> segments = new ArrayList<>(runs.size());
    runs.forEach(run -> segments.add(ChainSegment.ofChain(view, run.first - 1, run.last)));
    return segments;
  }

  private static final class ChainRun {
    private final BlockHeader last;
    private long first;

    ChainRun(BlockHeader last) {
      this.last = last;
    }
  }

  /**
   * Returns the blocks that are on the {@code back} chains of {@code ends} but not on those of
   * {@code without}, by descending sequence number. Both sets are walked in step, so only the
   * blocks after the common part are visited.
   */
  public static List<BlockHeader> missing(
      DocumentView view, Collection<Cid> ends, Collection<Cid> without) {
    BackWalk walk = new BackWalk(view);
    ends.forEach(walk::include);
    without.forEach(walk::exclude);
    return walk.run();
  }

  /**
   * Returns the blocks that are not ancestors of {@code theirs}, all of which must be known. One
   * priority queue over both frontiers finds the blocks. For an author with one chain, only the
   * smallest sequence number is retained.
   */
  public static List<ChainSegment> notAncestorsOf(DocumentView view, Collection<Cid> theirs) {
    TipTable tips = new TipTable(view.tips());
    if (theirs.isEmpty()) {
      return above(view, view.tips(), List.of());
    }
    Map<AuthorId, Long> smallestSeq = new HashMap<>();
    List<BlockHeader> forked = new ArrayList<>();
    Walk.difference(
        headers(view, view.heads().heads()),
        headers(view, theirs),
        BlockHeader.TOPOLOGICAL,
        block -> headers(view, block.links()),
        block -> {
          if (tips.of(block.author()).size() == 1) {
            smallestSeq.merge(block.author(), block.seq(), Math::min);
          } else {
            forked.add(block);
          }
        });
    List<ChainSegment> segments = new ArrayList<>();
    smallestSeq.forEach(
        (author, seq) -> {
          BlockHeader last = header(view, tips.of(author).get(0).cid());
          segments.add(ChainSegment.ofChain(view, seq - 1, last));
        });
    segments.addAll(toRuns(view, forked));
    return segments;
  }

  /**
   * Returns the blocks that follow a block in its author's chain, up to the first signed block. The
   * result includes blocks that are stored outside the document. Returns an empty list if there is
   * no signed block.
   */
  static List<BlockHeader> pathToSignedDescendant(DocumentView view, BlockHeader end) {
    Map<Cid, BlockHeader> predecessors = new HashMap<>();
    ArrayDeque<BlockHeader> open = new ArrayDeque<>(List.of(end));
    while (!open.isEmpty()) {
      BlockHeader at = open.remove();
      List<Cid> above = new ArrayList<>(view.at(at.author(), at.seq() + 1));
      if (at.equals(end)) {
        above.addAll(view.vouchers(at.cid()));
      }
      for (Cid cid : above) {
        SignedBlock next = view.block(cid).orElseThrow(() -> missingBlock(cid));
        BlockHeader header = BlockHeader.of(next.block());
        if (header.back().equals(Optional.of(at.cid()))
            && predecessors.putIfAbsent(cid, at) == null) {
          if (next.signature().isPresent()) {
            return path(header, end, predecessors);
          }
          open.add(header);
        }
      }
    }
    return List.of();
  }

  private static List<BlockHeader> path(
      BlockHeader last, BlockHeader end, Map<Cid, BlockHeader> predecessors) {
    List<BlockHeader> path = new ArrayList<>();
    for (BlockHeader at = last; at != null && !at.equals(end); at = predecessors.get(at.cid())) {
      path.add(at);
    }
    Collections.reverse(path);
    return path;
  }

  private static IllegalStateException missingBlock(Cid cid) {
    return new IllegalStateException("block " + cid + " is no longer in the document");
  }

  private static List<BlockHeader> headers(DocumentView view, Collection<Cid> cids) {
    return cids.stream().map(cid -> header(view, cid)).toList();
  }

  /** Returns the given blocks as a segment in topological order. */
  public static ChainSegment sorted(DocumentView view, Collection<Cid> cids) {
    List<BlockHeader> headers = new ArrayList<>(cids.size());
    new LinkedHashSet<>(cids).forEach(cid -> headers.add(header(view, cid)));
    headers.sort(BlockHeader.TOPOLOGICAL);
    CidList sorted = new CidList();
    headers.forEach(header -> sorted.add(header.cid()));
    return ChainSegment.ofList(sorted);
  }

  /**
   * Walks the included and the excluded {@code back} chains together, by descending sequence
   * number.
   */
  private static final class BackWalk {
    private final DocumentView view;
    private final PriorityQueue<BlockHeader> queue = new PriorityQueue<>(BY_DESCENDING_SEQ);
    private final Set<Cid> included = new HashSet<>();
    private final Set<Cid> excluded = new HashSet<>();
    private int includedQueued;

    BackWalk(DocumentView view) {
      this.view = view;
    }

    void include(Cid cid) {
      if (!excluded.contains(cid) && included.add(cid)) {
        queue.add(header(view, cid));
        includedQueued++;
      }
    }

    void exclude(Cid cid) {
      if (!excluded.add(cid)) {
        return;
      }
      if (included.remove(cid)) {
        includedQueued--;
      } else {
        queue.add(header(view, cid));
      }
    }

    List<BlockHeader> run() {
      List<BlockHeader> found = new ArrayList<>();
      while (includedQueued > 0) {
        BlockHeader block = queue.remove();
        boolean isIncluded = included.contains(block.cid());
        if (isIncluded) {
          found.add(block);
          includedQueued--;
          block.back().ifPresent(this::include);
        } else {
          block.back().ifPresent(this::exclude);
        }
      }
      return found;
    }
  }
}
