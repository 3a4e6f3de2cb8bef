package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.Cid;
import dev.pleach.dag.sync.internal.BlockHeader;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.Heads;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.TipItem;
import dev.pleach.dag.sync.internal.pack.ChainSegment;
import dev.pleach.dag.sync.internal.pack.Chains;
import dev.pleach.dag.sync.internal.pack.TipTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Builds DOC_DELTA messages from a tip difference, and collects and serves the requests in received
 * DOC_DELTA messages.
 */
final class DocDeltaHandler {
  private static final int WANTS_PER_MESSAGE = 10_000;
  private static final int FORKS_PER_MESSAGE = 2_000;

  private final List<TipItem> wants = new ArrayList<>();
  private final Set<Long> forks = new LinkedHashSet<>();
  private boolean isComplete;

  /** Builds one DOC_DELTA, or several if there are many requests. */
  static List<Message> messages(
      long xid, Heads mine, long blocks, TipDifference difference, boolean arePacksComing) {
    List<TipItem> wants = difference.wants();
    List<Long> forks = difference.forks();
    List<Message> messages = new ArrayList<>();
    int wantsFrom = 0;
    int forksFrom = 0;
    boolean isMore = true;
    while (isMore) {
      int wantsTo = Math.min(wants.size(), wantsFrom + WANTS_PER_MESSAGE);
      int forksTo = Math.min(forks.size(), forksFrom + FORKS_PER_MESSAGE);
      isMore = wantsTo < wants.size() || forksTo < forks.size();
      messages.add(
          new Message.DocDelta(
              xid,
              mine,
              blocks,
              PackedItems.ofTips(wants.subList(wantsFrom, wantsTo)),
              PackedItems.ofNames(forks.subList(forksFrom, forksTo)),
              arePacksComing,
              isMore));
      wantsFrom = wantsTo;
      forksFrom = forksTo;
    }
    return messages;
  }

  /** Adds the contents of a received message. Returns true if the message was the last one. */
  boolean add(Message.DocDelta delta) {
    for (int i = 0; i < delta.wants().size(); i++) {
      wants.add(delta.wants().tip(i));
    }
    for (int i = 0; i < delta.forks().size(); i++) {
      forks.add(delta.forks().name(i));
    }
    isComplete = !delta.more();
    return isComplete;
  }

  boolean isComplete() {
    return isComplete;
  }

  int size() {
    return wants.size() + forks.size();
  }

  boolean hasWants() {
    return !wants.isEmpty();
  }

  /**
   * Returns the authors that the peer reported as forked, and those that {@link #serve} found to be
   * forked.
   */
  Set<Long> forks() {
    return forks;
  }

  /** Returns the blocks to send. A request that matches no local block indicates a fork. */
  List<ChainSegment> serve(DocumentView view) {
    TipTable tips = new TipTable(view.tips());
    BlockPrefixLookup blocks = new BlockPrefixLookup(view, tips);
    List<ChainSegment> segments = new ArrayList<>();
    for (Set<TipItem> ofAuthor : wantsByAuthor()) {
      segments.addAll(segmentsAbove(view, tips, blocks, ofAuthor));
    }
    return segments;
  }

  /** Groups the requests, so that the chains of each author are walked only once. */
  private Collection<Set<TipItem>> wantsByAuthor() {
    Map<Long, Set<TipItem>> byAuthor = new LinkedHashMap<>();
    for (TipItem want : wants) {
      byAuthor.computeIfAbsent(want.author8(), _ -> new LinkedHashSet<>(2)).add(want);
    }
    byAuthor.keySet().removeAll(forks);
    return byAuthor.values();
  }

  private List<ChainSegment> segmentsAbove(
      DocumentView view, TipTable tips, BlockPrefixLookup blocks, Set<TipItem> ofAuthor) {
    TipItem want = ofAuthor.iterator().next();
    if (ofAuthor.size() == 1 && want.seq() == 0) {
      return Chains.above(view, tips.of(want.author8()), List.of());
    }
    if (ofAuthor.size() > TipDifference.CHAINS_MAX
        || ofAuthor.stream().anyMatch(one -> one.seq() == 0 || blocks.find(one).isEmpty())) {
      forks.add(want.author8());
      return List.of();
    }
    List<Cid> matches = ofAuthor.stream().map(one -> blocks.find(one).get(0)).toList();
    if (matches.size() > 1) {
      return Chains.above(view, tips.of(want.author8()), matches);
    }
    BlockHeader base = Chains.header(view, matches.get(0));
    return Chains.above(view, tips.of(base.author()), base);
  }
}
