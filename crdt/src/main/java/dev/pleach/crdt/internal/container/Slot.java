package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.internal.graph.Causality;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The containers under one key or in one element: at most one of each type, usually one in all. */
public final class Slot {
  private final List<Container> containers = new ArrayList<>(1);
  private Node.@Nullable Slot shown;

  Slot copy(Causality ofCopy, Container parentOfCopy) {
    Slot copy = new Slot();
    containers.forEach(container -> copy.containers.add(container.copy(ofCopy, parentOfCopy)));
    copy.shown = shown;
    return copy;
  }

  Container child(ContainerType type, Container parent) {
    for (Container container : containers) {
      if (container.type() == type) {
        return container;
      }
    }
    Container made = Container.create(type, parent.causality, parent);
    containers.add(made);
    return made;
  }

  /** Makes what the op dominates inert; what has nothing left goes. */
  void clear(long op) {
    for (Container container : containers) {
      container.clear(op);
    }
    containers.removeIf(Container::isGone);
  }

  void passClear(long op) {
    containers.forEach(container -> container.clear(op));
  }

  /**
   * What is shown: the same object as long as nothing in here changed; nothing if nothing is
   * visible.
   */
  Optional<Node.Slot> node(Causality causality) {
    List<Container> ranked = ranked(causality);
    if (ranked.isEmpty()) {
      shown = null;
    } else if (shown == null || !isSame(shown.candidates(), ranked)) {
      shown =
          new Node.Slot(
              ranked.size() == 1
                  ? List.of(ranked.get(0).node())
                  : ranked.stream().map(Container::node).toList());
    }
    return shown();
  }

  /** What was shown when somebody last asked for the present. */
  public Optional<Node.Slot> shown() {
    return Optional.ofNullable(shown);
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isSame(List<Node> before, List<Container> after) {
    boolean same = before.size() == after.size();
    for (int i = 0; same && i < before.size(); i++) {
      same = before.get(i) == after.get(i).node();
    }
    return same;
  }

  boolean isEmpty() {
    return containers.isEmpty();
  }

  boolean isVisible() {
    for (Container container : containers) {
      if (container.isVisible()) {
        return true;
      }
    }
    return false;
  }

  /** The container that is shown. */
  Optional<Container> first(Causality causality) {
    return ranked(causality).stream().findFirst();
  }

  /** The visible containers, greatest order key first. */
  List<Container> ranked(Causality causality) {
    if (containers.size() == 1) {
      return containers.get(0).isVisible() ? containers : List.of();
    }
    List<Container> visible =
        new ArrayList<>(containers.stream().filter(Container::isVisible).toList());
    visible.sort((left, right) -> compare(left, right, causality));
    return visible;
  }

  /**
   * Puts the greatest order key first, and a mere sum last: 100 pieces, of which somebody sells one
   * while others write "sold out", are not -1. A list or text may have content and none: where a
   * delete of the document was overruled, whoever deleted it again did not see what is left.
   */
  private static int compare(Container left, Container right, Causality causality) {
    if (left.isMereSum() != right.isMereSum()) {
      return left.isMereSum() ? 1 : -1;
    }
    long leftOp = left.greatest();
    long rightOp = right.greatest();
    if (leftOp < 0 && rightOp < 0) {
      return left.type().compareTo(right.type());
    }
    return leftOp < 0 || rightOp < 0
        ? Long.compare(rightOp, leftOp)
        : causality.compare(rightOp, leftOp);
  }
}
