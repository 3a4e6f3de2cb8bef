package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Splits the transactions of a history so that each fits into a block, as a replica does with a
 * long edit. All libraries receive the same split transactions.
 */
final class TransactionSplitter {
  /** The maximum number of characters that one patch deletes or inserts. */
  private static final int PART_MAX = 32_000;

  /** The size of the kinds, positions and lengths of a patch, in characters of four bytes. */
  private static final int PATCH_WEIGHT = 6;

  private static final int WEIGHT_MAX = 2 * PART_MAX + PATCH_WEIGHT;

  private final List<Transaction> splitTransactions = new ArrayList<>();

  /** For each original transaction, the index of its last part. */
  private final List<Integer> lastPartIndexes = new ArrayList<>();

  private TransactionSplitter() {}

  static History split(History history) {
    TransactionSplitter splitter = new TransactionSplitter();
    history.transactions().forEach(splitter::add);
    return new History(splitter.splitTransactions, history.text());
  }

  private void add(Transaction transaction) {
    int writer = transaction.writer();
    List<Integer> parents = new ArrayList<>();
    for (int parent : transaction.parents()) {
      if (parents.size() == Block.LINKS_MAX) {
        parents = finishPart(writer, parents, List.of());
      }
      parents.add(lastPartIndexes.get(parent));
    }
    List<Patch> part = new ArrayList<>();
    int weight = 0;
    for (Patch patch : transaction.patches()) {
      for (Patch piece : pieces(patch)) {
        int pieceWeight = PATCH_WEIGHT + piece.deleted() + piece.inserted().length();
        if (weight + pieceWeight > WEIGHT_MAX) {
          parents = finishPart(writer, parents, part);
          part.clear();
          weight = 0;
        }
        part.add(piece);
        weight += pieceWeight;
      }
    }
    finishPart(writer, parents, part);
    lastPartIndexes.add(splitTransactions.size() - 1);
  }

  /** Finishes a part and returns the parents of the next part. */
  private List<Integer> finishPart(int writer, List<Integer> parents, List<Patch> part) {
    splitTransactions.add(new Transaction(writer, List.copyOf(parents), List.copyOf(part)));
    return new ArrayList<>(List.of(splitTransactions.size() - 1));
  }

  private static List<Patch> pieces(Patch patch) {
    String text = patch.inserted();
    if (patch.deleted() <= PART_MAX && text.length() <= PART_MAX) {
      return List.of(patch);
    }
    List<Patch> pieces = new ArrayList<>();
    for (int left = patch.deleted(); left > 0; left -= PART_MAX) {
      pieces.add(new Patch(patch.position(), Math.min(left, PART_MAX), ""));
    }
    for (int from = 0; from < text.length(); from += PART_MAX) {
      int to = Math.min(text.length(), from + PART_MAX);
      pieces.add(new Patch(patch.position() + from, 0, text.substring(from, to)));
    }
    return Collections.unmodifiableList(pieces);
  }
}
