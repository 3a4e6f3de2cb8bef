package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.TipItem;
import dev.pleach.dag.sync.internal.pack.ChainSegment;
import dev.pleach.dag.sync.internal.pack.Chains;
import dev.pleach.dag.sync.internal.pack.TipTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Compares the peer's tips with the local tips to determine the blocks to send, the blocks to
 * request, and the authors whose chains fork. The responder performs this comparison.
 *
 * <p>A causally closed set of blocks is the union of the {@code back} chains of its tips. Equal
 * tips therefore imply equal sets, and if an author has one chain on each side, the longer chain
 * determines the difference. Ids are truncated to 8 bytes. At worst, a collision hides a difference
 * that the heads reveal later.
 */
final class TipDifference {
  /** The maximum number of chains of one author that are compared by their tips alone. */
  static final int CHAINS_MAX = 16;

  private final DocumentView view;
  private final TipTable local;
  private final List<TipItem> wants = new ArrayList<>();
  private final List<Long> forks = new ArrayList<>();
  private final List<ChainSegment> sends = new ArrayList<>();

  private TipDifference(DocumentView view, TipTable local) {
    this.view = view;
    this.local = local;
  }

  /** Computes the difference. {@code remote} must be sorted and free of duplicates. */
  static TipDifference of(DocumentView view, List<TipItem> remote) {
    TipDifference difference = new TipDifference(view, new TipTable(view.tips()));
    difference.merge(remote);
    return difference;
  }

  /**
   * Returns the requests, ordered by author. Each is a local tip whose later blocks are requested.
   */
  List<TipItem> wants() {
    return wants;
  }

  void clearWants() {
    wants.clear();
  }

  /** Returns the forked authors, for which both sides must advertise all their blocks. */
  List<Long> forks() {
    return forks;
  }

  /** Returns the blocks that the peer lacks, excluding those of forked authors. */
  List<ChainSegment> sends() {
    return sends;
  }

  private void merge(List<TipItem> remote) {
    int theirs = 0;
    int ours = 0;
    while (theirs < remote.size() || ours < local.size()) {
      long author8 = smallestAuthor(remote, theirs, ours);
      int theirsFrom = theirs;
      while (theirs < remote.size() && remote.get(theirs).author8() == author8) {
        theirs++;
      }
      int oursFrom = ours;
      while (ours < local.size() && local.author8At(ours) == author8) {
        ours++;
      }
      compare(author8, remote.subList(theirsFrom, theirs), tips(oursFrom, ours));
    }
  }

  private long smallestAuthor(List<TipItem> remote, int theirs, int ours) {
    if (ours == local.size()) {
      return remote.get(theirs).author8();
    }
    long mine = local.author8At(ours);
    if (theirs == remote.size()) {
      return mine;
    }
    long other = remote.get(theirs).author8();
    return Long.compareUnsigned(mine, other) < 0 ? mine : other;
  }

  private List<Tip> tips(int from, int to) {
    List<Tip> tips = new ArrayList<>();
    for (int i = from; i < to; i++) {
      tips.add(local.get(i));
    }
    return tips;
  }

  /**
   * Compares the tips of one author. In the specification, R denotes the tips only in {@code
   * theirs}, L the tips only in {@code mine}, and C the common tips.
   */
  private void compare(long author8, List<TipItem> theirs, List<Tip> mine) {
    Set<TipItem> onlyTheirs = new HashSet<>(theirs);
    mine.forEach(tip -> onlyTheirs.remove(TipItem.of(tip)));
    Set<TipItem> all = new HashSet<>(theirs);
    List<Tip> onlyMine = mine.stream().filter(tip -> !all.contains(TipItem.of(tip))).toList();
    if (onlyTheirs.isEmpty()) {
      List<Tip> common = new ArrayList<>(mine);
      common.removeAll(onlyMine);
      sends.addAll(Chains.above(view, onlyMine, cidsOf(common)));
    } else if (mine.isEmpty()) {
      wants.add(TipItem.none(author8));
    } else if (theirs.size() == 1 && mine.size() == 1) {
      compareSingle(theirs.get(0), mine.get(0));
    } else if (!compareSeveral(theirs, mine)) {
      forks.add(author8);
    }
  }

  /**
   * Compares an author with a few chains, such as an author who has undone a delete. Returns false
   * unless one side appears to be ahead in all chains that differ. The peer reports a fork if the
   * peer lacks a requested tip.
   */
  private boolean compareSeveral(List<TipItem> theirs, List<Tip> mine) {
    if (theirs.size() > CHAINS_MAX || mine.size() > CHAINS_MAX) {
      return false;
    }
    BlockPrefixLookup blocks = new BlockPrefixLookup(view, local);
    if (theirs.stream().allMatch(tip -> blocks.find(tip).size() == 1)) {
      sends.addAll(
          Chains.above(view, mine, theirs.stream().map(tip -> blocks.find(tip).get(0)).toList()));
      return true;
    }
    List<TipItem> own = mine.stream().map(TipItem::of).toList();
    List<Long> ownSeqs = descendingSeqs(own, theirs);
    List<Long> theirSeqs = descendingSeqs(theirs, own);
    boolean isBehind =
        ownSeqs.size() <= theirSeqs.size()
            && IntStream.range(0, ownSeqs.size()).allMatch(i -> ownSeqs.get(i) < theirSeqs.get(i));
    if (isBehind) {
      wants.addAll(own);
    }
    return isBehind;
  }

  private static List<Long> descendingSeqs(List<TipItem> tips, List<TipItem> without) {
    return tips.stream()
        .filter(tip -> !without.contains(tip))
        .map(TipItem::seq)
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  private static List<Cid> cidsOf(List<Tip> tips) {
    return tips.stream().map(Tip::cid).toList();
  }

  private void compareSingle(TipItem theirs, Tip mine) {
    if (theirs.seq() > mine.seq()) {
      wants.add(TipItem.of(mine));
    } else if (theirs.seq() < mine.seq() && theirs.seq() > 0 && isOnChain(theirs, mine)) {
      sends.add(ChainSegment.ofChain(view, theirs.seq(), Chains.header(view, mine.cid())));
    } else {
      forks.add(theirs.author8());
    }
  }

  private boolean isOnChain(TipItem item, Tip mine) {
    List<Cid> at = view.at(mine.author(), item.seq());
    return at.size() == 1 && at.get(0).digest().prefix64() == item.id8();
  }
}
