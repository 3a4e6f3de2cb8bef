package dev.pleach.crdt;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Notifies the listeners of a {@link LocalDocument} in the order of the changes, even if a listener
 * edits the document.
 */
final class ChangeListeners {
  private final Set<BiConsumer<DocumentSnapshot, DocumentSnapshot>> listeners =
      new LinkedHashSet<>();
  private final Deque<Runnable> queue = new ArrayDeque<>();
  private boolean isNotifying;

  boolean isEmpty() {
    return listeners.isEmpty();
  }

  /** Adds a listener, and returns the action that removes the listener. */
  Runnable add(BiConsumer<DocumentSnapshot, DocumentSnapshot> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /** Calls all listeners, and then throws the first exception of a listener. */
  void publish(DocumentSnapshot before, DocumentSnapshot after) {
    listeners.forEach(
        listener ->
            queue.add(
                () -> {
                  if (listeners.contains(listener)) {
                    listener.accept(before, after);
                  }
                }));
    if (isNotifying) {
      return;
    }
    isNotifying = true;
    RuntimeException failure = null;
    try {
      while (!queue.isEmpty()) {
        try {
          queue.remove().run();
        } catch (RuntimeException e) {
          failure = failure == null ? e : failure;
        }
      }
    } finally {
      isNotifying = false;
    }
    if (failure != null) {
      throw failure;
    }
  }
}
