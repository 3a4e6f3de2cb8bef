package dev.pleach.docdb.internal.watch;

import dev.pleach.crdt.Patch;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.TextSnapshot;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.TextEvent;
import dev.pleach.docdb.internal.EventQueue;
import dev.pleach.docdb.internal.QueueBudget;
import dev.pleach.replica.internal.ApplicationWarnings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the versions of one text, and delivers them to a listener. Thread-safe.
 *
 * <p>A slow listener must not use unbounded memory. When {@value Watcher#EVENTS_MAX} events are
 * queued, the changes of other writers are therefore merged into the last event. An edit of the
 * watch keeps its own event, because the caller knows its version. Beyond the {@link QueueBudget},
 * all queued changes of other writers are merged.
 */
final class TextEventQueue implements EventQueue.Overflow {
  private static final ApplicationWarnings WARNINGS = ApplicationWarnings.of(TextEventQueue.class);

  private final Path path;
  private final Consumer<TextEvent> listener;
  private final Executor executor;
  private final QueueBudget memory;
  private final EventQueue<Event> queue;

  /** The newest entry, if the queue is not empty. */
  private EventQueue<Event>.@Nullable Entry last;

  private int scheduledTasks;
  private long version = -1;
  private volatile boolean isClosed;

  private record Event(
      long version,
      Supplier<List<Patch>> changes,
      boolean isOwnEdit,
      boolean documentExists,
      TextSnapshot before,
      TextSnapshot after,
      long bytes)
      implements TextEvent {
    Event followedBy(Event next, Path path) {
      TextSnapshot first = before;
      TextSnapshot last = next.after;
      return new Event(
          version,
          () -> List.copyOf(last.patchesSince(first, path)),
          false,
          next.documentExists,
          first,
          last,
          next.bytes);
    }

    /** Returns an event whose texts share their characters with the neighbouring versions. */
    Event withoutCaches() {
      return new Event(
          version,
          changes,
          isOwnEdit,
          documentExists,
          before.withoutCaches(),
          after.withoutCaches(),
          0);
    }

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

  TextEventQueue(Path path, Consumer<TextEvent> listener, Executor executor, QueueBudget memory) {
    this.path = path;
    this.listener = listener;
    this.executor = executor;
    this.memory = memory;
    this.queue = new EventQueue<>(memory, event -> EventQueue.Size.of(event.bytes), this);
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
    // A snapshot may cache its whole text as a string.
    long bytes = 2L * Math.max(before.length(), after.length());
    boolean needsTask;
    synchronized (this) {
      Event event = new Event(version + 1, () -> patches, isOwnEdit, exists, before, after, bytes);
      if (queue.size() >= Watcher.EVENTS_MAX
          && !isOwnEdit
          && last != null
          && !last.event().isOwnEdit()) {
        last.replace(last.event().followedBy(event, path));
      } else {
        version++;
        last = queue.add(event);
      }
      needsTask = scheduledTasks < queue.size();
      scheduledTasks += needsTask ? 1 : 0;
    }
    memory.enforce();
    if (needsTask) {
      executor.execute(this::deliverNext);
    }
  }

  /**
   * An edit of the watch needs the latest version, which its caller knows only from a delivered
   * event or from an earlier edit. The changes of other writers are therefore at the end of the
   * queue, and no caller knows their versions.
   */
  @Override
  public synchronized void shrink() {
    EventQueue<Event>.Entry first = null;
    for (EventQueue<Event>.Entry entry : queue.entries()) {
      if (entry.event().isOwnEdit()) {
        entry.replace(entry.event().withoutCaches());
        first = null;
      } else if (first == null) {
        first = entry;
      }
    }
    if (first != null) {
      mergeFrom(first);
    }
  }

  private void mergeFrom(EventQueue<Event>.Entry first) {
    List<EventQueue<Event>.Entry> entries = queue.entries();
    for (EventQueue<Event>.Entry entry :
        entries.subList(entries.indexOf(first) + 1, entries.size())) {
      first.replace(first.event().followedBy(entry.event(), path));
      entry.remove();
    }
    last = first;
    version = first.event().version();
  }

  boolean isClosed() {
    return isClosed;
  }

  void close() {
    isClosed = true;
  }

  private synchronized Optional<Event> next() {
    scheduledTasks--;
    Optional<Event> next = queue.poll();
    if (queue.size() == 0) {
      last = null;
    }
    return next;
  }

  private void deliverNext() {
    Optional<Event> event = next();
    try {
      if (!isClosed) {
        event.ifPresent(listener);
      }
    } catch (RuntimeException e) {
      WARNINGS.error("the listener of a text failed", e);
    }
  }
}
