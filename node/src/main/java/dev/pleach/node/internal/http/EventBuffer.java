package dev.pleach.node.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.docdb.Watch;
import dev.pleach.node.internal.text.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Buffers the events of streams until all their readers have taken them. Thread-safe.
 *
 * <p>The readers of one key share one source and one encoded copy of each event, so neither the
 * cost of a write nor the memory grows with the number of clients. A full buffer drops its oldest
 * events.
 */
final class EventBuffer {
  /** The estimated heap of an event without its JSON. */
  private static final int OVERHEAD_BYTES = 160;

  /** A reader takes no further event after this many bytes. */
  private static final int BATCH_BYTES = 16 << 10;

  private final int eventsMax;
  private final long bytesMax;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Object, EventStream> streams = new HashMap<>();
  private final Set<Event> oldestFirst = new LinkedHashSet<>();
  private long bytes;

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
  record Batch(List<byte[]> events, boolean isAfterGap) {}

  /**
   * Creates a buffer with limits for the events of one stream, and for the bytes of all streams.
   */
  EventBuffer(int eventsMax, long bytesMax) {
    this.eventsMax = eventsMax;
    this.bytesMax = bytesMax;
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

    EventStream(Object key) {
      this.key = key;
    }

    void start(Source source) {
      if (!isStarted.getAndSet(true)) {
        try {
          Watch started = source.start(this::publish);
          started.onSourceClosed(this::unregister);
          watch.complete(started);
        } catch (RuntimeException e) {
          unregister();
          watch.completeExceptionally(e);
        }
      }
      Watch unused = watch.join();
    }

    /** Makes the next reader of the key start a new source. */
    void unregister() {
      runLocked(() -> streams.remove(key, this));
    }

    private void publish(Supplier<JsonNode> event) {
      byte[] json;
      try {
        json = Json.encode(event.get());
      } catch (RuntimeException e) {
        runLocked(this::advance); // The readers notice the gap.
        throw e;
      }
      runLocked(() -> add(json));
    }

    private void add(byte[] json) {
      if (readers > 0) {
        Event event = new Event(this, json);
        events.put(end, event);
        oldestFirst.add(event);
        bytes += json.length + OVERHEAD_BYTES;
        while (bytes > bytesMax) {
          oldestFirst.iterator().next().remove();
        }
        advance();
      }
    }

    private void advance() {
      Optional.ofNullable(events.get(end - eventsMax)).ifPresent(Event::remove);
      end++;
      added.signalAll();
    }
  }

  private final class Event {
    private final EventStream stream;
    private final long number;
    private final byte[] json;
    private int readersLeft;

    Event(EventStream stream, byte[] json) {
      this.stream = stream;
      this.number = stream.end;
      this.json = json;
      this.readersLeft = stream.readers;
    }

    void release() {
      if (--readersLeft == 0) {
        remove();
      }
    }

    void remove() {
      stream.events.remove(number);
      oldestFirst.remove(this);
      bytes -= json.length + OVERHEAD_BYTES;
    }
  }

  /** Reads one stream in order, and must be closed once. */
  final class Reader implements AutoCloseable {
    private final EventStream stream;
    private long next;

    private Reader(EventStream stream) {
      this.stream = stream;
      this.next = stream.end;
      stream.readers++;
    }

    /** Returns the next events, or no events after the timeout. */
    Batch read(Duration timeout) throws InterruptedException {
      lock.lockInterruptibly();
      try {
        long nanos = timeout.toNanos();
        while (next == stream.end && nanos > 0) {
          nanos = stream.added.awaitNanos(nanos);
        }
        long first = next;
        List<byte[]> batch = new ArrayList<>();
        long size = 0;
        for (next = Math.max(next, stream.end - eventsMax);
            next < stream.end && size < BATCH_BYTES;
            next++) {
          Event event = stream.events.get(next);
          if (event != null) {
            batch.add(event.json);
            size += event.json.length;
            event.release();
          }
        }
        return new Batch(batch, batch.size() < next - first);
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void close() {
      lock.lock();
      try {
        stream.events.values().stream()
            .filter(event -> event.number >= next)
            .toList()
            .forEach(Event::release);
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
