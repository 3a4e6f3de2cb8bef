package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.Numbers;
import dev.pleach.crdt.internal.container.Slot;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reverts the increments that a step has made to one number or counter, and preserves the
 * increments of other steps.
 */
record NumberInverse(Inverse inverse, EditedValue value) {

  private List<StepOps.Run> increments() {
    return value.ops().runs.stream()
        .filter(
            run ->
                run.op().kind() == OpKind.ADD
                    && run.type() != ContainerType.SET.number()
                    && Decimals.isNumber(run.op().values().get(0)))
        .toList();
  }

  /**
   * Cancels the step's increments and cancellations by name (docs/spec/data.md#cancellations).
   *
   * @return the increments that the number no longer contains as ops
   */
  List<StepOps.Run> cancelIncrements() {
    List<StepOps.Run> missing = new ArrayList<>();
    Slot slot = value.slot();
    Set<Integer> made = new TreeSet<>();
    for (StepOps.Run add : increments()) {
      if (!inverse.canCancel() || !slot.isCancellable(add.first())) {
        missing.add(add);
      } else if (slot.isInEffect(add.first())
          && !slot.cancelsAny(add.first(), op -> inverse.others.isInStep(Causality.event(op)))) {
        slot.find(add.type())
            .filter(number -> number.greatestMake() >= 0)
            .ifPresent(_ -> made.add(add.type()));
        inverse.out.emitCancel(
            target(add.type()), add.first(), Optional.of(opposite(add.op().values().get(0))));
      }
    }
    // A cancel also removes the make that keeps a number without increments visible.
    made.forEach(type -> target(type).emitPlain(OpKind.MAKE));
    return missing;
  }

  private Target target(int type) {
    return ContainerType.of(type)
        .map(value.now()::target)
        .orElseGet(() -> value.now().target(ContainerType.NUMBER).decimalIncrements());
  }

  private static Value opposite(Value amount) {
    return Decimals.isDecimal(amount)
        ? Decimals.toValue(Decimals.toOperand(amount).orElseThrow().negate())
        : Numbers.toValue(Numbers.exact(amount).orElseThrow().negate());
  }

  /** Cancels the step's increments, or subtracts them from a copy of their number. */
  void revertIncrements() {
    List<StepOps.Run> missing = cancelIncrements();
    Replacements replacements = value.replacements();
    // A number that a revert has set includes the increments of other steps.
    missing.removeIf(add -> replacements.overwriteByEdit(add.first()));
    if (missing.isEmpty()
        || (inverse.canCancel() && !replacements.isCopied())
        || EditedValue.areSame(value.before(), value.after())) {
      return;
    }
    List<Node> now = value.now().nodes();
    if (!now.isEmpty()
        && value.isUnchanged()
        && (replacements.isCopied() || value.before().isEmpty())) {
      // A subtraction would restore neither an absent value, nor the type and the scale.
      inverse.replace(value, value.before().stream().findFirst());
    } else if (now.isEmpty()
        ? value.after().isEmpty()
        : now.get(0).isNumber() && !replacements.mayHideWrite()) {
      missing.forEach(add -> add(add.type(), opposite(add.op().values().get(0))));
    }
  }

  private void add(int type, Value amount) {
    Node now = value.now().nodes().stream().findFirst().orElse(null);
    if (Decimals.isDecimal(amount) || (now != null && now.isDecimal())) {
      value.now().addDecimal(Decimals.toOperand(amount).orElseThrow());
    } else if (now instanceof Node.OfRegister) {
      value.now().target(ContainerType.REGISTER).emitPlain(OpKind.CLEAR);
      value.now().target(ContainerType.NUMBER).emitValue(OpKind.SET, now.value());
      value.now().target(ContainerType.NUMBER).emitValue(OpKind.ADD, amount);
    } else {
      target(now == null ? type : now.type().number()).emitValue(OpKind.ADD, amount);
    }
  }
}
