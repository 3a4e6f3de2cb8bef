package dev.pleach.node.internal.replay;

import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits the transactions of a trace so that each transaction fits into a block. For example, a
 * recording may start by pasting an entire book.
 */
final class ShortTransactions {
  /**
   * The maximum number of code points in one part of a patch. A code point has at most four bytes,
   * so the part also fits the byte limit of a block.
   */
  private static final int PART_MAX = Block.OPS_MAX / 2;

  /** The overhead of a patch for its op kinds, positions and lengths, counted in code points. */
  private static final int PATCH_WEIGHT = 6;

  private final List<Trace.Transaction> cut = new ArrayList<>();

  /** The index of the last part of each recorded transaction. */
  private final List<Integer> lastOf = new ArrayList<>();

  private ShortTransactions() {}

  static List<Trace.Transaction> of(List<Trace.Transaction> recorded) {
    ShortTransactions all = new ShortTransactions();
    recorded.forEach(all::add);
    return all.cut;
  }

  private void add(Trace.Transaction transaction) {
    List<Integer> parents = new ArrayList<>();
    for (int parent : transaction.parents()) {
      if (parents.size() == Block.LINKS_MAX) {
        parents = new ArrayList<>(end(transaction, parents, List.of()));
      }
      parents.add(lastOf.get(parent));
    }
    List<Trace.Patch> part = new ArrayList<>();
    int size = 0;
    for (Trace.Patch patch : transaction.patches()) {
      for (Trace.Patch piece : pieces(patch)) {
        if (size > 0 && size + PATCH_WEIGHT + piece.opCount() > Block.OPS_MAX) {
          parents = end(transaction, parents, part);
          part = new ArrayList<>();
          size = 0;
        }
        part.add(piece);
        size += PATCH_WEIGHT + piece.opCount();
      }
    }
    end(transaction, parents, part);
    lastOf.add(cut.size() - 1);
  }

  /** Completes a part, and returns the parents for the next part. */
  private List<Integer> end(
      Trace.Transaction transaction, List<Integer> parents, List<Trace.Patch> part) {
    cut.add(new Trace.Transaction(transaction.agent(), parents, part));
    return List.of(cut.size() - 1);
  }

  private static List<Trace.Patch> pieces(Trace.Patch patch) {
    if (patch.opCount() <= PART_MAX) {
      return List.of(patch);
    }
    List<Trace.Patch> pieces = new ArrayList<>();
    for (int left = patch.deleted(); left > 0; left -= PART_MAX) {
      pieces.add(new Trace.Patch(patch.position(), Math.min(left, PART_MAX), ""));
    }
    String text = patch.inserted();
    int count = patch.opCount() - patch.deleted();
    int from = 0;
    for (int done = 0; done < count; done += PART_MAX) {
      int to = text.offsetByCodePoints(from, Math.min(count - done, PART_MAX));
      pieces.add(new Trace.Patch(patch.position() + done, 0, text.substring(from, to)));
      from = to;
    }
    return pieces;
  }
}
