package dev.pleach.docdb.internal.history;

import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the value of a field from which its conflicting writes started. Not thread-safe. */
final class MergeBaseFinder {
  /**
   * The maximum number of versions that one search merges. The base is unknown beyond the limit.
   */
  private static final int REPLAYS_MAX = 256;

  private final Path path;
  private final List<Value> keys;
  private final Set<Cid> excluded;
  private int replays;

  MergeBaseFinder(Path path, Set<Cid> excluded) {
    this.path = path;
    this.keys = path.steps().stream().<Value>map(Value::of).toList();
    this.excluded = excluded;
  }

  /** Returns the base of the conflict in a history, which must be in topological order. */
  Optional<Value> find(List<Block> history) {
    List<Block> common = new ArrayList<>(history);
    Set<Block> superseded = new HashSet<>();
    int writers = 0;
    for (int i = history.size() - 1; i >= 0; i--) {
      Block block = history.get(i);
      if (superseded.contains(block) || !writesField(block)) {
        continue;
      }
      if (replays >= REPLAYS_MAX) {
        return Optional.empty();
      }
      List<Block> version =
          DocumentHistory.withAncestors(history, Frontier.of(List.of(block.cid())));
      // A commit that only edits the winning value of an existing conflict has not caused the
      // conflict.
      if (!hasConflict(replay(version))) {
        writers++;
        superseded.addAll(version);
        common.retainAll(new HashSet<>(version));
      }
    }
    if (writers < 2) {
      return Optional.empty();
    }
    DocumentState base = replay(common);
    if (base.lacksPurgedContent()) {
      return Optional.empty();
    }
    return hasConflict(base) ? find(common) : base.get(path);
  }

  private boolean writesField(Block block) {
    return !excluded.contains(block.cid())
        && Payload.of(block).ops().stream()
            .map(op -> DocumentHistory.keysOf(op.container()))
            .anyMatch(
                written ->
                    written.size() >= keys.size() && written.subList(0, keys.size()).equals(keys));
  }

  private DocumentState replay(List<Block> blocks) {
    replays++;
    return DocumentHistory.replay(DocumentCrdt.MAP.empty(), blocks, excluded);
  }

  private boolean hasConflict(DocumentState state) {
    return state.snapshot().conflicts(path).stream().distinct().count() > 1;
  }
}
