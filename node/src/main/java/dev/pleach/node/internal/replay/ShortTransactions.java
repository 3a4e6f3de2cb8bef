package dev.pleach.node.internal.replay;

import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.List;

/**
 * Cuts the transactions of a trace so that each fits into a block: a recording may begin with a
 * whole book that was pasted.
 */
final class ShortTransactions {
  /** Code points of a part; four bytes each at most, so that a block holds them too. */
  private static final int PART_MAX = Block.OPS_MAX / 2;

  /** What kinds, positions and lengths of a patch take, counted as code points. */
  private static final int PATCH_WEIGHT = 6;

  private final List<Trace.Transaction> cut = new ArrayList<>();

  /** By transaction of the recording: the one that stands for its end. */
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

  /** Ends a part and returns the parents of one that follows. */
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
