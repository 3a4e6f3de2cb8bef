package dev.pleach.port;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.SignedBlock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The changes that one {@link Store#commit} writes atomically.
 *
 * @param blocks the blocks to store, with the signatures to retain, in any order
 * @param headMoves the compare-and-set updates of heads, at most one per document
 * @param indexRows the index rows to put or delete; if two rows have the same key, the later row
 *     wins
 * @param states the state records to put or delete; if two records have the same name, the later
 *     record wins
 * @param dropped the blocks to delete, because their content is in the index rows of this batch or
 *     their document is being removed. A store that retains these blocks is still correct, but does
 *     not erase any data.
 */
public record Batch(
    List<SignedBlock> blocks,
    List<HeadMove> headMoves,
    List<IndexRow> indexRows,
    List<StateRecord> states,
    List<Cid> dropped) {
  /** Copies the lists and validates that no document has more than one head update. */
  public Batch {
    dropped = List.copyOf(dropped);
    blocks = List.copyOf(blocks);
    headMoves = List.copyOf(headMoves);
    indexRows = List.copyOf(indexRows);
    states = List.copyOf(states);
    Set<DocumentId> moved = new HashSet<>();
    for (HeadMove move : headMoves) {
      if (!moved.add(move.document())) {
        throw new IllegalArgumentException("a batch must not update the heads of a document twice");
      }
    }
  }

  /** Creates a batch that deletes no blocks. */
  public Batch(
      List<SignedBlock> blocks,
      List<HeadMove> headMoves,
      List<IndexRow> indexRows,
      List<StateRecord> states) {
    this(blocks, headMoves, indexRows, states, List.of());
  }

  /** Combines the given batches, in order, into one batch. */
  public static Batch of(List<Batch> parts) {
    return parts.size() == 1
        ? parts.get(0)
        : new Batch(
            joined(parts, Batch::blocks),
            joined(parts, Batch::headMoves),
            joined(parts, Batch::indexRows),
            joined(parts, Batch::states),
            joined(parts, Batch::dropped));
  }

  private static <T> List<T> joined(List<Batch> parts, Function<Batch, List<T>> list) {
    List<T> all = new ArrayList<>();
    parts.forEach(part -> all.addAll(list.apply(part)));
    return all;
  }

  /** Returns a batch that contains only state records. */
  public static Batch ofStates(List<StateRecord> states) {
    return new Batch(List.of(), List.of(), List.of(), states);
  }
}
