package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.block.Block;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.Conviction;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Collects the forks of one write batch. The undo of a delete starts a chain on purpose, and the
 * author's next block has that start as a parent. Such a fork is stored but not reported. The test
 * needs no payload, so relays apply the test too. Not thread-safe.
 */
final class NewForks {
  private final Set<Conviction> all = new LinkedHashSet<>();

  /** The forks with two successors of one block, which an undo never causes. */
  private final Set<Conviction> branched = new HashSet<>();

  private final Set<Conviction> joined = new HashSet<>();

  void add(Block block) {
    all.add(forkOf(block));
    if (block.back().isPresent()) {
      branched.add(forkOf(block));
    }
  }

  /** Must be called for each block of the batch, after {@link #add} for that block. */
  void onBlock(Block block, WriteBatch batch) {
    if (!all.isEmpty()
        && all.contains(forkOf(block))
        && block.parents().stream()
            .flatMap(parent -> batch.block(block.document(), parent).stream())
            .anyMatch(
                parent -> parent.back().isEmpty() && parent.author().equals(block.author()))) {
      joined.add(forkOf(block));
    }
  }

  private boolean isReported(Conviction fork) {
    return branched.contains(fork) || !joined.contains(fork);
  }

  Set<Conviction> toReport() {
    return all.isEmpty()
        ? all
        : all.stream()
            .filter(this::isReported)
            .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  void addRowsTo(List<IndexRow> rows) {
    for (Conviction fork : all) {
      rows.add(
          isReported(fork) ? DocumentRows.putForked(fork) : DocumentRows.putIntendedFork(fork));
    }
  }

  private static Conviction forkOf(Block block) {
    return new Conviction(block.document(), block.author());
  }
}
