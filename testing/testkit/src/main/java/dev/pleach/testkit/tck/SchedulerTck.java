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
public abstract class SchedulerTck extends ContractSuite {
  private static final int THREADS = 4;
  private static final int TASKS = 2_000;

  private final ContractMonitor monitor = new ContractMonitor(IdleTimeout::withDefaultDuration);

  /** Constructor for the subclass of an implementor. */
  protected SchedulerTck() {}

  /**
   * Creates a scheduler that runs its tasks without being driven by the test. The implementor stops
   * the scheduler after the test.
   */
  protected abstract Scheduler create();

  private void awaitTasks(AtomicInteger completed, int expected) {
    monitor.await(
        () -> "further task: " + completed + " of " + expected + " had run",
        () -> completed.get() >= expected);
  }

  private void recordCompletion(AtomicInteger count) {
    count.incrementAndGet();
    monitor.recordEvent();
  }

  @Test
  @DisplayName("C1: Tasks run one at a time")
  void required_c1_1_taskIsStillRunning_theNextWaits() {
    Scheduler scheduler = create();
    CountDownLatch started = new CountDownLatch(2);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger completed = new AtomicInteger();
    for (int i = 0; i < 2; i++) {
      scheduler.run(
          () -> {
            if (running.incrementAndGet() > 1) {
              monitor.recordViolation(
                  "C1: Tasks run one at a time: a second began while one was running");
            }
            started.countDown();
            ParallelRunner.awaitBriefly(started);
            running.decrementAndGet();
            recordCompletion(completed);
          });
    }
    awaitTasks(completed, 2);
  }

  @Test
  @DisplayName("C1: Tasks run in the order of submission")
  void required_c1_2_severalThreadsSubmit_allTasksRunInPerThreadOrder() {
    Scheduler scheduler = create();
    AtomicInteger completed = new AtomicInteger();
    ParallelRunner.run(
        THREADS,
        _ -> {
          AtomicInteger next = new AtomicInteger();
          for (int i = 0; i < TASKS; i++) {
            int number = i;
            scheduler.run(
                () -> {
                  int position = next.getAndIncrement();
                  if (position != number) {
                    monitor.recordViolation(
                        "C1: Tasks run in the order of submission: task "
                            + (number + 1)
                            + " of a thread ran where task "
                            + (position + 1)
                            + " was expected");
                  }
                  recordCompletion(completed);
                });
          }
        });
    awaitTasks(completed, THREADS * TASKS);
  }

  @Test
  @DisplayName("C1: No task runs inside the call that submits it")
  void required_c1_3_submittedByATask_runsAfterThatTask() {
    Scheduler scheduler = create();
    List<String> order = new ArrayList<>();
    AtomicInteger completed = new AtomicInteger();
    scheduler.run(
        () -> {
          scheduler.run(
              () -> {
                order.add("inner");
                recordCompletion(completed);
              });
          order.add("outer");
        });
    awaitTasks(completed, 1);
    ContractAssertions.assertEqual(
        "the order of a task and the task that it submitted", List.of("outer", "inner"), order);
  }

  @Test
  @DisplayName("C2: A delayed task runs once its delay has passed")
  void required_c2_1_delayedTask_runsOnlyAfterItsDelay() {
    Scheduler scheduler = create();
    Duration delay = Duration.ofMillis(200);
    AtomicLong waitedNanos = new AtomicLong();
    AtomicInteger completed = new AtomicInteger();
    long before = System.nanoTime();
    scheduler.runAfter(
        delay,
        () -> {
          waitedNanos.set(System.nanoTime() - before);
          recordCompletion(completed);
        });
    awaitTasks(completed, 1);
    long waitedMillis = waitedNanos.get() / 1_000_000 + 1;
    ContractAssertions.assertTrue(
        waitedMillis >= delay.toMillis(),
        "a task with a delay of " + delay.toMillis() + " ms ran after " + waitedMillis + " ms");
  }

  @Test
  @DisplayName("C2: A cancelled task that has not begun does not run")
  void required_c2_2_cancelledTask_doesNotRun() {
    Scheduler scheduler = create();
    CountDownLatch cancelled = new CountDownLatch(1);
    AtomicBoolean hasRun = new AtomicBoolean();
    AtomicInteger completed = new AtomicInteger();
    scheduler.run(() -> await(cancelled));
    for (int millis : new int[] {0, 100}) {
      Scheduler.Cancellation task =
          scheduler.runAfter(Duration.ofMillis(millis), () -> hasRun.set(true));
      task.cancel();
      task.cancel();
    }
    cancelled.countDown();
    scheduler.runAfter(Duration.ofMillis(200), () -> recordCompletion(completed));
    awaitTasks(completed, 1);
    ContractAssertions.assertTrue(
        !hasRun.get(), "a task ran that had been cancelled before it could begin");
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }
}
