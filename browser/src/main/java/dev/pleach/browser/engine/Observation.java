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
  private final ObservationRegistry observations;
  private final String name;
  private final Supplier<T> stateReader;
  private final BiFunction<Optional<T>, T, Value> eventFactory;
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private Optional<T> last = Optional.empty();

  /**
   * Creates an observation.
   *
   * @param eventFactory creates the event for the page from the previous and the current state
   */
  Observation(
      ObservationRegistry observations,
      String name,
      Supplier<T> stateReader,
      BiFunction<Optional<T>, T, Value> eventFactory) {
    this.observations = observations;
    this.name = name;
    this.stateReader = stateReader;
    this.eventFactory = eventFactory;
  }

  /** Schedules an event. Several changes before the event is sent result in one event. */
  void changed() {
    if (!isScheduled.getAndSet(true)) {
      observations.sendLater(name, this::nextEvent);
    }
  }

  /** Sends the current state immediately. */
  void sendNow() {
    observations.sendNow(name, this::nextEvent);
  }

  private synchronized Optional<Value> nextEvent() {
    isScheduled.set(false);
    T now = stateReader.get();
    if (last.equals(Optional.of(now))) {
      return Optional.empty();
    }
    Value nextEvent = eventFactory.apply(last, now);
    last = Optional.of(now);
    return Optional.of(nextEvent);
  }
}
