package dev.pleach.crdt;

import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * Adapts a state-based CRDT to the event-based {@link Crdt} interface. {@link Crdt#ofJoin} creates
 * the instances. The state after a skipped event is the state that its author saw.
 *
 * @param initial the state without any events
 * @param apply applies an op to the state that its author saw
 * @param join returns the least upper bound of two states
 * @param bytes returns the canonical encoding of a state
 */
public record JoinCrdt<T, O>(
    T initial, Apply<T, O> apply, BinaryOperator<T> join, Function<T, byte[]> bytes)
    implements Crdt<Joined<T>, O> {

  @Override
  public Joined<T> empty() {
    return new Joined<>(initial);
  }

  @Override
  public Joined<T> advance(Joined<T> state, Events<O> all, int from) {
    for (int event = from; event < all.size(); event++) {
      T before = initial;
      for (int i = 0; i < all.parentCount(event); i++) {
        before = join.apply(before, state.after.get(all.parent(event, i)));
      }
      T after = all.counts(event) ? apply.apply(before, all.op(event), all, event) : before;
      state.after.add(after);
      state.value = join.apply(state.value, after);
    }
    return state;
  }

  @Override
  public byte[] canonicalBytes(Joined<T> state) {
    return bytes.apply(state.value());
  }
}
