package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Container;
import dev.pleach.crdt.internal.container.Numbers;
import dev.pleach.crdt.internal.container.Slot;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;

/**
 * Cancels the increments of a step by name (docs/spec/data.md#cancellations). Each cancellation is
 * followed by the opposite increment, which only the former rules apply.
 */
final class IncrementUndo {
  private final DocumentState state;
  private final OpWriter out;

  /**
   * The numbers whose increments need no subtraction, each identified by its container of decimal
   * increments, and the containers around them.
   */
  private final Set<ContainerRef> handled = new HashSet<>();

  IncrementUndo(DocumentState state, OpWriter out) {
    this.state = state;
    this.out = out;
  }

  /**
   * Cancels the increments and cancellations that are still in effect, in the consecutive blocks of
   * one author.
   */
  void cancel(int first, int last) {
    Events<?> events = state.causality().events();
    IntPredicate isOfStep =
        event ->
            event >= first
                && (event == last || events.isAncestor(event, last))
                && (event == first || events.isAncestor(first, event));
    List<Runnable> writes = new ArrayList<>();
    for (int event = first; event <= last; event++) {
      long op = Causality.op(event, 0);
      for (Op run :
          isOfStep.test(event) && events.op(event) instanceof Payload payload
              ? payload.ops()
              : List.<Op>of()) {
        if (run.kind() == OpKind.ADD && run.container().parent().isPresent()) {
          plan(op, run, other -> isOfStep.test(Causality.event(other))).ifPresent(writes::add);
        }
        op += run.opCount();
      }
    }
    writes.forEach(Runnable::run);
  }

  private Optional<Runnable> plan(long op, Op add, LongPredicate isOfStep) {
    Slot slot = slotOf(add.container(), op).orElse(null);
    Optional<Value> opposite = opposite(add.values().get(0));
    if (slot == null || opposite.isEmpty() || !slot.isCancellable(op)) {
      return Optional.empty();
    }
    ContainerRef container = absolute(add.container(), op);
    for (ContainerRef at = container; at.parent().isPresent(); at = at.parent().get()) {
      handled.add(at.equals(container) ? at.decimalIncrements() : at);
    }
    // A cancellation of the step's own increment must stay, because the increment is reverted too.
    if (!slot.isInEffect(op) || slot.cancelsAny(op, isOfStep)) {
      return Optional.empty();
    }
    return Optional.of(
        () ->
            out.emitPair(
                new Op(OpKind.CANCEL, container, 0, 1, List.of(refOf(op)), List.of(), ""),
                Op.value(OpKind.ADD, container, opposite.get())));
  }

  private static Optional<Value> opposite(Value amount) {
    return Decimals.isDecimal(amount)
        ? Decimals.toOperand(amount).map(BigDecimal::negate).map(Decimals::toValue)
        : Numbers.exact(amount).map(BigDecimal::negate).map(Numbers::toValue);
  }

  private Optional<Slot> slotOf(ContainerRef ref, long op) {
    return containerOf(ref.parent().orElseThrow(), op)
        .flatMap(parent -> parent.existingSlot(ref, op));
  }

  private Optional<Container> containerOf(ContainerRef ref, long op) {
    return ref.parent().isEmpty()
        ? state.visibleContainer(Path.ROOT)
        : containerOf(ref.parent().get(), op).flatMap(parent -> parent.existingChild(ref, op));
  }

  /** Converts the references to ops of the increment's own block. */
  private ContainerRef absolute(ContainerRef ref, long op) {
    if (ref.parent().isEmpty()) {
      return ref;
    }
    ContainerRef parent = absolute(ref.parent().get(), op);
    return ref.key().isPresent()
        ? parent.child(ref.key().get(), ref.type())
        : parent.child(
            refOf(state.causality().resolve(ref.element().orElseThrow(), op).orElseThrow()),
            ref.type());
  }

  private OpRef refOf(long op) {
    return OpRef.of(
        state.causality().events().id(Causality.event(op)).digest(), Causality.number(op));
  }

  /** Returns true if the step's increments at a location are cancelled. */
  boolean isCancelled(ThreeWayMerge.Location place) {
    OpWriter.Target number = place.target(ContainerType.NUMBER);
    return !handled.isEmpty()
        && number.depth > 0
        && handled.contains(number.ref().decimalIncrements());
  }

  /** Returns true if the map at a location contains a cancelled increment of the step. */
  boolean isCancelledInMap(ThreeWayMerge.Location place) {
    return !handled.isEmpty() && handled.contains(place.target(ContainerType.MAP).ref());
  }

  /** Lets a list or map that the step has created vanish while it is empty. */
  void cancelMakes(OpWriter.Target container, int step) {
    container.emit(
        ref ->
            new Op(OpKind.CANCEL, ref, 0, 1, List.of(refOf(Causality.op(step, 0))), List.of(), ""));
  }
}
