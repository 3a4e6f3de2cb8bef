package dev.pleach.replica.internal.kernel.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.StoreException;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner.Policy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the scheduling, the retries and the shutdown of background jobs. */
class JobRunnerTest {
  private final ManualScheduler scheduler = new ManualScheduler();
  private final JobRunner jobs = new JobRunner(new EngineExecutor(scheduler, scheduler), scheduler);
  private final List<String> steps = new ArrayList<>();

  private BackgroundJob job(String name, int stepCount, Duration stepTime) {
    AtomicInteger done = new AtomicInteger();
    return () -> {
      steps.add(name);
      scheduler.simulateWork(stepTime);
      return done.incrementAndGet() < stepCount;
    };
  }

  @Test
  void run_twoJobs_alternatesTheirSteps() {
    CompletableFuture<Void> first = jobs.run(Policy.CONTINUOUS, job("a", 3, Duration.ZERO));
    CompletableFuture<Void> second = jobs.run(Policy.CONTINUOUS, job("b", 2, Duration.ZERO));

    scheduler.runUntilIdle();

    assertThat(steps).containsExactly("a", "b", "a", "b", "a");
    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
  }

  @Test
  void run_throttled_pausesAsLongAsTheLastStepTook() {
    jobs.register(Policy.THROTTLED, job("a", 2, Duration.ofMillis(10))).start();
    scheduler.runUntilIdle();

    scheduler.advance(Duration.ofMillis(9));
    assertThat(steps).hasSize(1);
    scheduler.advance(Duration.ofMillis(1));
    assertThat(steps).hasSize(2);
  }

  @Test
  void timeSliced_shortSteps_yieldsAfterTheTimeSlice() {
    BackgroundJob job = job("a", 12, Duration.ofNanos(EngineExecutor.TASK_NANOS / 5));
    jobs.register(Policy.CONTINUOUS, jobs.timeSliced(job)).start();

    scheduler.runTasks(1);
    assertThat(steps).hasSize(5);
    scheduler.runUntilIdle();
    assertThat(steps).hasSize(12);
  }

  @Test
  void start_duringTheLastStep_runsAnotherStep() {
    List<JobRunner.Handle> self = new ArrayList<>();
    self.add(
        jobs.register(
            Policy.CONTINUOUS,
            () -> {
              steps.add("a");
              if (steps.size() == 1) {
                self.get(0).start();
              }
              return false;
            }));
    self.get(0).start();
    self.get(0).start();

    scheduler.runUntilIdle();

    assertThat(steps).hasSize(2);
  }

  @Test
  void step_storeFails_failsTheWaitersAndRetriesOnlyIfThePolicySaysSo() {
    for (Policy policy : Policy.values()) {
      CompletableFuture<Void> result =
          jobs.run(
              policy,
              () -> {
                steps.add(policy.name());
                throw new StoreException("the disk is full");
              });
      scheduler.runUntilIdle();
      assertThatThrownBy(result::join).hasCauseInstanceOf(StoreException.class);
    }

    scheduler.advance(JobRunner.RETRY_DELAY);

    assertThat(steps).containsExactly("CONTINUOUS", "THROTTLED", "RETRYING", "RETRYING");
  }

  @Test
  void step_throwsWithoutWaiter_reachesTheScheduler() {
    jobs.register(
            Policy.RETRYING,
            () -> {
              throw new IllegalStateException("a bug");
            })
        .start();

    assertThatThrownBy(scheduler::runUntilIdle).hasMessage("a bug");
  }

  @Test
  void close_jobIsRunning_stopsTheJobAndFailsItsWaiters() {
    CompletableFuture<Void> result = jobs.run(Policy.CONTINUOUS, job("a", 3, Duration.ZERO));
    scheduler.runTasks(1);

    jobs.close();
    scheduler.runUntilIdle();

    assertThat(steps).hasSize(1);
    assertThatThrownBy(result::join).hasCauseInstanceOf(ReplicaClosedException.class);
    assertThat(jobs.runNow(Policy.CONTINUOUS, job("b", 1, Duration.ZERO)))
        .isCompletedExceptionally();
  }
}
