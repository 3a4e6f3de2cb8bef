package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Sends the current state of something to a web page, and sends it again whenever it changes.
 *
 * @param <T> the type of the observed state
 */
final class Observation<T> {
  private final Observations observations;
  private final String name;
  private final Supplier<T> look;
  private final BiFunction<Optional<T>, T, Value> event;
  private final AtomicBoolean isComing = new AtomicBoolean();
  private Optional<T> last = Optional.empty();

  /**
   * Creates an observation.
   *
   * @param event creates the event for the page from the previous and the current state
   */
  Observation(
      Observations observations,
      String name,
      Supplier<T> look,
      BiFunction<Optional<T>, T, Value> event) {
    this.observations = observations;
    this.name = name;
    this.look = look;
    this.event = event;
  }

  /** Schedules an event. Several changes before the event is sent result in one event. */
  void changed() {
    if (!isComing.getAndSet(true)) {
      observations.tellLater(name, this::next);
    }
  }

  /** Sends the current state immediately. */
  void tell() {
    observations.tellNow(name, this::next);
  }

  private synchronized Optional<Value> next() {
    isComing.set(false);
    T now = look.get();
    if (last.equals(Optional.of(now))) {
      return Optional.empty();
    }
    Value news = event.apply(last, now);
    last = Optional.of(now);
    return Optional.of(news);
  }
}
