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
public final class ClearedContainers {
  /** Containers that were cleared, and keys that were removed from a map. */
  private final Set<Object> cleared = new HashSet<>(0);

  private record Key(ContainerRef map, Value key) {}

  public void add(Op op) {
    if (op.kind() == OpKind.CLEAR) {
      cleared.add(op.container());
    } else if (op.kind() == OpKind.REMOVE) {
      cleared.add(new Key(op.container(), op.values().get(0)));
    }
  }

  /** Returns true if the container or one of its ancestors was cleared. */
  public boolean contains(ContainerRef container) {
    Optional<ContainerRef> at = cleared.isEmpty() ? Optional.empty() : Optional.of(container);
    while (at.isPresent() && !isCleared(at.get())) {
      at = at.get().parent();
    }
    return at.isPresent();
  }

  private boolean isCleared(ContainerRef at) {
    boolean isKeyRemoved =
        at.parent().isPresent()
            && at.key().isPresent()
            && cleared.contains(new Key(at.parent().get(), at.key().get()));
    return isKeyRemoved || cleared.contains(at);
  }
}
