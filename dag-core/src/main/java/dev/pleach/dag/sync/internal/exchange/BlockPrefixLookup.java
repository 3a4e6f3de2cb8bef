package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.TipItem;
import dev.pleach.dag.sync.internal.pack.TipTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds local blocks by the id prefixes that a peer sends. Each combination of author and sequence
 * number is queried only once, regardless of the number of forks and prefixes.
 */
final class BlockPrefixLookup {
  private final DocumentView view;
  private final TipTable tips;
  private final Map<Long, Set<AuthorId>> authors = new HashMap<>();
  private final Map<ChainPosition, Map<Long, List<Cid>>> cache = new HashMap<>();

  private record ChainPosition(long author8, long seq) {}

  BlockPrefixLookup(DocumentView view, TipTable tips) {
    this.view = view;
    this.tips = tips;
  }

  /** Returns the blocks that match a tip item. There can be several if prefixes collide. */
  List<Cid> find(TipItem item) {
    return cache
        .computeIfAbsent(new ChainPosition(item.author8(), item.seq()), this::at)
        .getOrDefault(item.id8(), List.of());
  }

  private Map<Long, List<Cid>> at(ChainPosition position) {
    Map<Long, List<Cid>> byId8 = new HashMap<>();
    for (AuthorId author : authors.computeIfAbsent(position.author8(), this::authorsOf)) {
      for (Cid cid : view.at(author, position.seq())) {
        byId8.computeIfAbsent(cid.digest().prefix64(), _ -> new ArrayList<>(1)).add(cid);
      }
    }
    return byId8;
  }

  private Set<AuthorId> authorsOf(long author8) {
    Set<AuthorId> matches = new LinkedHashSet<>();
    for (Tip tip : tips.of(author8)) {
      matches.add(tip.author());
    }
    return matches;
  }
}
