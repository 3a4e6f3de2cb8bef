package dev.pleach.docdb.internal;

import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.ChangeListener;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A listener that takes the events from the queue of its watch, at its own speed and on its own
 * thread. A copy in a second queue could not be deferred. The watch merges the events of such a
 * listener only beyond the {@link QueueBudget}.
 */
public interface PullListener extends ChangeListener {
  /**
   * Signals new events, on the listener thread.
   *
   * @param events removes and returns the next event, or returns empty until the next signal. Only
   *     one thread at a time may call the supplier.
   */
  void available(Supplier<Optional<ChangeEvent>> events);

  /** Is never called. */
  @Override
  default void changed(ChangeEvent event) {
    throw new UnsupportedOperationException("the listener takes its events itself");
  }
}
