package dev.pleach.replica.internal.commit;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.Conviction;
import dev.pleach.replica.internal.store.DocumentRows;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Collects the forks of one write batch. The undo of a delete starts a chain on purpose, and the
 * author's next block has that start as a parent. Such a fork is stored but not reported. The test
 * needs no payload, so relays apply the test too. Not thread-safe.
 */
final class NewForks {
  private final Map<Cid, Block> forking = new LinkedHashMap<>();
  private final Set<Cid> intended = new HashSet<>();

  void add(Block block) {
    forking.put(block.cid(), block);
  }

  /** Must be called for each block of the batch, in causal order. */
  void onBlock(Block block) {
    if (forking.isEmpty()) {
      return;
    }
    for (Cid parent : block.parents()) {
      Block start = forking.get(parent);
      if (start != null && start.back().isEmpty() && start.author().equals(block.author())) {
        intended.add(parent);
      }
    }
  }

  Set<Conviction> toReport() {
    if (forking.isEmpty()) {
      return Set.of();
    }
    return forking.values().stream()
        .filter(block -> !intended.contains(block.cid()))
        .map(NewForks::forkOf)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  void addRowsTo(List<IndexRow> rows) {
    if (!forking.isEmpty()) {
      Set<Conviction> reported = toReport();
      forking.values().stream()
          .map(NewForks::forkOf)
          .distinct()
          .forEach(
              fork ->
                  rows.add(
                      reported.contains(fork)
                          ? DocumentRows.putForked(fork)
                          : DocumentRows.putIntendedFork(fork)));
    }
  }

  private static Conviction forkOf(Block block) {
    return new Conviction(block.document(), block.author());
  }
}
