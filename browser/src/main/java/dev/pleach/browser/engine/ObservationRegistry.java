package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.Watch;
import dev.pleach.port.Scheduler;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Tracks the long-running operations of web pages, under names that the pages choose. These
 * operations are subscriptions to events and uploads in several parts. An operation runs until its
 * page stops it or is closed.
 *
 * <p>An event is an array. A failure is an object, and is the last event unless the object has
 * {@code isTemporary}.
 */
final class ObservationRegistry {
  private final Scheduler executor;
  private final BiConsumer<String, String> events;
  private final Map<String, Watch> open = new ConcurrentHashMap<>();

  ObservationRegistry(Scheduler executor, BiConsumer<String, String> events) {
    this.executor = executor;
    this.events = events;
  }

  static String name(Arguments in) {
    return in.string("observation");
  }

  /**
   * Returns the id of the page that owns an observation. The id is the first word of the
   * observation's name.
   */
  static String page(String observation) {
    int end = observation.indexOf(' ');
    return end < 0 ? observation : observation.substring(0, end);
  }

  /** Registers an observation, and closes any previous observation of the same name. */
  void begin(String name, Watch watch) {
    Optional.ofNullable(open.put(name, watch)).ifPresent(Watch::close);
  }

  boolean isOpen(String name) {
    return open.containsKey(name);
  }

  void send(String name, Value event) {
    events.accept(name, Json.write(event));
  }

  /**
   * Sends the failure of a live query or of a watch. The observation continues if an expression has
   * failed for a document, because the document can be repaired. Any other failure ends it.
   */
  void sendQueryFailure(String name, RuntimeException cause) {
    Failure failure = Failure.of(cause);
    if (cause instanceof InvalidQueryException) {
      send(
          name,
          Document.of("kind", failure.kind(), "message", failure.message(), "isTemporary", true)
              .toValue());
    } else {
      send(name, failure.toValue());
      end(name);
    }
  }

  /**
   * Queues a task behind the pending tasks, and sends its result, if any, as an event. If the task
   * fails, the page receives the failure and the observation ends.
   */
  void sendLater(String name, Supplier<Optional<Value>> event) {
    runLater(
        () -> {
          if (isOpen(name)) {
            sendNow(name, event);
          }
        });
  }

  /** Queues a task behind the pending tasks, on an executor where blocking calls are allowed. */
  void runLater(Runnable task) {
    executor.run(task);
  }

  /**
   * Runs a task immediately, and sends its result, if any, as an event. If the task fails, the page
   * receives the failure and the observation ends.
   */
  void sendNow(String name, Supplier<Optional<Value>> event) {
    try {
      event.get().ifPresent(value -> send(name, value));
    } catch (RuntimeException e) {
      send(name, Failure.of(e).toValue());
      end(name);
    }
  }

  void end(String name) {
    Optional.ofNullable(open.remove(name)).ifPresent(Watch::close);
  }

  Value stop(Arguments in) {
    end(name(in));
    return CallHandler.noResult();
  }
}
