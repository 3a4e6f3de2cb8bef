package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * A history as the encoded updates of one library.
 *
 * @param single one update for each transaction that has patches, in causal order
 * @param combined one update with the last transaction and all its ancestors
 */
record HistoryUpdates(List<byte[]> single, byte[] combined) {
  private record Writer(MeasuredDocument document, Supplier<byte[]> allUpdates, BitSet applied) {
    Writer(MeasuredDocument document) {
      this(document, document.trackUpdates(), new BitSet());
    }
  }

  /** Replays the transactions, with a separate fork of the empty document for each writer. */
  static HistoryUpdates replay(MeasuredDocument empty, List<Transaction> transactions) {
    Map<Integer, Writer> writers = new HashMap<>();
    List<List<byte[]>> updates = new ArrayList<>();
    Supplier<byte[]> combined = empty.trackUpdates();
    for (Transaction transaction : transactions) {
      Writer writer = writers.computeIfAbsent(transaction.writer(), _ -> new Writer(empty.fork()));
      for (int ancestor : missingAncestors(transaction, transactions, writer.applied())) {
        updates.get(ancestor).forEach(writer.document()::apply);
        writer.applied().set(ancestor);
      }
      Supplier<byte[]> update = writer.document().trackUpdates();
      writer.document().edit(transaction.patches());
      writer.applied().set(updates.size());
      updates.add(transaction.patches().isEmpty() ? List.of() : List.of(update.get()));
      combined = writer.allUpdates();
    }
    HistoryUpdates result =
        new HistoryUpdates(updates.stream().flatMap(List::stream).toList(), combined.get());
    writers.values().forEach(writer -> writer.document().close());
    return result;
  }

  private static SortedSet<Integer> missingAncestors(
      Transaction transaction, List<Transaction> all, BitSet applied) {
    SortedSet<Integer> missing = new TreeSet<>();
    Deque<Integer> toVisit = new ArrayDeque<>(transaction.parents());
    while (!toVisit.isEmpty()) {
      int index = toVisit.pop();
      if (!applied.get(index) && missing.add(index)) {
        toVisit.addAll(all.get(index).parents());
      }
    }
    return missing;
  }
}
