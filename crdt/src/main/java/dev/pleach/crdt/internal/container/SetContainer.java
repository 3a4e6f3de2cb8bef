package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Merges an add-wins set. A value is a member if at least one add of the value is not dominated by
 * a remove of the value. The graph provides the causal context, so no tombstones are stored.
 */
final class SetContainer extends Container {
  /**
   * The members, by their canonical bytes. A sorted map is used because untrusted peers choose the
   * members and could force hash collisions.
   */
  private final SortedMap<byte[], Member> members = new TreeMap<>(Arrays::compareUnsigned);

  /**
   * The values that were ever added, by their tokens. Empty unless a purge has replaced names with
   * tokens.
   */
  private final Map<Value, Value> byToken = new HashMap<>(0);

  private record Member(Value value, Antichain<Boolean> adds) {}

  SetContainer(Causality causality) {
    super(ContainerType.SET, causality);
  }

  private SetContainer(SetContainer original, Causality causality) {
    super(original, causality);
    byToken.putAll(original.byToken);
    original.members.forEach(
        (bytes, member) -> members.put(bytes, new Member(member.value(), member.adds().copy())));
  }

  @Override
  public Container copy(Causality newCausality) {
    return new SetContainer(this, newCausality);
  }

  @Override
  void applyOwn(long first, Op run) {
    if (run.kind() == OpKind.ADD && !causality.purges().isBlank(first)) {
      Value value = run.values().get(0);
      members
          .computeIfAbsent(DagCbor.encode(value), bytes -> new Member(value, new Antichain<>()))
          .adds()
          .add(first, true, causality);
      causality
          .purges()
          .nameTokens()
          .ifPresent(tokens -> byToken.put(tokens.tokenOf(value), value));
    } else if (run.kind() == OpKind.REMOVE) {
      Value name = run.values().get(0);
      Value removed = causality.purges().isToken(first, name) ? byToken.get(name) : name;
      byte[] bytes = removed == null ? new byte[0] : DagCbor.encode(removed);
      Member member = members.get(bytes);
      if (member != null && member.adds().removePast(first, causality) && member.adds().isEmpty()) {
        members.remove(bytes);
      }
    }
  }

  @Override
  void clearOwn(long op) {
    members.values().forEach(member -> member.adds().removePast(op, causality));
    members.values().removeIf(member -> member.adds().isEmpty());
  }

  @Override
  boolean hasContent() {
    return !members.isEmpty();
  }

  @Override
  long greatestOwn() {
    long greatest = -1;
    for (Member member : members.values()) {
      greatest = maxOp(greatest, member.adds().op(member.adds().greatest(causality)));
    }
    return greatest;
  }

  @Override
  public void collectLive(LiveContent live) {
    for (Member member : members.values()) {
      live.addName(member.value());
      for (int i = 0; i < member.adds().size(); i++) {
        live.addOp(member.adds().op(i));
      }
    }
  }

  @Override
  Node build() {
    return new Node.OfSet(members.values().stream().map(Member::value).toList());
  }
}
