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
 * What one {@link Store#commit} writes, all or nothing.
 *
 * @param blocks blocks with the signatures that are to be kept, in any order
 * @param headMoves heads, compared and replaced; at most one per document
 * @param indexRows index rows to put or delete; of two for one key the later counts
 * @param states state records to put or delete; of two of one name the later counts
 * @param dropped blocks to delete: their contents are in the index rows of this batch, or their
 *     document is removed. A store that keeps them stays right, but erases nothing
 */
public record Batch(
    List<SignedBlock> blocks,
    List<HeadMove> headMoves,
    List<IndexRow> indexRows,
    List<StateRecord> states,
    List<Cid> dropped) {
  /** Copies the lists and checks that no document moves twice. */
  public Batch {
    dropped = List.copyOf(dropped);
    blocks = List.copyOf(blocks);
    headMoves = List.copyOf(headMoves);
    indexRows = List.copyOf(indexRows);
    states = List.copyOf(states);
    Set<DocumentId> moved = new HashSet<>();
    for (HeadMove move : headMoves) {
      if (!moved.add(move.document())) {
        throw new IllegalArgumentException("a document's heads move twice in one batch");
      }
    }
  }

  /** A batch that drops no block. */
  public Batch(
      List<SignedBlock> blocks,
      List<HeadMove> headMoves,
      List<IndexRow> indexRows,
      List<StateRecord> states) {
    this(blocks, headMoves, indexRows, states, List.of());
  }

  /** Returns one batch of all that these write, in their order. */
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

  /** Returns a batch of state records alone. */
  public static Batch ofStates(List<StateRecord> states) {
    return new Batch(List.of(), List.of(), List.of(), states);
  }
}
