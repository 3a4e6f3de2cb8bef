package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.replica.ReplicaOptions;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests how much throughput an honest peer retains while another peer floods the engine, using
 * counted work instead of measured time.
 */
@Tag("long")
class FloodTest {
  private static final double LEFT_MIN = 0.9;
  private static final long SEED = 1;
  private static final FloodCase CASE = new FloodCase(8, 2_000, 1);
  private static final FloodCase.Round ALONE =
      CASE.meet(SEED, Optional.empty(), new CountedLabour());

  /**
   * The minimum share of throughput next to a peer that writes valid blocks. Such a peer receives
   * its share of the engine, even if its blocks are useless.
   */
  private static final double LEFT_BESIDE_WRITER_MIN = 0.25;

  private static double left(HostileScript script) {
    FloodCase.Round beside = CASE.meet(SEED, Optional.of(script), new CountedLabour());
    assertThat(beside.pendingBytes())
        .isLessThanOrEqualTo(ReplicaOptions.defaults().pendingPeerBytesMax());
    return (double) ALONE.nanos() / beside.nanos();
  }

  @ParameterizedTest
  @EnumSource
  void besideOneThatFloods_anHonestPeerKeepsNineTenthsOfItsThroughput(HostileScript script) {
    assertThat(left(script))
        .as("%s", script)
        .isGreaterThanOrEqualTo(script.breaksRules() ? LEFT_MIN : LEFT_BESIDE_WRITER_MIN);
  }
}
