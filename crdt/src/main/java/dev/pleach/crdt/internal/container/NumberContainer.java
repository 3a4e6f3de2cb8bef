package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Merges a number. The value is the undominated write with the greatest order key (0 if there is
 * none), plus all increments that are not in the causal past of that write. An increment in the
 * past of one write may be concurrent with another write, so increments are retained until a delete
 * dominates them.
 */
final class NumberContainer extends Container {
  /**
   * The content of a write whose value is purged. The write counts as zero, and still replaces
   * earlier writes. The instance is compared by identity.
   */
  private static final BigDecimal PURGED = new BigDecimal("0");

  private final LiveWrites<BigDecimal> writes;
  private final IncrementLog adds;

  NumberContainer(Causality causality) {
    super(ContainerType.NUMBER, causality);
    writes = new LiveWrites<>();
    adds = new IncrementLog(causality);
  }

  /** Restores a number from its {@link #soleWrite} and its node. */
  NumberContainer(Container parent, long write, Node.OfNumber node) {
    super(parent, node);
    writes = new LiveWrites<>();
    writes.append(write, node.values().get(0));
    adds = new IncrementLog(causality);
  }

  private NumberContainer(NumberContainer original, Causality causality) {
    super(original, causality);
    writes = original.writes.copy();
    adds = original.adds.copy(causality);
  }

  @Override
  public Container copy(Causality newCausality) {
    return new NumberContainer(this, newCausality);
  }

  @Override
  void applyOwn(long first, Op run) {
    boolean isPurged = causality.purges().isBlank(first);
    if (run.kind() == OpKind.SET) {
      Optional<BigDecimal> value =
          isPurged ? Optional.of(PURGED) : Numbers.exact(run.values().get(0));
      if (value.isPresent()) {
        writes.add(first, value.get(), causality);
      }
    } else if (run.kind() == OpKind.ADD && isPurged) {
      adds.addPurged(first);
    } else if (run.kind() == OpKind.ADD) {
      Numbers.exact(run.values().get(0)).ifPresent(v -> adds.add(first, v));
    } else if (run.kind() == OpKind.AT_LEAST || run.kind() == OpKind.AT_MOST) {
      writes.declareBound(first, run.kind());
    }
  }

  @Override
  long soleWrite() {
    boolean hasIncrements = adds.hasEntries() || adds.hasCancellations();
    boolean isSole = writes.isOnePlainWrite() && !hasIncrements && !hasMakeOrKeep();
    return isSole && isPresent(0) ? writes.op(0) : -1;
  }

  @Override
  void clearOwn(long op) {
    writes.removePast(op, causality);
    adds.removePast(op);
  }

  @SuppressWarnings("ReferenceEquality")
  private boolean isPresent(int write) {
    return writes.content(write) != PURGED;
  }

  /** Returns true if a purged write or step is a part of the value or of a conflict. */
  private boolean hasPurged() {
    for (int i = 0; i < writes.size(); i++) {
      if (!isPresent(i) || adds.hasPurgedNotDominatedBy(writes.op(i))) {
        return true;
      }
    }
    return writes.isEmpty() && adds.hasPurged();
  }

  @Override
  boolean hasContent() {
    if (writes.isEmpty()) {
      return !adds.isEmpty();
    }
    return !hasOnlyIncrements() || adds.anyNotDominatedBy(writes.op(writes.greatest(causality)));
  }

  @Override
  boolean isDiscardable() {
    return super.isDiscardable() && writes.isEmpty();
  }

  @Override
  boolean hasOnlyIncrements() {
    return causality.purges().omitsValues() ? greatestWrite() < 0 : writes.isEmpty();
  }

  private int greatestWrite() {
    return causality.purges().omitsValues()
        ? writes.greatest(causality, this::isPresent)
        : writes.greatest(causality);
  }

  @Override
  long greatestOwn() {
    int write = greatestWrite();
    return maxOp(write < 0 ? -1 : writes.op(write), adds.isEmpty() ? -1 : adds.greatest());
  }

  @Override
  Node build() {
    if (causality.purges().marksValues() && hasPurged()) {
      return Node.purgedValue();
    }
    if (writes.isEmpty()) {
      return new Node.OfNumber(List.of(adds.total()), 0);
    }
    if (writes.size() == 1 || hasOnlyIncrements()) {
      int write = writes.greatest(causality);
      return new Node.OfNumber(List.of(totalAfter(write)), causality.fingerprint(writes.op(write)));
    }
    List<BigDecimal> totals = new ArrayList<>(writes.size());
    for (int i = 0; i < writes.size(); i++) {
      totals.add(totalAfter(i));
    }
    List<Integer> ranked =
        writes.outcomes(Comparator.comparing(totals::get), causality, this::isPresent);
    return new Node.OfNumber(
        ranked.stream().map(totals::get).toList(), causality.fingerprint(writes.op(ranked.get(0))));
  }

  private BigDecimal totalAfter(int write) {
    return writes.content(write).add(adds.totalNotDominatedBy(writes.op(write)));
  }

  /**
   * Returns the sum of the increments that an op does not dominate, or an empty optional if there
   * is no such increment.
   */
  Optional<Value> incrementsNotDominatedBy(long op) {
    return adds.totalNotDominatedByAny(List.of(op)).map(Numbers::toValue);
  }

  @Override
  long visibleWrite() {
    for (int i = 0; i < writes.size(); i++) {
      if (node().write() == causality.fingerprint(writes.op(i))) {
        return writes.op(i);
      }
    }
    return -1;
  }

  @Override
  public void collectLive(LiveContent live) {
    for (int i = 0; i < writes.size(); i++) {
      live.addOp(writes.op(i));
    }
    adds.forEachOp(live::addOp);
    live.addPurged(hasPurged());
  }

  @Override
  List<IncrementLog> incrementLogs() {
    return List.of(adds);
  }

  @Override
  LongStream writeOps() {
    return IntStream.range(0, writes.size()).mapToLong(writes::op);
  }

  LiveWrites<?> writes() {
    return writes;
  }

  /** Returns the value of each write with its increments, by op. */
  Map<Long, Value> totals() {
    return IntStream.range(0, writes.size())
        .filter(this::isPresent)
        .boxed()
        .collect(Collectors.toMap(writes::op, write -> Numbers.toValue(totalAfter(write))));
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  void transferOwn(StateCodec codec) {
    adds.transfer(codec);
    writes.transfer(
        codec, PURGED, value -> codec.transfer(value == PURGED) ? PURGED : codec.transfer(value));
  }
}
