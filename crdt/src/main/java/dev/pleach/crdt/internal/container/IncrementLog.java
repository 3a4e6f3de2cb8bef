package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.LongList;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores the increments of a counter or number. An op dominates a prefix of every chain, so the
 * increments are stored per chain with prefix sums. The sum of all increments that an op does not
 * dominate then costs one binary search per chain.
 */
final class IncrementLog {
  private final Causality causality;
  private final Map<Integer, ChainIncrements> byChain = new HashMap<>();
  private @Nullable Cancellations cancellations;

  IncrementLog(Causality causality) {
    this.causality = causality;
  }

  IncrementLog copy(Causality newCausality) {
    IncrementLog copy = new IncrementLog(newCausality);
    byChain.forEach((chain, increments) -> copy.byChain.put(chain, increments.copy()));
    copy.cancellations = cancellations == null ? null : cancellations.copy();
    return copy;
  }

  /** Returns true if no increment is in effect. */
  boolean isEmpty() {
    return cancellations == null
        ? byChain.isEmpty()
        : byChain.values().stream().allMatch(chain -> chain.lastInEffect() < chain.first);
  }

  /** Returns true if some increment is not removed. A cancelled increment may take effect again. */
  boolean hasEntries() {
    return !byChain.isEmpty();
  }

  boolean hasCancellations() {
    return cancellations != null;
  }

  long incrementOf(long op) {
    return cancellations == null ? op : cancellations.originalOf(op);
  }

  boolean isInEffect(long op) {
    return cancellations == null || cancellations.isInEffect(op);
  }

  private Optional<ChainIncrements> chainWith(long increment) {
    return Optional.ofNullable(byChain.get(causality.events().chain(Causality.event(increment))))
        .filter(chain -> chain.indexOf(increment) >= 0);
  }

  /** Returns true for an increment that is not removed, and for its cancellations. */
  boolean contains(long op) {
    return op >= 0 && chainWith(incrementOf(op)).isPresent();
  }

  /** Cancels an increment or a cancellation. Does nothing if the log does not contain the op. */
  void cancel(long op, long cancelled) {
    if (contains(cancelled)) {
      if (cancellations == null) {
        cancellations = new Cancellations();
      }
      cancellations.add(op, cancelled);
      long increment = incrementOf(op);
      chainWith(increment).orElseThrow().setCancelled(increment, !isInEffect(increment));
    }
  }

  void add(long op, BigDecimal delta) {
    int chain = causality.events().chain(Causality.event(op));
    byChain.computeIfAbsent(chain, _ -> new ChainIncrements()).add(op, delta);
  }

  /** Removes the increments that the op dominates. */
  void removePast(long op) {
    byChain
        .values()
        .forEach(increments -> increments.first = increments.firstNotDominatedBy(op, causality));
    byChain.values().removeIf(ChainIncrements::isEmpty);
  }

  /**
   * Includes the cancelled increments and the cancellations, because the former rules need both
   * amounts.
   */
  void forEachOp(LongConsumer action) {
    if (cancellations != null) {
      cancellations.ops().stream().filter(this::contains).forEach(action::accept);
    }
    for (ChainIncrements increments : byChain.values()) {
      for (int i = increments.first; i < increments.end; i++) {
        action.accept(increments.ops.get(i));
      }
    }
  }

  /** Records an increment whose step is purged. The increment counts as zero. */
  void addPurged(long op) {
    add(op, BigDecimal.ZERO);
    Objects.requireNonNull(byChain.get(causality.events().chain(Causality.event(op))))
        .markLastPurged();
  }

  /** Returns true if the step of a live increment is purged. */
  boolean hasPurged() {
    return byChain.values().stream()
        .anyMatch(increments -> increments.purgedEnd > increments.first);
  }

  /** Returns true if the op does not dominate all live increments whose steps are purged. */
  boolean hasPurgedNotDominatedBy(long op) {
    return byChain.values().stream()
        .anyMatch(
            increments -> increments.purgedEnd > increments.firstNotDominatedBy(op, causality));
  }

  /** Returns true if the op does not dominate all increments. */
  boolean anyNotDominatedBy(long op) {
    return byChain.values().stream()
        .anyMatch(
            increments ->
                increments.firstNotDominatedBy(op, causality) <= increments.lastInEffect());
  }

  /** Returns the last op of each chain that an op dominates. */
  List<Long> latestBefore(long op) {
    List<Long> latest = new ArrayList<>(1);
    for (ChainIncrements chain : byChain.values()) {
      int end = chain.firstNotDominatedBy(op, causality);
      if (end > chain.first) {
        latest.add(chain.ops.get(end - 1));
      }
    }
    return latest;
  }

  BigDecimal total() {
    BigDecimal total = BigDecimal.ZERO;
    for (ChainIncrements increments : byChain.values()) {
      total = total.add(increments.sumFrom(increments.first));
    }
    return total;
  }

  /** Returns the sum of the increments that are not in the causal past of the op. */
  BigDecimal totalNotDominatedBy(long op) {
    BigDecimal total = BigDecimal.ZERO;
    for (ChainIncrements increments : byChain.values()) {
      total = total.add(increments.sumFrom(increments.firstNotDominatedBy(op, causality)));
    }
    return total;
  }

