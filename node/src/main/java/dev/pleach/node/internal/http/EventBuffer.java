package dev.pleach.node.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.docdb.Watch;
import dev.pleach.node.internal.text.Json;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Buffers the events of streams until all their readers have taken them. Thread-safe.
 *
 * <p>The readers of one key share one source and one copy of each event, so neither the cost of a
 * write nor the memory grows with the number of clients. A full buffer drops its oldest events.
 *
 * <p>An event is encoded only when a reader sends the event. The versions of a document share their
 * unchanged values, so their JSON can be many times larger than the versions themselves.
 */
final class EventBuffer {
  private static final int BATCH_EVENTS_MAX = 256;

  private final int eventsMax;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Object, EventStream> streams = new HashMap<>();

  /**
   * Starts the watch of a stream. The listener receives a function that builds the JSON of an
   * event.
   */
  @FunctionalInterface
  interface Source {
    Watch start(Consumer<Supplier<JsonNode>> listener);
  }

  /**
   * The result of a read.
   *
   * @param isAfterGap whether the reader has lost events before these events
   */
  record Batch(List<Supplier<byte[]>> events, boolean isAfterGap) {}

  /** Creates a buffer with a limit for the unread events of each stream. */
  EventBuffer(int eventsMax) {
    this.eventsMax = eventsMax;
  }

  /** Returns a reader of the later events of a key. Only the first reader starts its source. */
  Reader open(Object key, Source source) {
    Reader reader;
    lock.lock();
    try {
      reader = new Reader(streams.computeIfAbsent(key, EventStream::new));
    } finally {
      lock.unlock();
    }
    try {
      reader.stream.start(source);
      return reader;
    } catch (RuntimeException e) {
      reader.close();
      throw e;
    }
  }

  private void runLocked(Runnable action) {
    lock.lock();
    try {
      action.run();
    } finally {
      lock.unlock();
    }
  }

  private final class EventStream {
    private final Object key;
    private final Condition added = lock.newCondition();
    private final Map<Long, Event> events = new HashMap<>();
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final CompletableFuture<Watch> watch = new CompletableFuture<>();
    private long end;
    private int readers;
    private boolean isSourceClosed;

    EventStream(Object key) {
      this.key = key;
    }

    void start(Source source) {
      if (!isStarted.getAndSet(true)) {
        try {
          Watch started = source.start(json -> runLocked(() -> add(json)));
          started.onSourceClosed(() -> runLocked(this::onSourceClosed));
          watch.complete(started);
        } catch (RuntimeException e) {
          unregister();
          watch.completeExceptionally(e);
        }
      }
      Watch unused = watch.join();
    }

    private void onSourceClosed() {
      unregister();
      isSourceClosed = true;
      added.signalAll();
    }

    /** Makes the next reader of the key start a new source. */
    void unregister() {
      runLocked(() -> streams.remove(key, this));
    }

    private void add(Supplier<JsonNode> json) {
      if (readers > 0) {
        events.remove(end - eventsMax);
        events.put(end++, new Event(json, readers));
        added.signalAll();
      }
    }
  }

  private static final class Event {
    private final Supplier<JsonNode> json;
    private WeakReference<byte[]> encoded = new WeakReference<>(null);
    private int readersLeft;

    Event(Supplier<JsonNode> json, int readers) {
      this.json = json;
      this.readersLeft = readers;
    }

    /** Returns the same array to all readers that send this event at the same time. */
    synchronized byte[] encode() {
      byte[] bytes = encoded.get();
      if (bytes == null) {
        bytes = Json.encode(json.get());
        encoded = new WeakReference<>(bytes);
      }
      return bytes;
    }
  }

  /** Reads one stream in order, and must be closed once. */
  final class Reader implements AutoCloseable {
    private final EventStream stream;
    private long next;
    private boolean hasEnded;

    private Reader(EventStream stream) {
      this.stream = stream;
      this.next = stream.end;
      stream.readers++;
    }

    /**
     * Returns the next events, or no events after the timeout. The end of the source ends one wait
     * early.
     */
    Batch read(Duration timeout) throws InterruptedException {
      lock.lockInterruptibly();
      try {
        long nanos = timeout.toNanos();
        while (next == stream.end && hasEnded == stream.isSourceClosed && nanos > 0) {
          nanos = stream.added.awaitNanos(nanos);
        }
        hasEnded = stream.isSourceClosed && next == stream.end;
        boolean isAfterGap = next < firstUnread();
        next = firstUnread();
        List<Supplier<byte[]>> batch = new ArrayList<>();
        while (next < stream.end && batch.size() < BATCH_EVENTS_MAX) {
          Event event = Objects.requireNonNull(stream.events.get(next));
          batch.add(event::encode);
          release(next++);
        }
        return new Batch(batch, isAfterGap);
      } finally {
        lock.unlock();
      }
    }

    /** Returns true if the last read has found a closed source and no events. */
    boolean hasEnded() {
      return hasEnded;
    }

    private long firstUnread() {
      return Math.max(next, stream.end - eventsMax);
    }

    private void release(long number) {
      if (--Objects.requireNonNull(stream.events.get(number)).readersLeft == 0) {
        stream.events.remove(number);
      }
    }

    @Override
    public void close() {
      lock.lock();
      try {
        LongStream.range(firstUnread(), stream.end).forEach(this::release);
        if (--stream.readers > 0) {
          return;
        }
        stream.unregister();
      } finally {
        lock.unlock();
      }
      var unused = stream.watch.thenAccept(Watch::close);
    }
  }
}
