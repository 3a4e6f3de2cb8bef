package dev.pleach.port.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the ordering, fairness and failure handling of the serial executor {@link Lane}. */
class LaneTest {
  private final Queue<Runnable> executor = new ArrayDeque<>();
  private final List<Integer> ran = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();

  @Test
  void run_executesTasksInOrderOneAtATime() throws InterruptedException {
    int tasks = 10_000;
    AtomicInteger running = new AtomicInteger();
    AtomicInteger overlaps = new AtomicInteger();
    CountDownLatch done = new CountDownLatch(tasks);
    try (CallbackThreads threads = new CallbackThreads("lane-test")) {
      Lane serialExecutor = new Lane(threads, failures::add);
      for (int i = 0; i < tasks; i++) {
        int number = i;
        serialExecutor.run(
            () -> {
              overlaps.addAndGet(running.getAndIncrement());
              ran.add(number);
              running.decrementAndGet();
              done.countDown();
            });
      }
      assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
    }
    assertThat(overlaps).hasValue(0);
    assertThat(ran).containsExactlyElementsOf(IntStream.range(0, tasks).boxed().toList());
  }

  @Test
  void run_manyTasks_yieldsTheThreadAfterEachTimeSlice() {
    Lane busy = new Lane(executor::add, failures::add);
    Lane other = new Lane(executor::add, failures::add);
    for (int i = 0; i < 3 * Lane.TASKS_PER_SLICE_MAX; i++) {
      busy.run(() -> ran.add(0));
    }
    other.run(() -> ran.add(1));
    while (!executor.isEmpty()) {
      executor.remove().run();
    }
    assertThat(ran).hasSize(3 * Lane.TASKS_PER_SLICE_MAX + 1);
    assertThat(ran.indexOf(1)).isEqualTo(Lane.TASKS_PER_SLICE_MAX);
  }

  @Test
  void run_taskThrows_reportsTheFailureAndContinues() {
    Lane serialExecutor = new Lane(Runnable::run, failures::add);
    IllegalStateException broken = new IllegalStateException("broken");
    serialExecutor.run(
        () -> {
          throw broken;
        });
    serialExecutor.run(() -> ran.add(1));
    assertThat(failures).containsExactly(broken);
    assertThat(ran).containsExactly(1);
  }

  @Test
  void run_afterExecutorShutdown_runsOnTheCallingThread() {
    Lane serialExecutor =
        new Lane(
            task -> {
              throw new RejectedExecutionException("ended");
            },
            failures::add);
    serialExecutor.run(() -> serialExecutor.run(() -> ran.add(2)));
    serialExecutor.run(() -> ran.add(3));
    assertThat(ran).containsExactly(2, 3);
    assertThat(failures).isEmpty();
  }

  @Test
  void run_executorShutsDownBetweenTimeSlices_losesNoTask() {
    AtomicInteger submissions = new AtomicInteger();
    Lane serialExecutor =
        new Lane(
            task -> {
              if (submissions.getAndIncrement() > 0) {
                throw new RejectedExecutionException("ended");
              }
              executor.add(task);
            },
            failures::add);
    int tasks = 2 * Lane.TASKS_PER_SLICE_MAX;
    for (int i = 0; i < tasks; i++) {
      serialExecutor.run(() -> ran.add(0));
    }
    executor.remove().run();
    assertThat(ran).hasSize(tasks);
  }
}
