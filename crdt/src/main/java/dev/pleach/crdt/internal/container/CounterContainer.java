package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.List;

/** Merges a counter, whose value is the sum of the deltas of all distinct ops. */
final class CounterContainer extends Container {
  private final IncrementLog adds;

  CounterContainer(Causality causality) {
    super(ContainerType.COUNTER, causality);
    adds = new IncrementLog(causality);
  }

  private CounterContainer(CounterContainer original, Causality causality) {
    super(original, causality);
    adds = original.adds.copy(causality);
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
    }
  }

  @Override
  void clearOwn(long op) {
    adds.removePast(op);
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
        : new Node.OfCounter(adds.total());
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
  }
}
