package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.internal.Backports;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Finds the insert-once elements of a list that duplicate a concurrently inserted element. An
 * insert-once element is a duplicate, and is hidden, if an equal element was inserted concurrently
 * that either is an ordinary element or has a smaller order key. An equal element that was inserted
 * earlier has the same effect if a delete of the document was overridden or a delete of elements is
 * skipped, because the later author may not have seen that element.
 *
 * <p>The elements of one chain that are concurrent with an op are contiguous, and if any of them
 * makes the op a duplicate, the first one does. One lookup per chain is therefore enough, whatever
 * untrusted peers insert.
 */
final class DuplicateFinder {
  private final Causality causality;

  /**
   * Tests whether an earlier element that exists in the merged state may have been deleted in the
   * version that the author of an op saw.
   */
  private final LongPredicate mayHaveMissed;

  /**
   * The inserting ops, by the canonical bytes of the value and then by chain and insert-once flag.
   * The sorted map prevents forced hash collisions.
   */
  private final Map<byte[], Map<Long, List<Long>>> elements =
      new TreeMap<>(Backports::compareUnsigned);

  DuplicateFinder(Causality causality, LongPredicate mayHaveMissed) {
    this.causality = causality;
    this.mayHaveMissed = mayHaveMissed;
  }

  private static byte[] bytes(Value value) {
    return CborWriter.write(64, writer -> writer.valueOfAnyDepth(value));
  }

  /**
   * Adds an element with the op that inserted it. The elements of one chain must be added in causal
   * order.
   */
  void add(Value value, long op, boolean isInsertOnce) {
    long chain = causality.events().chain(Causality.event(op));
    elements
        .computeIfAbsent(bytes(value), _ -> new HashMap<>())
        .computeIfAbsent(2 * chain + (isInsertOnce ? 1 : 0), _ -> new ArrayList<>())
        .add(op);
  }

  /** Returns true if a previously added insert-once element is a duplicate. */
  boolean isDuplicate(Value value, long op) {
    Map<Long, List<Long>> equal = elements.getOrDefault(bytes(value), Map.of());
    boolean hasMissed = mayHaveMissed.test(op);
    return equal.entrySet().stream()
        .anyMatch(
            chainOps -> {
              boolean isInsertOnce = chainOps.getKey() % 2 == 1;
              long other = firstConcurrent(op, chainOps.getValue());
              return (other >= 0 && (!isInsertOnce || causality.compare(other, op) < 0))
                  || (hasMissed && causality.compare(chainOps.getValue().get(0), op) < 0);
            });
  }

  /** Returns the first op of a chain that is concurrent with the given op, or -1. */
  private long firstConcurrent(long op, List<Long> chainOps) {
    int low = 0;
    int high = chainOps.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (causality.isPast(chainOps.get(middle), op)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    boolean isConcurrent =
        low < chainOps.size()
            && chainOps.get(low) != op
            && !causality.isPast(op, chainOps.get(low));
    return isConcurrent ? chainOps.get(low) : -1;
  }
}
