package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.sequence.PersistentList;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.internal.Backports;

/** A member in the snapshot of a set. Members are sorted by their canonical bytes. Immutable. */
public final class SetMember implements PersistentList.Item, Comparable<SetMember> {
  private final byte[] bytes;
  private final Value value;

  SetMember(Value value) {
    this(DagCbor.encode(value), value);
  }

  SetMember(byte[] bytes, Value value) {
    this.bytes = bytes;
    this.value = value;
  }

  public Value value() {
    return value;
  }

  @Override
  public int compareTo(SetMember other) {
    return Backports.compareUnsigned(bytes, other.bytes);
  }
}
