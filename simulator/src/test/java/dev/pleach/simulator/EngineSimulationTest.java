package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Our engine under drawn faults. */
class EngineSimulationTest {
  private static final int PEERS_MAX = 5;

  /** Seeds of two peers that were found by longer runs; they are kept for ever. */
  private static final long[] FOUND = {3436, 3587, 6481, 6898, 8062, 8859, 9047};

  /** The same of up to five peers. */
  private static final long[] FOUND_OF_MORE_PEERS = {20355};

  /** The first seeds of two peers, and the first of up to five. */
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

  /** One story again, by the command that a failure names. */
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
