package dev.pleach.crdt;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the last block of each chain, and the heads among these blocks. An author has several
 * chains if the author has undone a delete, or if two replicas used its key. Not thread-safe.
 */
final class ChainTips {
  /** The end of a chain. The block is null after a restore from a checkpoint. */
  record End(Tip tip, int event, @Nullable Block block) {}

  private final List<End> byChain = new ArrayList<>();
  private final Map<AuthorId, List<Integer>> chainsByAuthor = new HashMap<>();
  private final Map<Cid, End> heads = new TreeMap<>();

  /** Null until a version is needed, and after a block that may change the order of the tips. */
  private @Nullable VersionCache versionCache;

  ChainTips copy() {
    ChainTips copy = new ChainTips();
    copy.byChain.addAll(byChain);
    copy.chainsByAuthor.putAll(chainsByAuthor);
    copy.heads.putAll(heads);
    return copy;
  }

  void add(int chain, int event, Block block) {
    End end = new End(block.tip(), event, block);
    block.parents().forEach(heads::remove);
    block.back().ifPresent(heads::remove);
    heads.put(block.cid(), end);
    if (chain == byChain.size()) {
      startChain(end);
      return;
    }
    End former = byChain.set(chain, end);
    if (versionCache != null && chainsOf(block.author()).size() == 1) {
      versionCache.replace(former.tip(), end.tip(), event);
    } else {
      versionCache = null;
    }
  }

  private void startChain(End end) {
    List<Integer> chains =
        new ArrayList<>(chainsOf(end.tip().author())); // Copies share the former list.
    chains.add(byChain.size());
    chainsByAuthor.put(end.tip().author(), List.copyOf(chains));
    byChain.add(end);
    versionCache = null;
  }

  private List<Integer> chainsOf(AuthorId author) {
    return chainsByAuthor.getOrDefault(author, List.of());
  }

  End ofChain(int chain) {
    return byChain.get(chain);
  }

  List<End> of(AuthorId author) {
    return chainsOf(author).stream().map(byChain::get).toList();
  }

  /** Returns the end of the longest chain of an author. */
  Optional<End> lastOf(AuthorId author) {
    End last = null;
    for (int chain : chainsOf(author)) {
      End end = byChain.get(chain);
      last = last == null || end.tip().seq() > last.tip().seq() ? end : last;
    }
    return Optional.ofNullable(last);
  }

  /** Returns false if a block must be absent. A search for its CID could read the whole history. */
  boolean mayContain(AuthorId author, long seq) {
    return lastOf(author).filter(last -> last.tip().seq() >= seq).isPresent();
  }

  /** Returns the heads in the order of their CIDs. */
  Collection<End> heads() {
    return heads.values();
  }

  Optional<End> findHead(Cid cid) {
    return Optional.ofNullable(heads.get(cid));
  }

  VersionCache versionCache() {
    if (versionCache == null) {
      versionCache = new VersionCache(byChain);
    }
    return versionCache;
  }

  /** Transfers the tips after their events. */
  void transfer(StateCodec codec, Events<?> events) {
    int[] ends = codec.transfer(byChain.stream().mapToInt(End::event).toArray(), 1);
    long[] seqs = codec.transfer(byChain.stream().mapToLong(end -> end.tip().seq()).toArray());
    int[] headChains =
        codec.transfer(
            heads().stream().mapToInt(head -> events.chain(head.event())).sorted().toArray(), 1);
    if (codec.isReading()) {
      for (int chain = 0; chain < ends.length; chain++) {
        startChain(
            new End(
                new Tip(events.author(ends[chain]), seqs[chain], events.id(ends[chain])),
                ends[chain],
                null));
      }
      Arrays.stream(headChains)
          .mapToObj(byChain::get)
          .forEach(end -> heads.put(end.tip().cid(), end));
    }
  }

  /** Returns the block of an end, and retains the block. */
  Block blockOf(int chain, BlockHistory history) {
    End end = byChain.get(chain);
    Block block = end.block();
    if (block == null) {
      block = history.get(end.event());
      byChain.set(chain, new End(end.tip(), end.event(), block));
    }
    return block;
  }
}
