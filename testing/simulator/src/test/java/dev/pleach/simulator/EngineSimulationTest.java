package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests that Pleach engines converge under random faults. */
@Tag("long")
class EngineSimulationTest {
  private static final int PEERS_MAX = 5;

  /**
   * Seeds that exposed bugs with two peers in longer runs. The seeds are retained permanently as
   * regression tests.
   */
  private static final long[] REGRESSION_SEEDS = {3436, 3587, 6481, 6898, 8062, 8859, 9047};

  /** Seeds that exposed bugs with up to five peers, which are also retained permanently. */
  private static final long[] MULTI_PEER_REGRESSION_SEEDS = {20355};

  /**
   * Runs the first seeds with two peers and the first seeds with up to five peers, and returns the
   * totals.
   */
  private static ScenarioTotals runSeeds(int twoPeerSeeds, int multiPeerSeeds) {
    ScenarioTotals totals = new ScenarioTotals();
    RandomScenarios.runAll(LongStream.range(0, twoPeerSeeds), seed -> 2, totals::add);
    RandomScenarios.runAll(LongStream.range(0, multiPeerSeeds), seed -> PEERS_MAX, totals::add);
    System.err.println(totals);
    return totals;
  }

  private static void assertConverged(ScenarioTotals totals, Duration simulatedMin, int faultsMin) {
    assertThat(totals.failed()).isEmpty();
    assertThat(totals.simulated()).isGreaterThanOrEqualTo(simulatedMin);
    assertThat(totals.faults().total()).isGreaterThanOrEqualTo(faultsMin);
  }

  @Test
  void engines_convergeUnderAllFaults() {
    assertConverged(runSeeds(20, 5), Duration.ofMinutes(60), 2_000);
  }

  @Test
  @Tag("extended")
  void manyScenarios_convergeUnderAllFaults() {
    assertConverged(
        runSeeds(Seeds.scaled(400), Seeds.scaled(100)),
        Duration.ofMinutes(Seeds.scaled(1_500)),
        Seeds.scaled(50_000));
  }

  @Test
  @Tag("extended")
  void regressionSeeds_pass() {
    ScenarioTotals totals = new ScenarioTotals();
    RandomScenarios.runAll(LongStream.of(REGRESSION_SEEDS), seed -> 2, totals::add);
    RandomScenarios.runAll(
        LongStream.of(MULTI_PEER_REGRESSION_SEEDS), seed -> PEERS_MAX, totals::add);
    assertThat(totals.failed()).isEmpty();
  }

  @Test
  void sameSeed_givesTheSameTrace() {
    for (long seed = 0; seed < 2; seed++) {
      assertThat(RandomScenarios.run(seed, PEERS_MAX))
          .isEqualTo(RandomScenarios.run(seed, PEERS_MAX));
    }
  }

  /** Replays one scenario, using the command from a failure message. */
  @Test
  @EnabledIfSystemProperty(named = "pleach.simulator.seed", matches = ".+")
  void oneSeed() {
    SimulationResult result =
        RandomScenarios.run(
            Long.getLong("pleach.simulator.seed"),
            Integer.getInteger("pleach.simulator.peers", PEERS_MAX));
    System.err.println(result);
    assertThat(result.acknowledged()).isPositive();
  }
}
