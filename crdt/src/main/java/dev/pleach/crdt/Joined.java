package dev.pleach.crdt;

import java.util.ArrayList;
import java.util.List;

/**
 * The state of a CRDT that was created by {@link Crdt#ofJoin}. The state stores one value per
 * event, because any event may become the parent of a new event.
 *
 * @param <T> the state type of the state-based CRDT
 */
public final class Joined<T> {
  final List<T> after = new ArrayList<>();
  T value;

  Joined(T empty) {
    value = empty;
  }

  /** Returns the join of the states after all events. */
  public T value() {
    return value;
  }
}
