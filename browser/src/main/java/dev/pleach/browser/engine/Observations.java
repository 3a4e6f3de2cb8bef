package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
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
 * <p>An event is an array. A failure is an object, and is the last event.
 */
final class Observations {
  private final Scheduler lane;
  private final BiConsumer<String, String> events;
  private final Map<String, Watch> open = new ConcurrentHashMap<>();

  Observations(Scheduler lane, BiConsumer<String, String> events) {
    this.lane = lane;
    this.events = events;
  }

  static String name(Arguments in) {
    return in.text("observation");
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

  void tell(String name, Value event) {
    events.accept(name, Json.write(event));
  }

  /**
   * Queues a task behind the pending tasks, and sends its result, if any, as an event. If the task
   * fails, the page receives the failure and the observation ends.
   */
  void tellLater(String name, Supplier<Optional<Value>> event) {
    later(
        () -> {
          if (isOpen(name)) {
            tellNow(name, event);
          }
        });
  }

  /** Queues a task behind the pending tasks, on an executor where blocking calls are allowed. */
  void later(Runnable task) {
    lane.run(task);
  }

  /**
   * Runs a task immediately, and sends its result, if any, as an event. If the task fails, the page
   * receives the failure and the observation ends.
   */
  void tellNow(String name, Supplier<Optional<Value>> event) {
    try {
      event.get().ifPresent(value -> tell(name, value));
    } catch (RuntimeException e) {
      tell(name, Failure.of(e).toValue());
      end(name);
    }
  }

  void end(String name) {
    Optional.ofNullable(open.remove(name)).ifPresent(Watch::close);
  }

  Value stop(Arguments in) {
    end(name(in));
    return Call.nothing();
  }
}
