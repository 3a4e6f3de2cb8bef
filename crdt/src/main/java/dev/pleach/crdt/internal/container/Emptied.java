package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.dag.Value;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks the containers that the ops of one block have cleared so far. If a block creates a list at
 * a location that it has cleared, the list is written <em>atomically</em>: the elements that the
 * block then inserts form one value instead of independent elements.
 */
public final class Emptied {
  /** Containers that were cleared, and keys that were removed from a map. */
  private final Set<Object> emptied = new HashSet<>(0);

  private record Key(ContainerRef map, Value key) {}

  public void add(Op op) {
    if (op.kind() == OpKind.CLEAR) {
      emptied.add(op.container());
    } else if (op.kind() == OpKind.REMOVE) {
      emptied.add(new Key(op.container(), op.values().get(0)));
    }
  }

  /** Returns true if the container or one of its ancestors was cleared. */
  public boolean contains(ContainerRef container) {
    Optional<ContainerRef> at = emptied.isEmpty() ? Optional.empty() : Optional.of(container);
    while (at.isPresent() && !isEmptied(at.get())) {
      at = at.get().parent();
    }
    return at.isPresent();
  }

  private boolean isEmptied(ContainerRef at) {
    boolean isKeyRemoved =
        at.parent().isPresent()
            && at.key().isPresent()
            && emptied.contains(new Key(at.parent().get(), at.key().get()));
    return isKeyRemoved || emptied.contains(at);
  }
}
