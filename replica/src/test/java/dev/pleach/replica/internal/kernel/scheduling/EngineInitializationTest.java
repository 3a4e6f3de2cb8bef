package dev.pleach.replica.internal.kernel.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.replica.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that no task of the engine overlaps with the engine's initialization. */
class EngineInitializationTest {
  @Test
  void initialize_schedulerRunsMeanwhile_startsTheTasksAfterwardsInOrder() {
    ManualScheduler scheduler = new ManualScheduler();
    EngineExecutor executor = new EngineExecutor(scheduler, scheduler);
    List<String> events = new ArrayList<>();
    executor.initialize(
        () -> {
          executor.run(() -> events.add("task"));
          var _ = executor.runAfter(Duration.ofSeconds(1), () -> events.add("timer"));
          scheduler.advance(Duration.ofSeconds(2));
          events.add("initialized");
        });
    scheduler.runUntilIdle();
    assertThat(events).containsExactly("initialized", "task", "timer");
  }
}
