package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.PurgeTracker;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Merges a number. The value is the undominated write with the greatest order key (0 if there is
 * none), plus all increments that are not in the causal past of that write. An increment in the
 * past of one write may be concurrent with another write, so increments are retained until a delete
 * dominates them.
 */
final class NumberContainer extends Container {
  /** The live writes. A write whose value is purged is empty, but still replaces earlier writes. */
  private final LiveWrites<Optional<BigDecimal>> writes;

  private final IncrementLog adds;

  NumberContainer(Causality causality) {
    super(ContainerType.NUMBER, causality);
    writes = new LiveWrites<>();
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
      Optional<BigDecimal> value = isPurged ? Optional.empty() : Numbers.exact(run.values().get(0));
      if (isPurged || value.isPresent()) {
        writes.add(first, value, causality);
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
  void clearOwn(long op) {
    writes.removePast(op, causality);
    adds.removePast(op);
  }

  private boolean isPresent(int write) {
    return writes.content(write).isPresent();
  }

  private boolean hasPurged() {
    return adds.hasPurged() || writes.greatest(causality, write -> !isPresent(write)) >= 0;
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
    return greatestWrite() < 0;
  }

  private int greatestWrite() {
    PurgeTracker purges = causality.purges();
    return purges.hasPurged() && !purges.marksValues()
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
    return writes
        .content(write)
        .orElse(BigDecimal.ZERO)
        .add(adds.totalNotDominatedBy(writes.op(write)));
  }

  @Override
  public void collectLive(LiveContent live) {
    for (int i = 0; i < writes.size(); i++) {
      live.addOp(writes.op(i));
    }
    adds.forEachOp(live::addOp);
    live.addPurged(hasPurged());
  }
}
