package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the Pleach engine in many random scenarios, of which one in five has up to five peers. To
 * run a range of seeds, pass {@code -Dpleach.soak.from=SEED -Dpleach.soak.count=COUNT}.
 */
@Tag("soak")
class EngineSoakTest {
  private static final long FROM = Long.getLong("pleach.soak.from", 0);
  private static final long COUNT = Long.getLong("pleach.soak.count", 100_000);
  private static final int PEERS_MAX = 5;

  /** The number of seeds that are submitted to the threads at a time. */
  private static final int BATCH_SIZE = 500;

  @Test
  void engines_convergeUnderAllFaults() {
    ScenarioTotals totals = new ScenarioTotals();
    for (long from = FROM; from < FROM + COUNT; from += BATCH_SIZE) {
      RandomScenarios.runAll(
          LongStream.range(from, Math.min(from + BATCH_SIZE, FROM + COUNT)),
          seed -> seed % 5 == 0 ? PEERS_MAX : 2,
          outcome -> recordOutcome(outcome, totals));
      System.err.printf("seeds from %d: %s%n", FROM, totals);
    }
    assertThat(totals.failed()).isEmpty();
  }

  /**
   * Adds an outcome to the totals. A failure is printed immediately, and reported again with all
   * other failures at the end.
   */
  private static void recordOutcome(RandomScenarios.Outcome outcome, ScenarioTotals totals) {
    totals.add(outcome);
    outcome.failure().ifPresent(failure -> System.err.println(outcome));
  }
}
