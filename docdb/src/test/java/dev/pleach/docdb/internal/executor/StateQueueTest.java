package dev.pleach.docdb.internal.executor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.internal.EventQueue;
import dev.pleach.docdb.internal.QueueBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the states that a slow listener receives from a {@link StateQueue}. */
class StateQueueTest {
  private final List<Runnable> tasks = new ArrayList<>();
  private final List<Integer> received = new ArrayList<>();

  private void deliver(int count, long bytes) {
    StateQueue<Integer> queue =
        new StateQueue<>(
            new QueueBudget(1 << 20),
            tasks::add,
            received::add,
            state -> EventQueue.Size.of(bytes));
    for (int i = 1; i <= count; i++) {
      queue.add(i);
    }
    tasks.forEach(Runnable::run);
  }

  @Test
  void add_withinTheLimits_deliversEachState() {
    deliver(3, 100_000);
    assertThat(received).containsExactly(1, 2, 3);
  }

  @Test
  void add_beyondTheBudget_skipsToTheLatestStates() {
    deliver(100, 100_000);
    assertThat(received).hasSizeLessThanOrEqualTo(10).isSorted().endsWith(100);
  }

  @Test
  void add_manySmallStates_limitsTheTasks() {
    deliver(5_000, 0);
    assertThat(tasks).hasSizeLessThanOrEqualTo(1_024);
    assertThat(received).isSorted().endsWith(5_000);
  }
}
