package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.Events;
import dev.pleach.crdt.internal.codec.StateCodec;
import java.util.OptionalLong;

/**
 * Computes the time of each event. Among concurrently written values, the value with the latest
 * time wins.
 *
 * <p>The time of an event is the greatest timestamp ({@link dev.pleach.crdt.OpKind#TIME}) in the
 * event and its causal past, or 0 if there is none. An event is therefore never earlier than its
 * ancestors, even if clocks are wrong, and events with and without a timestamp share one order.
 */
public final class EventTimes {

  /**
   * The time of each event, in seconds, as an unsigned value. The list is empty until the first
   * timestamp arrives.
   */
  private IntList times = new IntList();

  private long newest;

  EventTimes copy() {
    EventTimes copy = new EventTimes();
    copy.times = times.copy();
    copy.newest = newest;
    return copy;
  }

  /** Processes the next event, whose block may have a timestamp. */
  public void add(Events<?> events, int event, OptionalLong timestamp) {
    if (timestamp.isEmpty() && newest == 0) {
      return;
    }
    long time = timestamp.orElse(0);
    for (int i = 0; i < events.parentCount(event); i++) {
      time = Math.max(time, at(events.parent(event, i)));
    }
    while (times.size() < event) {
      times.add(0);
    }
    times.add((int) time);
    newest = Math.max(newest, time);
  }

  /** Returns the time of an event, in seconds since 1970-01-01T00:00Z. */
  public long at(int event) {
    return event < times.size() ? Integer.toUnsignedLong(times.get(event)) : 0;
  }

  /**
   * Returns the time that a new event without a timestamp inherits if it depends on all existing
   * events.
   */
  public long newest() {
    return newest;
  }

  void transfer(StateCodec codec) {
    times.transfer(codec);
    newest = codec.transfer(newest);
  }
}
