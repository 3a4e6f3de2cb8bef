package dev.pleach.docdb.internal.watch;

import dev.pleach.crdt.Patch;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.TextSnapshot;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.TextEvent;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Numbers the versions of one text, and delivers them to a listener. Thread-safe.
 *
 * <p>A slow listener must not use unbounded memory. When {@value Watcher#EVENTS_MAX} events are
 * queued, the changes of other writers are therefore merged into the last event. An edit of the
 * watch keeps its own event, because the caller knows its version.
 */
final class TextEventQueue {
  private static final Logger LOG = LoggerFactory.getLogger(TextEventQueue.class);

  private final Path path;
  private final Consumer<TextEvent> listener;
  private final Executor executor;
  private final ArrayDeque<Event> queue = new ArrayDeque<>();
  private long version = -1;
  private volatile boolean isClosed;

  private record Event(
      long version,
      Supplier<List<Patch>> changes,
      boolean isOwnEdit,
      boolean documentExists,
      TextSnapshot before,
      TextSnapshot after)
      implements TextEvent {
    @Override
    public List<Patch> patches() {
      return changes.get();
    }

    @Override
    public String text() {
      return after.text();
    }

    @Override
    public List<Document> spans() {
      return after.spans().stream()
          .map(span -> ApiBridge.mergedDocument((Value.MapValue) span))
          .toList();
    }
  }

  TextEventQueue(Path path, Consumer<TextEvent> listener, Executor executor) {
    this.path = path;
    this.listener = listener;
    this.executor = executor;
  }

  /** Returns the latest version, or -1 before the first event. */
  synchronized long version() {
    return version;
  }

  void add(
      TextSnapshot before,
      TextSnapshot after,
      List<Patch> patches,
      boolean exists,
      boolean isOwnEdit) {
    synchronized (this) {
      if (queue.size() >= Watcher.EVENTS_MAX && !isOwnEdit && !queue.getLast().isOwnEdit()) {
        TextSnapshot first = queue.removeLast().before();
        queue.add(
            new Event(
                version,
                () -> List.copyOf(after.patchesSince(first, path)),
                false,
                exists,
                first,
                after));
        return;
      }
      queue.add(new Event(++version, () -> patches, isOwnEdit, exists, before, after));
    }
    executor.execute(this::deliverNext);
  }

  boolean isClosed() {
    return isClosed;
  }

  void close() {
    isClosed = true;
  }

  private synchronized Event next() {
    return queue.removeFirst();
  }

  private void deliverNext() {
    Event event = next();
    try {
      if (!isClosed) {
        listener.accept(event);
      }
    } catch (RuntimeException e) {
      LOG.error("the listener of a text failed", e);
    }
  }
}
