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
final class Witness {
  private final Supplier<Patience> patience;
  private final List<String> breaches = new ArrayList<>();
  private long heard;

  /**
   * Creates a monitor for one test.
   *
   * @param patience supplies the timeout for waiting without any event
   */
  Witness(Supplier<Patience> patience) {
    this.patience = patience;
  }

  /** Records that an event occurred, and wakes up the waiting threads. */
  synchronized void hear() {
    heard++;
    notifyAll();
  }

  /**
   * Records a violation. The message contains the number and sentence of the rule, and what
   * happened.
   */
  synchronized void breach(String what) {
    breaches.add(what);
    notifyAll();
  }

  /** Throws the first recorded violation, if there is one. */
  synchronized void judge() {
    if (!breaches.isEmpty()) {
      throw new AssertionError(breaches.get(0));
    }
  }

  /**
   * Waits until the condition is true. The condition is evaluated under the lock of this monitor.
   */
  void await(String what, BooleanSupplier condition) {
    await(() -> what, condition);
  }

  void await(Supplier<String> what, BooleanSupplier condition) {
    await(what, condition, patience.get());
  }

  private synchronized void await(
      Supplier<String> what, BooleanSupplier condition, Patience limit) {
    long before = heard;
    for (judge(); !condition.getAsBoolean(); judge()) {
      if (limit.isOver()) {
        throw new AssertionError(
            "after " + limit + " without any event, there was no " + what.get());
      }
      try {
        wait(Patience.LOOK_MILLIS);
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted", e);
      }
      if (heard == before) {
        limit.look();
      } else {
        limit.renew();
      }
      before = heard;
    }
    limit.renew();
    judge();
  }

  /** Waits until a dial completes, successfully or not. */
  void awaitEnd(String what, CompletableFuture<?> dial) {
    awaitEnd(what, dial, patience.get());
  }

  void awaitEnd(String what, CompletableFuture<?> dial, Patience limit) {
    var unused = dial.whenComplete((peer, failure) -> hear());
    await(() -> what, dial::isDone, limit);
  }
}
