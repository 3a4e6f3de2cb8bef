package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.List;

/** One list element, with its register and its nested containers. */
final class ListElement {
  private static final Node.Slot EMPTY = Node.Slot.of(List.of(Node.empty(ContainerType.REGISTER)));

  private final ListContainer list;
  Slot slot;
  final int id;

  /** The op that inserted the element, which is also the identity of the element. */
  final long op;

  long fingerprint;

  /**
   * The op that started the atomic array of the element, or -1 if the element was inserted
   * individually.
   */
  final long atomicWrite;

  final boolean isInsertOnce;

  /** The op that determines the current position of the element. */
  long placedBy;

  /** The walker id of the current position. */
  int placedAt;

  boolean isDeleted;

  ListElement(ListContainer list, int id, long op, long atomicWrite, boolean isInsertOnce) {
    this.list = list;
    this.id = id;
    this.op = op;
    this.atomicWrite = atomicWrite;
    this.isInsertOnce = isInsertOnce;
    this.placedBy = op;
    this.placedAt = id;
    slot = new Slot();
  }

  ListElement(ListElement original, ListContainer list) {
    this.list = list;
    id = original.id;
    op = original.op;
    fingerprint = original.fingerprint;
    atomicWrite = original.atomicWrite;
    isInsertOnce = original.isInsertOnce;
    placedBy = original.placedBy;
    placedAt = original.placedAt;
    isDeleted = original.isDeleted;
    slot = original.slot.copy(list.causality, list);
  }

  ListElement transfer(StateCodec codec, int firstId) {
    ListElement read =
        new ListElement(
            list,
            firstId,
            codec.transfer(op),
            codec.transfer(atomicWrite),
            codec.transfer(isInsertOnce));
    ListElement element = codec.isReading() ? read : this;
    element.fingerprint = codec.transfer(fingerprint);
    element.placedBy = element.op + codec.transfer(placedBy - op);
    element.placedAt = firstId + codec.transfer(placedAt - id);
    element.slot.transfer(codec, list);
    codec.markLive(Causality.event(op));
    return element;
  }

  void write(long by, Op set) {
    if (!isDeleted) {
      slot.child(ContainerType.REGISTER.number(), list).apply(by, set);
    }
  }

  /** Frees the content of the element. Its former positions still refer to the element. */
  void delete() {
    isDeleted = true;
    slot = new Slot();
  }

  /**
   * Returns the snapshot of the element. If an op has cleared the register itself, the element
   * exists but is empty.
   */
  Node.Slot node() {
    return slot.node(list.causality).orElse(EMPTY);
  }

  Value value() {
    return node().visible().value();
  }
}
