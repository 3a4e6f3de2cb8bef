package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.graph.Causality;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Merges a number. The value is the undominated write with the greatest order key (0 if there is
 * none), plus all increments that are not in the causal past of that write. An increment in the
 * past of one write may be concurrent with another write, so increments are retained until a delete
 * dominates them.
 */
final class NumberContainer extends Container {
  private final LiveWrites<BigDecimal> writes;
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
    if (run.kind() == OpKind.SET) {
      Numbers.exact(run.values().get(0)).ifPresent(v -> writes.add(first, v, causality));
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

  @Override
  boolean hasContent() {
    return !writes.isEmpty() || !adds.isEmpty();
  }

  @Override
  boolean hasOnlyIncrements() {
    return writes.isEmpty();
  }

  @Override
  long greatestOwn() {
    int write = writes.greatest(causality);
    return maxOp(write < 0 ? -1 : writes.op(write), adds.isEmpty() ? -1 : adds.greatest());
  }

  @Override
  Node build() {
    if (writes.isEmpty()) {
      return new Node.OfNumber(List.of(adds.total()), 0);
    }
    if (writes.size() == 1) {
      BigDecimal total = writes.content(0).add(adds.totalNotDominatedBy(writes.op(0)));
      return new Node.OfNumber(List.of(total), causality.fingerprint(writes.op(0)));
    }
    List<BigDecimal> totals = new ArrayList<>(writes.size());
    for (int i = 0; i < writes.size(); i++) {
      totals.add(writes.content(i).add(adds.totalNotDominatedBy(writes.op(i))));
    }
    List<Integer> ranked = writes.outcomes(Comparator.comparing(totals::get), causality);
    return new Node.OfNumber(
        ranked.stream().map(totals::get).toList(), causality.fingerprint(writes.op(ranked.get(0))));
  }
}
