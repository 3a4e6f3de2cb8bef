package dev.pleach.testkit.tck;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Tracks the events and rule violations of all peers in one test, and lets the test wait for
 * expected events. A wait fails as soon as any rule is violated, even a rule that the test is not
 * about, or when no event has occurred within the timeout. The lock of this object guards the state
 * that the peers record.
 */
final class ContractMonitor {
  private final Supplier<IdleTimeout> timeouts;
  private final List<String> violations = new ArrayList<>();
  private long eventCount;

  /**
   * Creates a monitor for one test.
   *
   * @param timeouts supplies the timeout for waiting without any event
   */
  ContractMonitor(Supplier<IdleTimeout> timeouts) {
    this.timeouts = timeouts;
  }

  /** Records that an event occurred, and wakes up the waiting threads. */
  synchronized void recordEvent() {
    eventCount++;
    notifyAll();
  }

  /**
   * Records a violation. The message contains the number and sentence of the rule, and what
   * happened.
   */
  synchronized void recordViolation(String description) {
    violations.add(description);
    notifyAll();
  }

  /** Throws the first recorded violation, if there is one. */
  synchronized void checkNoViolation() {
    if (!violations.isEmpty()) {
      throw new AssertionError(violations.get(0));
    }
  }

  /**
   * Waits until the condition is true. The condition is evaluated under the lock of this monitor.
   */
  void await(String description, BooleanSupplier condition) {
    await(() -> description, condition);
  }

  void await(Supplier<String> description, BooleanSupplier condition) {
    await(description, condition, timeouts.get());
  }

  private synchronized void await(
      Supplier<String> description, BooleanSupplier condition, IdleTimeout timeout) {
    long before = eventCount;
    for (checkNoViolation(); !condition.getAsBoolean(); checkNoViolation()) {
      if (timeout.isExpired()) {
        throw new AssertionError(
            "after " + timeout + " without any event, there was no " + description.get());
      }
      try {
        wait(IdleTimeout.POLL_MILLIS);
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted", e);
      }
      if (eventCount == before) {
        timeout.recordIdlePoll();
      } else {
        timeout.reset();
      }
      before = eventCount;
    }
    timeout.reset();
    checkNoViolation();
  }

  /** Waits until a dial completes, successfully or not. */
  void awaitCompletion(String description, CompletableFuture<?> dial) {
    awaitCompletion(description, dial, timeouts.get());
  }

  void awaitCompletion(String description, CompletableFuture<?> dial, IdleTimeout timeout) {
    var _ = dial.whenComplete((_, _) -> recordEvent());
    await(() -> description, dial::isDone, timeout);
  }
}
