package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.NameTokens;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.internal.Backports;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Merges an add-wins set. A value is a member if at least one add of the value is not dominated by
 * a remove of the value. The graph provides the causal context, so no tombstones are stored.
 */
public final class SetContainer extends Container {
  /**
   * The adds of each member, by the canonical bytes of the member. In a document that contains
   * tokens, the key is the token of the member instead. A sorted map is used because untrusted
   * peers choose the members and could force hash collisions.
   */
  private final SortedMap<byte[], Antichain<Value>> members =
      new TreeMap<>(Backports::compareUnsigned);

  /** The content of an add whose member is a token. The instance is compared by identity. */
  private static final Value PURGED = Value.of(new byte[1]);

  /** The current snapshot, or null if the snapshot must be built from all members. */
  private Node.@Nullable OfSet snapshot;

  SetContainer(Causality causality) {
    super(ContainerType.SET, causality);
  }

  private SetContainer(SetContainer original, Causality causality) {
    super(original, causality);
    snapshot = original.snapshot;
    original.members.forEach((key, adds) -> members.put(key, adds.copy()));
  }

  @Override
  public Container copy(Causality newCausality) {
    return new SetContainer(this, newCausality);
  }

  @Override
  void applyOwn(long first, Op run) {
    if (run.kind() == OpKind.ADD && !causality.purges().isBlank(first)) {
      Value value = run.values().get(0);
      byte[] key = keyOf(first, value);
      members
          .computeIfAbsent(key, _ -> new Antichain<>())
          .add(first, causality.purges().isToken(first, value) ? PURGED : value, causality);
      updateSnapshot(key, value, true);
    } else if (run.kind() == OpKind.REMOVE) {
      byte[] key = keyOf(first, run.values().get(0));
      Antichain<Value> adds = members.get(key);
      if (adds != null && adds.removePast(first, causality) && adds.isEmpty()) {
        members.remove(key);
        updateSnapshot(key, run.values().get(0), false);
      }
    }
  }

  /** Returns true if a member has a live add that matches. */
  public boolean isAddedBy(Value member, LongPredicate ops) {
    Antichain<Value> adds =
        members.get(
            DagCbor.encode(
                causality
                    .purges()
                    .nameTokens()
                    .<Value>map(tokens -> tokens.tokenOf(member))
                    .orElse(member)));
    return adds != null && IntStream.range(0, adds.size()).mapToLong(adds::op).anyMatch(ops);
  }

  private void updateSnapshot(byte[] key, Value value, boolean isMember) {
    if (snapshot != null) {
      snapshot = snapshot.with(new SetMember(key, value), isMember);
    }
  }

  private byte[] keyOf(long op, Value member) {
    Optional<NameTokens> tokens = causality.purges().nameTokens();
    return DagCbor.encode(
        tokens.isEmpty() || causality.purges().isToken(op, member)
            ? member
            : tokens.orElseThrow().tokenOf(member));
  }

  /** Returns the member, or null if the member is a token in all its live adds. */
  @SuppressWarnings("ReferenceEquality")
  private static @Nullable Value memberOf(Antichain<Value> adds) {
    for (int i = 0; i < adds.size(); i++) {
      if (adds.content(i) != PURGED) {
        return adds.content(i);
      }
    }
    return null;
  }

  private boolean isShown(Antichain<Value> adds) {
    return !causality.purges().omitsValues() || memberOf(adds) != null;
  }

  @Override
  void clearOwn(long op) {
    snapshot = null;
    members.values().forEach(adds -> adds.removePast(op, causality));
    members.values().removeIf(Antichain::isEmpty);
  }

  @Override
  boolean hasContent() {
    return causality.purges().omitsValues()
        ? members.values().stream().anyMatch(this::isShown)
        : !members.isEmpty();
  }

  @Override
  boolean isDiscardable() {
    return super.isDiscardable() && members.isEmpty();
  }

  @Override
  long greatestOwn() {
    long greatest = -1;
    for (Antichain<Value> adds : members.values()) {
      if (isShown(adds)) {
        greatest = maxOp(greatest, adds.op(adds.greatest(causality)));
      }
    }
    return greatest;
  }

  @Override
  public void collectLive(LiveContent live) {
    for (Antichain<Value> adds : members.values()) {
      Value member = memberOf(adds);
      live.addPurged(member == null);
      if (member != null) {
        live.addName(member);
      }
      for (int i = 0; i < adds.size(); i++) {
        live.addOp(adds.op(i));
      }
    }
  }

  @Override
  Node build() {
    if (snapshot != null) {
      return snapshot;
    }
    List<Value> shown = new ArrayList<>(members.size());
    for (Antichain<Value> adds : members.values()) {
      if (isShown(adds)) {
        Value member = memberOf(adds);
        shown.add(member == null ? DocumentState.PURGED_VALUE : member);
      }
    }
    Node.OfSet built = Node.OfSet.of(shown);
    snapshot = causality.purges().nameTokens().isEmpty() ? built : null;
    return built;
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  void transferOwn(StateCodec codec) {
    codec.entries(
        members,
        new byte[0],
        codec::transfer,
        _ -> new Antichain<>(),
        adds ->
            adds.transfer(
                codec,
                Value.NULL,
                value -> codec.transfer(value == PURGED) ? PURGED : codec.transfer(value)));
  }
}