  /**
   * Returns the sum of the increments that none of the ops dominates, or an empty optional if there
   * is no such increment.
   */
  Optional<BigDecimal> totalNotDominatedByAny(List<Long> ops) {
    Optional<BigDecimal> total = Optional.empty();
    for (ChainIncrements increments : byChain.values()) {
      int from = increments.first;
      for (long op : ops) {
        from = Math.max(from, increments.firstNotDominatedBy(op, causality));
      }
      if (from <= increments.lastInEffect()) {
        total = Optional.of(total.orElse(BigDecimal.ZERO).add(increments.sumFrom(from)));
      }
    }
    return total;
  }

  /** Returns the increment op with the greatest order key. The log must not be empty. */
  long greatest() {
    long greatest = -1;
    for (ChainIncrements increments : byChain.values()) {
      int index = increments.lastInEffect();
      if (index < increments.first) {
        continue;
      }
      long last = increments.ops.get(index);
      if (greatest < 0 || causality.compare(last, greatest) > 0) {
        greatest = last;
      }
    }
    return greatest;
  }

  /**
   * The increments of one chain, in causal order. The entries before {@code first} have been
   * removed.
   */
  private static final class ChainIncrements {
    private LongList ops = new LongList();
    private DecimalList sums = new DecimalList();
    private int first;
    private int end;

    /** The index after the last increment whose step is purged. */
    private int purgedEnd;

    /** The indexes of the cancelled increments, or null if there were none. */
    private @Nullable BitSet cancelled;

    private BigDecimal cancelledSum = BigDecimal.ZERO;

    int indexOf(long op) {
      int index = firstNotMatching(other -> other < op);
      return index < end && ops.get(index) == op ? index : -1;
    }

    /** The result is less than {@code first} if no increment is in effect. */
    int lastInEffect() {
      int last = end - 1;
      while (cancelled != null && last >= first && cancelled.get(last)) {
        last--;
      }
      return last;
    }

    void setCancelled(long op, boolean isCancelled) {
      int index = indexOf(op);
      if (cancelled == null) {
        cancelled = new BitSet();
      }
      if (cancelled.get(index) != isCancelled) {
        cancelled.flip(index);
        cancelledSum =
            isCancelled ? cancelledSum.add(amount(index)) : cancelledSum.subtract(amount(index));
      }
    }

    private BigDecimal amount(int index) {
      return index == 0 ? sums.get(0) : sums.get(index).subtract(sums.get(index - 1));
    }

    private BigDecimal cancelledFrom(BitSet all, int index) {
      if (all.nextSetBit(0) >= index) {
        return cancelledSum;
      }
      BigDecimal sum = BigDecimal.ZERO;
      for (int i = all.nextSetBit(index); i >= 0; i = all.nextSetBit(i + 1)) {
        sum = sum.add(amount(i));
      }
      return sum;
    }

    void markLastPurged() {
      purgedEnd = end;
    }

    ChainIncrements copy() {
      ChainIncrements copy = new ChainIncrements();
      copy.ops = ops.copy();
      copy.sums = sums.copy();
      copy.first = first;
      copy.end = end;
      copy.cancelledSum = cancelledSum;
      if (cancelled != null) {
        copy.cancelled = new BitSet();
        copy.cancelled.or(cancelled);
      }
      copy.purgedEnd = purgedEnd;
      return copy;
    }

    void add(long op, BigDecimal delta) {

      sums.add(end == 0 ? delta : sums.get(end - 1).add(delta));
      ops.add(op);
      end++;
    }

    boolean isEmpty() {
      return first == end;
    }

    BigDecimal sumFrom(int index) {
      if (index == end) {
        return BigDecimal.ZERO;
      }
      BigDecimal total = sums.get(end - 1);
      if (cancelled != null) {
        total = total.subtract(cancelledFrom(cancelled, index));
      }
      return index == 0 ? total : total.subtract(sums.get(index - 1));
    }

    /** Returns the index of the first increment that the op does not dominate. */
    int firstNotDominatedBy(long op, Causality causality) {
      return firstNotMatching(other -> causality.isPast(other, op));
    }

    ChainIncrements transfer(StateCodec codec) {
      ops.transfer(codec);
      sums.transfer(codec);
      end = ops.size();
      first = codec.transfer(first);
      purgedEnd = codec.transfer(purgedEnd);
      cancelled = codec.optional(cancelled, BitSet::new, codec::transfer);
      cancelledSum = codec.transfer(cancelledSum);
      return this;
    }

    /**
     * Tests both ends first, because most ops precede or follow all increments, and a search would
     * read many pages.
     */
    private int firstNotMatching(LongPredicate isInPrefix) {
      if (first == end || isInPrefix.test(ops.get(end - 1))) {
        return end;
      }
      int low = first;
      int high = isInPrefix.test(ops.get(first)) ? end : first;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (isInPrefix.test(ops.get(middle))) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }
  }

  IncrementLog transfer(StateCodec codec) {
    codec.entries(
        byChain, 0, codec::transfer, _ -> new ChainIncrements(), chain -> chain.transfer(codec));
    cancellations =
        codec.optional(cancellations, Cancellations::new, known -> known.transfer(codec));
    return this;
  }
}
