package dev.pleach.docdb.internal.executor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests blocking calls on a caller-supplied scheduler that has no thread. Timeouts elapse
 * immediately on this scheduler.
 */
class CustomSchedulerTest {
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private boolean runsTasks;
  private int timeouts;
  private Runnable afterTimeout = () -> {};

  private final Scheduler scheduler =
      new Scheduler() {
        @Override
        public void run(Runnable task) {
          tasks.add(task);
        }

        @Override
        public Cancellation runAfter(Duration delay, Runnable task) {
          return () -> {};
        }

        @Override
        public boolean await(CompletableFuture<?> future, Duration timeout) {
          while (runsTasks && !future.isDone() && !tasks.isEmpty()) {
            tasks.remove().run();
          }
          if (!future.isDone()) {
            timeouts++;
            afterTimeout.run();
          }
          return future.isDone();
        }
      };

  private Pleach open() {
    return Pleach.open(
        PleachOptions.builder(InMemStore.create(), InMemKeyStore.create())
            .scheduler(scheduler)
            .build());
  }

  @Test
  void open_onASchedulerThatRunsNoTasks_failsWithTheRemedy() {
    assertThatThrownBy(this::open)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("has run no task for 30 seconds")
        .hasMessageContaining("override Scheduler.await");
  }

  @Test
  void blockingCall_onAnIdleScheduler_waitsLongerThanTheLimit() {
    runsTasks = true;
    try (Pleach pleach = open()) {
      Database database = ApiBridge.createDatabase(pleach);
      afterTimeout =
          () -> {
            if (timeouts == 100) {
              var _ = database.createCollectionAsync("late");
            }
          };

      assertThat(database.awaitCollection("late", Duration.ofDays(1)).name()).isEqualTo("late");
      assertThat(timeouts).isEqualTo(100);
    }
  }
}
