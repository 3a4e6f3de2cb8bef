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
class WrongSchedulersTest {
  private static final ScheduledExecutorService THREADS = Executors.newScheduledThreadPool(4);
  private static Supplier<Scheduler> making = Right::new;

  static final class Suite extends SchedulerTck {
    @Override
    protected Scheduler create() {
      return making.get();
    }
  }

  @AfterAll
  static void shutDown() {
    THREADS.shutdownNow();
  }

  private static class Right implements Scheduler {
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

  private static final class RunsOnManyThreads extends Right {
    @Override
    public void run(Runnable task) {
      THREADS.execute(task);
    }
  }

  /** A scheduler that postpones the hundredth task until the end. */
  private static final class SwapsTasks extends Right {
    private static final int HANDED_IN_BY_THE_TEST = 8_000;
    private final List<Runnable> kept = new ArrayList<>();
    private int handedIn;

    @Override
    public synchronized void run(Runnable task) {
      if (++handedIn == 100) {
        kept.add(task);
      } else {
        inner.run(task);
      }
      if (handedIn == HANDED_IN_BY_THE_TEST) {
        kept.forEach(inner::run);
      }
    }
  }

  private static final class RunsAtOnce extends Right {
    @Override
    public synchronized void run(Runnable task) {
      task.run();
    }
  }

  private static final class KnowsNoDelay extends Right {
    @Override
    public Cancellation runAfter(Duration delay, Runnable task) {
      return inner.runAfter(Duration.ZERO, task);
    }
  }

  private static final class CannotCancel extends Right {
    @Override
    public Cancellation runAfter(Duration delay, Runnable task) {
      Cancellation unused = inner.runAfter(delay, task);
      return () -> {};
    }
  }

  static Stream<Arguments> wrongSchedulers() {
    return Stream.of(
        wrong("c1_1", RunsOnManyThreads::new, "a second began while one was running"),
        wrong("c1_2", SwapsTasks::new, " of a thread ran where "),
        wrong("c1_3", RunsAtOnce::new, "should be [outer, inner] and is [inner, outer]"),
        wrong("c2_1", KnowsNoDelay::new, "a task with a delay of 200 ms ran after "),
        wrong("c2_2", CannotCancel::new, "a task ran that had been cancelled"));
  }

  private static Arguments wrong(String rule, Supplier<Scheduler> wrong, String what) {
    return Arguments.of(rule, what, wrong);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("wrongSchedulers")
  void wrongScheduler_isToldWhichRuleItBreaks(String rule, String what, Supplier<Scheduler> wrong) {
    making = wrong;
    assertThat(SuiteRun.of(Suite.class, rule).failures())
        .singleElement(STRING)
        .matches("C\\d: (?s).*")
        .contains(what);
  }
}
