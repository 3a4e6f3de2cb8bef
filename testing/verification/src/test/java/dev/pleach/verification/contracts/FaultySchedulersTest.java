package dev.pleach.verification.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.pleach.adapter.inmem.SerialScheduler;
import dev.pleach.port.Scheduler;
import dev.pleach.testkit.tck.SchedulerTck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the contract suite for schedulers detects deliberately faulty schedulers. */
class FaultySchedulersTest {
  private static final ScheduledExecutorService THREADS = Executors.newScheduledThreadPool(4);
  private static Supplier<Scheduler> factory = CorrectScheduler::new;

  static final class Suite extends SchedulerTck {
    @Override
    protected Scheduler create() {
      return factory.get();
    }
  }

  @AfterAll
  static void shutDown() {
    THREADS.shutdownNow();
  }

  private static class CorrectScheduler implements Scheduler {
    final Scheduler inner = SerialScheduler.over(THREADS);

    @Override
    public void run(Runnable task) {
      inner.run(task);
    }

    @Override
    public Cancellation runAfter(Duration delay, Runnable task) {
      return inner.runAfter(delay, task);
    }
  }

  private static final class RunsOnManyThreads extends CorrectScheduler {
    @Override
    public void run(Runnable task) {
      THREADS.execute(task);
    }
  }

  /** A scheduler that postpones the hundredth task until the end. */
  private static final class SwapsTasks extends CorrectScheduler {
    private static final int TASKS_IN_THE_TEST = 8_000;
    private final List<Runnable> postponed = new ArrayList<>();
    private int submitted;

    @Override
    public synchronized void run(Runnable task) {
      if (++submitted == 100) {
        postponed.add(task);
      } else {
        inner.run(task);
      }
      if (submitted == TASKS_IN_THE_TEST) {
        postponed.forEach(inner::run);
      }
    }
  }

  private static final class RunsInline extends CorrectScheduler {
    @Override
    public synchronized void run(Runnable task) {
      task.run();
    }
  }

  private static final class IgnoresDelay extends CorrectScheduler {
    @Override
    public Cancellation runAfter(Duration delay, Runnable task) {
      return inner.runAfter(Duration.ZERO, task);
    }
  }

  private static final class CannotCancel extends CorrectScheduler {
    @Override
    public Cancellation runAfter(Duration delay, Runnable task) {
      Cancellation _ = inner.runAfter(delay, task);
      return () -> {};
    }
  }

  static Stream<Arguments> faultySchedulers() {
    return Stream.of(
        faulty("c1_1", RunsOnManyThreads::new, "a second began while one was running"),
        faulty("c1_2", SwapsTasks::new, " of a thread ran where "),
        faulty("c1_3", RunsInline::new, "should be [outer, inner] and is [inner, outer]"),
        faulty("c2_1", IgnoresDelay::new, "a task with a delay of 200 ms ran after "),
        faulty("c2_2", CannotCancel::new, "a task ran that had been cancelled"));
  }

  private static Arguments faulty(
      String rule, Supplier<Scheduler> faultyFactory, String expectedMessage) {
    return Arguments.of(rule, expectedMessage, faultyFactory);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("faultySchedulers")
  void faultyScheduler_failsTheViolatedRule(
      String rule, String expectedMessage, Supplier<Scheduler> faultyFactory) {
    factory = faultyFactory;
    assertThat(SuiteRun.of(Suite.class, rule).failures())
        .singleElement(STRING)
        .matches("C\\d: (?s).*")
        .contains(expectedMessage);
  }
}
