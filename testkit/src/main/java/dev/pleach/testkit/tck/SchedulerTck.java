package dev.pleach.testkit.tck;

import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests an implementation of {@link Scheduler} against the rules in docs/spec/ports.md. */
@Timeout(300)
public abstract class SchedulerTck extends Suite {
  private static final int THREADS = 4;
  private static final int TASKS = 2_000;

  private final Witness witness = new Witness(Patience::begin);

  /** Constructor for the subclass of an implementor. */
  protected SchedulerTck() {}

  /**
   * Creates a scheduler that runs its tasks without being driven by the test. The implementor stops
   * the scheduler after the test.
   */
  protected abstract Scheduler create();

  private void awaitTasks(AtomicInteger ran, int expected) {
    witness.await(
        () -> "further task: " + ran + " of " + expected + " had run", () -> ran.get() >= expected);
  }

  private void ran(AtomicInteger count) {
    count.incrementAndGet();
    witness.hear();
  }

  @Test
  @DisplayName("C1: Tasks run one at a time")
  void required_c1_1_taskIsStillRunning_theNextWaits() {
    Scheduler scheduler = create();
    CountDownLatch begun = new CountDownLatch(2);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger ran = new AtomicInteger();
    for (int i = 0; i < 2; i++) {
      scheduler.run(
          () -> {
            if (running.incrementAndGet() > 1) {
              witness.breach("C1: Tasks run one at a time: a second began while one was running");
            }
            begun.countDown();
            InParallel.awaitBriefly(begun);
            running.decrementAndGet();
            ran(ran);
          });
    }
    awaitTasks(ran, 2);
  }

  @Test
  @DisplayName("C1: Tasks run in the order of submission")
  void required_c1_2_severalThreadsHandIn_eachOnesOrderIsKeptAndNoneIsLost() {
    Scheduler scheduler = create();
    AtomicInteger ran = new AtomicInteger();
    InParallel.run(
        THREADS,
        thread -> {
          AtomicInteger next = new AtomicInteger();
          for (int i = 0; i < TASKS; i++) {
            int number = i;
            scheduler.run(
                () -> {
                  int turn = next.getAndIncrement();
                  if (turn != number) {
                    witness.breach(
                        "C1: Tasks run in the order of submission: task "
                            + (number + 1)
                            + " of a thread ran where task "
                            + (turn + 1)
                            + " was expected");
                  }
                  ran(ran);
                });
          }
        });
    awaitTasks(ran, THREADS * TASKS);
  }

  @Test
  @DisplayName("C1: No task runs inside the call that submits it")
  void required_c1_3_handedInByATask_itWaitsItsTurn() {
    Scheduler scheduler = create();
    List<String> order = new ArrayList<>();
    AtomicInteger ran = new AtomicInteger();
    scheduler.run(
        () -> {
          scheduler.run(
              () -> {
                order.add("inner");
                ran(ran);
              });
          order.add("outer");
        });
    awaitTasks(ran, 1);
    Check.equal(
        "the order of a task and the task that it submitted", List.of("outer", "inner"), order);
  }

  @Test
  @DisplayName("C2: A delayed task runs once its delay has passed")
  void required_c2_1_delayedTask_runsAndNotSooner() {
    Scheduler scheduler = create();
    Duration delay = Duration.ofMillis(200);
    AtomicLong waitedNanos = new AtomicLong();
    AtomicInteger ran = new AtomicInteger();
    long before = System.nanoTime();
    scheduler.runAfter(
        delay,
        () -> {
          waitedNanos.set(System.nanoTime() - before);
          ran(ran);
        });
    awaitTasks(ran, 1);
    long waitedMillis = waitedNanos.get() / 1_000_000 + 1;
    Check.that(
        waitedMillis >= delay.toMillis(),
        "a task with a delay of " + delay.toMillis() + " ms ran after " + waitedMillis + " ms");
  }

  @Test
  @DisplayName("C2: A cancelled task that has not begun does not run")
  void required_c2_2_cancelled_itDoesNotRun() {
    Scheduler scheduler = create();
    CountDownLatch cancelled = new CountDownLatch(1);
    AtomicBoolean hasRun = new AtomicBoolean();
    AtomicInteger ran = new AtomicInteger();
    scheduler.run(() -> await(cancelled));
    for (int millis : new int[] {0, 100}) {
      Scheduler.Cancellation task =
          scheduler.runAfter(Duration.ofMillis(millis), () -> hasRun.set(true));
      task.cancel();
      task.cancel();
    }
    cancelled.countDown();
    scheduler.runAfter(Duration.ofMillis(200), () -> ran(ran));
    awaitTasks(ran, 1);
    Check.that(!hasRun.get(), "a task ran that had been cancelled before it could begin");
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }
}
