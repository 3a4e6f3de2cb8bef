package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.graph.Causality;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies the ops of a block to a container and its descendants. */
public final class BlockApplier {
  private final Container top;
  private final ContainerRef ref;

  /**
   * Creates an applier for the container {@code top}. Ops on containers outside its subtree are
   * ignored.
   */
  public BlockApplier(Container top, ContainerRef ref) {
    this.top = top;
    this.ref = ref;
  }

  /** Applies consecutive ops of a block, which start at an op number. */
  public void apply(int event, int firstNumber, List<Op> ops) {
    if (ops.size() == 1) {
      long only = Causality.op(event, firstNumber);
      find(ops.get(0).container(), only).ifPresent(container -> container.apply(only, ops.get(0)));
      return;
    }
    Map<ContainerRef, Container> found = new IdentityHashMap<>(4);
    ClearedContainers cleared = new ClearedContainers();
    int number = firstNumber;
    Op previous = null;
    for (Op op : ops) {
      long first = Causality.op(event, number);
      Container container = found.get(op.container());
      if (container == null) {
        container = find(op.container(), first).orElse(null);
      }
      if (container != null && previous != null && isCancellation(previous, op, first)) {
        container.cancel(
            first, top.causality.resolve(previous.references().get(0), first).orElse(-1L));
      } else if (container != null) {
        container.apply(first, op);
        if (op.kind() == OpKind.MAKE && cleared.contains(op.container())) {
          beginAtomicWrite(container, first);
        }
        found.put(op.container(), container);
      }
      cleared.add(op);
      if (op.values().isEmpty() || op.kind() == OpKind.REMOVE) {
        // The op may delete containers, which invalidates the cached lookups.
        found.clear();
      }
      number += op.opCount();
      previous = op;
    }
  }

  private boolean isCancellation(Op previous, Op add, long op) {
    return previous.kind() == OpKind.CANCEL
        && add.kind() == OpKind.ADD
        && previous.container().equals(add.container())
        && top.causality.followsCurrentRules(op);
  }

  @SuppressWarnings("ReferenceEquality") // The top map is one instance.
  private void beginAtomicWrite(Container container, long make) {
    if (container instanceof ListContainer list) {
      list.beginAtomicWrite(make);
    } else if (container instanceof MapContainer map && container != top) {
      map.beginAtomicWrite(make);
    }
  }

  public Optional<Container> find(ContainerRef wanted, long op) {
    boolean isTop = wanted.parent().isEmpty() || ref.parent().isPresent();
    if (isTop && wanted.equals(ref)) {
      return Optional.of(top);
    }
    return wanted.parent().flatMap(parent -> find(parent, op)).flatMap(at -> at.child(wanted, op));
  }
}
