package dev.pleach.docdb.internal.watch;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.ChangeListener;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.executor.EvaluationBudget;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues the change events of one watch on the engine thread, and delivers them to the listener.
 *
 * <p>A listener that is slower than the commits must neither delay the engine nor use unbounded
 * memory. When more than {@value #EVENTS_MAX} events are queued, the events of each document are
 * merged into one event from the first state to the last. The listener therefore always receives
 * events that transform the old result into the new result, and the queue contains at most twice as
 * many events as there are affected documents.
 */
final class Watcher {
  static final int EVENTS_MAX = 1_024;
  private static final Logger LOG = LoggerFactory.getLogger(Watcher.class);

  private final Filter filter;
  private final ChangeListener listener;
  private final Executor events;
  private final EvaluationBudget budget;
  private final Lock lock = new ReentrantLock();
  private ArrayDeque<ChangeEvent> queue = new ArrayDeque<>();
  private int mergeThreshold = EVENTS_MAX;

  /** True if the executor has a call of {@link #drain} that has not started. */
  private boolean isDrainScheduled;

  /** True if the queue may contain events that the engine thread had no time to filter. */
  private volatile boolean hasUnfilteredEvents;

  private volatile boolean closed;

  Watcher(Filter filter, ChangeListener listener, Executor events, EvaluationBudget budget) {
    this.budget = budget;
    this.filter = filter;
    this.listener = listener;
    this.events = events;
  }

  /** Queues an event for a changed document, if the change is visible through the filter. */
  void changed(Value id, Optional<Document> before, Optional<Document> after, boolean isLocal) {
    Optional<Optional<ChangeEvent>> filtered =
        hasUnfilteredEvents
            ? Optional.empty()
            : budget.tryEvaluate(() -> filter(id, before, after, isLocal));
    filtered
        .orElseGet(() -> ChangeEvents.of(id, before, after, isLocal))
        .ifPresent(event -> add(event, filtered.isEmpty()));
  }

  private Optional<ChangeEvent> filter(
      Value id, Optional<Document> before, Optional<Document> after, boolean isLocal) {
    return ChangeEvents.of(id, before.filter(this::matches), after.filter(this::matches), isLocal);
  }

  /** A listener cannot receive a failure, so an expression that fails does not match. */
  private boolean matches(Document document) {
    try {
      return filter.matches(document);
    } catch (InvalidQueryException | IllegalStateException e) {
      // The message is omitted, because it contains values that may be confidential.
      LOG.warn(
          "a watch omits a document on which its $expr fails; run the filter as a query to see the cause");
      return false;
    }
  }

  void close() {
    closed = true;
  }

  private void add(ChangeEvent event, boolean isUnfiltered) {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      queue.add(event);
      if (isUnfiltered) {
        hasUnfilteredEvents = true;
      }
      if (queue.size() > mergeThreshold) {
        queue = mergeByDocument(queue);
        mergeThreshold = Math.max(EVENTS_MAX, 2 * queue.size());
      }
      if (!isDrainScheduled) {
        isDrainScheduled = true;
        events.execute(this::drain);
      }
    } finally {
      lock.unlock();
    }
  }

  static ArrayDeque<ChangeEvent> mergeByDocument(Iterable<ChangeEvent> events) {
    Map<Value, ChangeEvent> byId = new LinkedHashMap<>();
    for (ChangeEvent event : events) {
      byId.merge(event.id(), event, ChangeEvents::merge);
    }
    ArrayDeque<ChangeEvent> merged = new ArrayDeque<>(byId.size());
    byId.values().stream()
        .filter(event -> !event.before().equals(event.after()))
        .forEach(merged::add);
    return merged;
  }

  /**
   * Delivers only as many events as are queued now, so that a busy watch cannot starve the other
   * listeners. A later event schedules its own task, and therefore precedes the end of the watch.
   */
  private void drain() {
    Error firstError = null;
    int remaining = startDrain();
    for (ChangeEvent event = next(remaining); event != null; event = next(--remaining)) {
      try {
        notifyListener(event);
      } catch (Error e) {
        if (firstError == null) {
          firstError = e; // The remaining events must precede the later tasks.
        } else {
          LOG.error("a change listener failed", e);
        }
      }
    }
    if (firstError != null) {
      throw firstError;
    }
  }

  /** Lets the next event schedule another task, and returns the number of queued events. */
  private int startDrain() {
    lock.lock();
    try {
      isDrainScheduled = false;
      return queue.size();
    } finally {
      lock.unlock();
    }
  }

  private @Nullable ChangeEvent next(int remaining) {
    lock.lock();
    try {
      if (queue.isEmpty()) {
        hasUnfilteredEvents = false;
      }
      return closed || remaining == 0 ? null : queue.poll();
    } finally {
      lock.unlock();
    }
  }

  private void notifyListener(ChangeEvent event) {
    try {
      if (hasUnfilteredEvents) {
        filter(event.id(), event.before(), event.after(), event.isLocal())
            .filter(any -> !closed)
            .ifPresent(listener::changed);
      } else {
        listener.changed(event);
      }
    } catch (RuntimeException e) {
      LOG.error("a change listener failed", e); // Omits the document, which may be confidential.
    }
  }
}
