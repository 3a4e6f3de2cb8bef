package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges a counter, whose value is the sum of the deltas of all distinct ops. Of the totals that
 * several undos have restored, only the total with the greatest order key counts.
 */
final class CounterContainer extends Container {
  private final IncrementLog adds;

  /** The amounts of the live adds that restore a total. */
  private final Map<Long, BigDecimal> restored = new HashMap<>();

  /** The op after the last {@link OpKind#KEEP}, or -1. */
  private long restoringOp = -1;

  CounterContainer(Causality causality) {
    super(ContainerType.COUNTER, causality);
    adds = new IncrementLog(causality);
  }

  private CounterContainer(CounterContainer original, Causality causality) {
    super(original, causality);
    adds = original.adds.copy(causality);
    restored.putAll(original.restored);
  }

  @Override
  public Container copy(Causality newCausality) {
    return new CounterContainer(this, newCausality);
  }

  @Override
  void applyOwn(long first, Op run) {
    if (run.kind() == OpKind.ADD && causality.purges().isBlank(first)) {
      adds.addPurged(first);
    } else if (run.kind() == OpKind.ADD && run.values().get(0) instanceof Value.Int delta) {
      adds.add(first, new BigDecimal(delta.big()));
      if (first == restoringOp) {
        restored.put(first, new BigDecimal(delta.big()));
      }
    }
  }

  @Override
  void keep(long op) {
    restoringOp = op + 1;
  }

  private BigDecimal total() {
    if (restored.size() < 2) {
      return adds.total();
    }
    long winner = restored.keySet().stream().filter(adds::isInEffect).reduce(-1L, this::maxOp);
    return restored.entrySet().stream()
        .filter(add -> adds.isInEffect(add.getKey()))
        .filter(add -> Causality.event(add.getKey()) != Causality.event(winner))
        .map(Map.Entry::getValue)
        .reduce(adds.total(), BigDecimal::subtract);
  }

  @Override
  void clearOwn(long op) {
    adds.removePast(op);
    restored.keySet().removeIf(add -> !adds.contains(add));
  }

  @Override
  boolean hasContent() {
    return !adds.isEmpty();
  }

  @Override
  long greatestOwn() {
    return adds.greatest();
  }

  @Override
  Node build() {
    return causality.purges().marksValues() && adds.hasPurged()
        ? Node.purgedValue()
        : new Node.OfCounter(total());
  }

  @Override
  public void collectLive(LiveContent live) {
    adds.forEachOp(live::addOp);
    live.addPurged(adds.hasPurged());
  }

  @Override
  List<IncrementLog> incrementLogs() {
    return List.of(adds);
  }

  @Override
  void transferOwn(StateCodec codec) {
    adds.transfer(codec);
    codec.entries(restored, 0L, codec::transfer, _ -> BigDecimal.ZERO, codec::transfer);
  }
}
