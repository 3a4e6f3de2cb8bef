package dev.pleach.benchmark.peers;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.block.Block;
import java.util.List;

/**
 * Runs only the merge algorithm, on decoded blocks of a document whose root is a text. The time
 * excludes editing, hashing, signatures and validation, so the time must not be compared with the
 * public API of another library.
 */
final class InternalMerge {
  private static final DocumentCrdt TEXT = new DocumentCrdt(ContainerType.TEXT);

  private final List<Block> blocks;
  private final boolean isOneByOne;

  InternalMerge(History history, boolean isOneByOne) {
    this.blocks = HistoryBlocks.of(history);
    this.isOneByOne = isOneByOne;
  }

  /** Merges all blocks, and returns the text. */
  String run() {
    EventGraph<Payload> graph = new EventGraph<>();
    DocumentState state = TEXT.empty();
    for (int from = 0; from < blocks.size(); from++) {
      Block block = blocks.get(from);
      graph.append(block, Payload.of(block));
      if (isOneByOne) {
        state = TEXT.advance(state, graph, from);
      }
    }
    if (!isOneByOne) {
      state = TEXT.replay(graph);
    }
    return state.snapshot().text(Path.ROOT).orElse("");
  }
}
