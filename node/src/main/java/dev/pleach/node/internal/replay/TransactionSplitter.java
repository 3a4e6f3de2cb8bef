package dev.pleach.node.internal.replay;

import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Splits the transactions of a trace so that each transaction fits into a block. For example, a
 * recording may start by pasting an entire book.
 */
final class TransactionSplitter {
  /**
   * The maximum number of code points in one part of a patch. A code point has at most four bytes,
   * so the part also fits the byte limit of a block.
   */
  private static final int PART_MAX = Block.OPS_MAX / 2;

  /** The overhead of a patch for its op kinds, positions and lengths, counted in code points. */
  private static final int PATCH_WEIGHT = 6;

  private final List<Trace.Transaction> splitTransactions = new ArrayList<>();

  /** The index of the last part of each recorded transaction. */
  private final List<Integer> lastPartIndexes = new ArrayList<>();

  private TransactionSplitter() {}

  static List<Trace.Transaction> split(List<Trace.Transaction> recorded) {
    TransactionSplitter all = new TransactionSplitter();
    recorded.forEach(all::add);
    return all.splitTransactions;
  }

  private void add(Trace.Transaction transaction) {
    List<Integer> parents = new ArrayList<>();
    for (int parent : transaction.parents()) {
      if (parents.size() == Block.LINKS_MAX) {
        parents = new ArrayList<>(completePart(transaction, parents, List.of()));
      }
      parents.add(lastPartIndexes.get(parent));
    }
    List<Trace.Patch> part = new ArrayList<>();
    int size = 0;
    for (Trace.Patch patch : transaction.patches()) {
      for (Trace.Patch piece : splitPatch(patch)) {
        if (size > 0 && size + PATCH_WEIGHT + piece.opCount() > Block.OPS_MAX) {
          parents = completePart(transaction, parents, part);
          part = new ArrayList<>();
          size = 0;
        }
        part.add(piece);
        size += PATCH_WEIGHT + piece.opCount();
      }
    }
    completePart(transaction, parents, part);
    lastPartIndexes.add(splitTransactions.size() - 1);
  }

  /** Completes a part, and returns the parents for the next part. */
  private List<Integer> completePart(
      Trace.Transaction transaction, List<Integer> parents, List<Trace.Patch> part) {
    splitTransactions.add(new Trace.Transaction(transaction.agent(), parents, part));
    return List.of(splitTransactions.size() - 1);
  }

  private static List<Trace.Patch> splitPatch(Trace.Patch patch) {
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
    return Collections.unmodifiableList(pieces);
  }
}
