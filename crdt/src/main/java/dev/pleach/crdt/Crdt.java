package dev.pleach.crdt;

import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * A replicated data type whose state is a pure function of a set of events.
 *
 * <p>An implementation must satisfy two laws, which the testkit checks. First, the canonical bytes
 * after {@link #replay} depend only on the set of events, not on their numbering. Second, {@link
 * #advance} gives the same result as {@code replay}, regardless of how the events are split into
 * batches.
 *
 * <p>The type itself is immutable and thread-safe. Its states are not thread-safe.
 *
 * @param <S> the type of the state
 * @param <O> the type of the content of one event
 */
public interface Crdt<S, O> {
  /** Returns the initial state, which contains no events. */
  S empty();

  /**
   * Applies the new events to the state of the first {@code from} events, and returns the state of
   * all events.
   *
   * <p>The method may modify and return the given state, so the caller must not use the given state
   * afterwards. A caller that needs an old state must first copy it by whatever means the type
   * offers.
   *
   * @param state the state of events 0 to {@code from - 1}, with the same numbering as {@code all}
   * @param all all events
   * @param from the number of the first new event
   */
  S advance(S state, Events<O> all, int from);

  /** Computes the state of all events, starting from the empty state. */
  default S replay(Events<O> all) {
    return advance(empty(), all, 0);
  }

  /**
   * Returns the canonical encoding of a state. Two states have equal encodings if and only if they
   * are equivalent.
   */
  byte[] canonicalBytes(S state);

  /**
   * Adapts a state-based CRDT to this interface. The state after an event is the op of the event
   * applied to the join of the states after its parents. The state of the document is the join of
   * the states after its heads.
   *
   * <p>{@code join} must be commutative, associative and idempotent. {@code apply} must be
   * inflationary: its result must be greater than or equal to its input in the order that the join
   * defines. Neither function may modify its arguments. {@code JoinLaws} in the testkit checks all
   * these properties.
   */
  static <T, O> Crdt<Joined<T>, O> ofJoin(
      T empty, Apply<T, O> apply, BinaryOperator<T> join, Function<T, byte[]> canonicalBytes) {
    return new JoinCrdt<>(empty, apply, join, canonicalBytes);
  }

  /** Applies an op to the state that its author saw. */
  @FunctionalInterface
  interface Apply<T, O> {
    /**
     * Returns the state after the op.
     *
     * @param before the state that the author saw
     * @param op the content of the event
     * @param all all events
     * @param event the number of the event that contains the op
     */
    T apply(T before, O op, Events<O> all, int event);
  }
}
