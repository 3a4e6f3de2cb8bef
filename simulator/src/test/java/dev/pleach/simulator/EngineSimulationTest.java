package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests that Pleach engines converge under random faults. */
class EngineSimulationTest {
  private static final int PEERS_MAX = 5;

  /**
   * Seeds that exposed bugs with two peers in longer runs. The seeds are retained permanently as
   * regression tests.
   */
  private static final long[] FOUND = {3436, 3587, 6481, 6898, 8062, 8859, 9047};

  /** Seeds that exposed bugs with up to five peers, which are also retained permanently. */
  private static final long[] FOUND_OF_MORE_PEERS = {20355};

  /**
   * Runs the first seeds with two peers and the first seeds with up to five peers, and returns the
   * totals.
   */
  private static StorySums sums(int ofTwoPeers, int ofMorePeers) {
    StorySums sums = new StorySums();
    DrawnStories.runAll(LongStream.range(0, ofTwoPeers), seed -> 2, sums::add);
    DrawnStories.runAll(LongStream.range(0, ofMorePeers), seed -> PEERS_MAX, sums::add);
    System.err.println(sums);
    return sums;
  }

  private static void assertConverged(StorySums sums, Duration simulatedMin, int faultsMin) {
    assertThat(sums.failed()).isEmpty();
    assertThat(sums.simulated()).isGreaterThanOrEqualTo(simulatedMin);
    assertThat(sums.faults().total()).isGreaterThanOrEqualTo(faultsMin);
  }

  @Test
  void engines_convergeUnderAllFaults() {
    assertConverged(sums(20, 5), Duration.ofMinutes(60), 2_000);
  }

  @Test
  @Tag("long")
  void fiveHundredStories_convergeUnderAllFaults() {
    assertConverged(sums(400, 100), Duration.ofHours(26), 50_000);
  }

  @Test
  @Tag("long")
  void storiesThatWentWrongOnce_goRight() {
    StorySums sums = new StorySums();
    DrawnStories.runAll(LongStream.of(FOUND), seed -> 2, sums::add);
    DrawnStories.runAll(LongStream.of(FOUND_OF_MORE_PEERS), seed -> PEERS_MAX, sums::add);
    assertThat(sums.failed()).isEmpty();
  }

  @Test
  @Tag("long")
  void sameSeed_givesTheSameTrace() {
    for (long seed = 0; seed < 2; seed++) {
      assertThat(DrawnStories.run(seed, PEERS_MAX)).isEqualTo(DrawnStories.run(seed, PEERS_MAX));
    }
  }

  /** Replays one scenario, using the command from a failure message. */
  @Test
  @EnabledIfSystemProperty(named = "pleach.simulator.seed", matches = ".+")
  void oneSeed() {
    SimulationResult result =
        DrawnStories.run(
            Long.getLong("pleach.simulator.seed"),
            Integer.getInteger("pleach.simulator.peers", PEERS_MAX));
    System.err.println(result);
    assertThat(result.acknowledged()).isPositive();
  }
}
