package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the changes of a {@link LocalDocument}, and notifies its listeners in the order of the
 * changes, even if a listener edits the document. Not thread-safe.
 */
final class ChangeListeners {
  private record Change(DocumentSnapshot before, DocumentSnapshot after) {}

  private final Supplier<DocumentSnapshot> content;

  /** Returns the current writer, because a failed edit replaces the writer. */
  private final Supplier<LocalWriter> writer;

  private final Set<Consumer<Change>> contentListeners = new LinkedHashSet<>();
  private final Set<Consumer<byte[]>> updateListeners = new LinkedHashSet<>();
  private final Deque<Runnable> queue = new ArrayDeque<>();
  private boolean isNotifying;
  private int recordings;

  ChangeListeners(Supplier<DocumentSnapshot> content, Supplier<LocalWriter> writer) {
    this.content = content;
    this.writer = writer;
  }

  /** Implements {@link LocalDocument#observe}. */
  Runnable addPatchListener(Supplier<TextUnit> unit, Consumer<List<Patch>> listener) {
    return add(
        contentListeners,
        change -> {
          List<Patch> patches = SnapshotPatches.between(change.before, change.after, unit.get());
          if (!patches.isEmpty()) {
            listener.accept(patches);
          }
        });
  }

  /** Implements {@link LocalDocument#observeText}. */
  Runnable addTextListener(
      Path path, Supplier<TextUnit> unit, Consumer<Patch.SpliceText> listener) {
    return add(
        contentListeners,
        change -> {
          for (Patch patch :
              new TextPatches(path, unit.get())
                  .between(
                      change.before.textNode(path).orElse(Node.OfText.EMPTY),
                      change.after.textNode(path).orElse(Node.OfText.EMPTY))) {
            if (patch instanceof Patch.SpliceText splice) {
              listener.accept(splice);
            }
          }
        });
  }

  /** Implements {@link LocalDocument#observeLocalUpdates}. */
  Runnable addUpdateListener(Consumer<byte[]> listener) {
    // Otherwise, the next edit could join the open commit, and would add no event.
    writer.get().sealedGraph();
    return add(updateListeners, update -> listener.accept(update.clone()));
  }

  private static <T> Runnable add(Set<Consumer<T>> listeners, Consumer<T> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /** Works like {@link #run} for a change that adds only local commits, and reports the commits. */
  boolean runLocal(BooleanSupplier change) {
    if (updateListeners.isEmpty()) {
      return run(change);
    }
    int firstEvent = writer.get().state().eventCount();
    return run(
        () -> {
          try {
            return change.getAsBoolean();
          } finally {
            if (writer.get().state().eventCount() > firstEvent) {
              enqueue(updateListeners, writer.get().signedGraph().since(firstEvent).encode());
            }
          }
        });
  }

  /** Runs a change, notifies the listeners of the content, and returns the change's result. */
  boolean run(BooleanSupplier change) {
    try {
      return contentListeners.isEmpty() ? change.getAsBoolean() : runAndRecord(change);
    } finally {
      notifyListeners();
    }
  }

  private boolean runAndRecord(BooleanSupplier change) {
    DocumentSnapshot before = content.get();
    writer.get().state().causality().setRecording(++recordings);
    try {
      return change.getAsBoolean();
    } finally {
      DocumentSnapshot after = content.get();
      writer.get().state().causality().setRecording(0);
      enqueue(contentListeners, new Change(before, after));
    }
  }

  private <T> void enqueue(Set<Consumer<T>> listeners, T event) {
    for (Consumer<T> listener : listeners) {
      queue.add(
          () -> {
            if (listeners.contains(listener)) {
              listener.accept(event);
            }
          });
    }
  }

  /** Calls all listeners, and then throws the first exception of a listener. */
  private void notifyListeners() {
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
