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
    new JoinEvaluator<>(this, state, all).advance(from);
    return state;
  }

  @Override
  public byte[] canonicalBytes(Joined<T> state) {
    return bytes.apply(state.value());
  }
}
