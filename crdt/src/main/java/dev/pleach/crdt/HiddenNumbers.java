package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.DecimalIncrements;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.DocumentDeletes;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Finds the sets and increments of numbers that are not visible, but may take effect later. A
 * concurrent edit may override a delete of the document, and a skipped block may be accepted.
 * Removing the key of such a number would cancel these ops permanently.
 */
final class HiddenNumbers {
  private HiddenNumbers() {}

  /** Returns true if the document has a delete or a skipped block. */
  static boolean mayExist(Causality causality) {
    Events<?> events = causality.events();
    return causality.deletes().hasAny()
        || IntStream.range(0, events.size()).anyMatch(event -> !events.counts(event));
  }

  /** Returns true if a number at a path of map keys has a hidden op. Reads the whole history. */
  static boolean existAt(Causality causality, Path path) {
    Events<?> events = causality.events();
    List<Long> visible = new ArrayList<>();
    List<Long> hidden = new ArrayList<>();
    for (int event = 0; event < events.size(); event++) {
      List<Op> runs = events.op(event) instanceof Payload payload ? payload.ops() : List.of();
      long next = Causality.op(event, 0);
      for (Op run : runs) {
        long op = next;
        next += run.opCount();
        if (causality.clearTakesEffect(op) && cancelsNumber(run, path)) {
          if (DocumentDeletes.isDelete(runs)) {
            visible.stream().filter(earlier -> causality.isPast(earlier, op)).forEach(hidden::add);
          } else {
            hidden.removeIf(earlier -> causality.isPast(earlier, op));
          }
          visible.removeIf(earlier -> causality.isPast(earlier, op));
        }
        if (writesNumber(run) && isAt(run.container(), path)) {
          (causality.takesEffect(op) ? visible : hidden).add(op);
        }
      }
    }
    return !hidden.isEmpty();
  }

  private static boolean writesNumber(Op run) {
    int type = run.container().type();
    return (run.kind() == OpKind.SET || run.kind() == OpKind.ADD)
        && (type == ContainerType.NUMBER.number()
            || type == DecimalIncrements.TYPE
            || (type == ContainerType.REGISTER.number()
                && Decimals.isDecimal(run.values().get(0))));
  }

  /**
   * Returns true if an op sets the number, or clears or removes the number or one of its parents.
   */
  private static boolean cancelsNumber(Op run, Path path) {
    if (run.kind() == OpKind.SET) {
      return writesNumber(run) && isAt(run.container(), path);
    }
    if (run.kind() == OpKind.CLEAR) {
      return isAt(run.container(), path) || (!path.isRoot() && cancelsNumber(run, path.parent()));
    }
    return run.kind() == OpKind.REMOVE
        && !path.isRoot()
        && ((run.values().get(0).equals(Value.of(path.last()))
                && isAt(run.container(), path.parent()))
            || cancelsNumber(run, path.parent()));
  }

  private static boolean isAt(ContainerRef container, Path path) {
    return path.isRoot()
        ? container.parent().isEmpty()
        : container.key().equals(Optional.of(Value.of(path.last())))
            && isAt(container.parent().orElseThrow(), path.parent());
  }
}
