package dev.pleach.docdb.internal.watch;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.EventQueue;
import dev.pleach.docdb.internal.QueueBudget;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Collects the latest states of the changed documents of a live query. Beyond the {@link
 * QueueBudget}, the states are dropped, and the query must run again. Thread-safe.
 */
final class PendingChanges implements EventQueue.Overflow {
  private final QueueBudget memory;
  private final EventQueue<Optional<Document>> queue;
  private Map<Value, EventQueue<Optional<Document>>.Entry> byId = new HashMap<>();
  private boolean isIncomplete;

  PendingChanges(QueueBudget memory) {
    this.memory = memory;
    this.queue =
        new EventQueue<>(memory, state -> EventQueue.Size.of(Optional.empty(), state), this);
  }

  void put(Value id, Optional<Document> state) {
    synchronized (this) {
      EventQueue<Optional<Document>>.Entry earlier = byId.get(id);
      if (earlier != null) {
        earlier.replace(state);
      } else if (!isIncomplete) {
        byId.put(id, queue.add(state));
      }
    }
    memory.enforce();
  }

  synchronized boolean isEmpty() {
    return byId.isEmpty() && !isIncomplete;
  }

  /** Removes and returns the states by {@code _id}, or returns empty if states were dropped. */
  synchronized Optional<Map<Value, Optional<Document>>> take() {
    Map<Value, Optional<Document>> states = new HashMap<>();
    byId.forEach((id, entry) -> states.put(id, entry.event()));
    boolean isComplete = !isIncomplete;
    shrink();
    isIncomplete = false;
    return isComplete ? Optional.of(states) : Optional.empty();
  }

  @Override
  public synchronized void shrink() {
    isIncomplete |= !byId.isEmpty();
    byId = new HashMap<>();
    queue.clear();
  }
}
