package dev.pleach.simulator.internal.measurement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.replica.ReplicaOptions;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.HostileScript;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests how much throughput an honest peer retains while another peer floods the engine, using
 * counted work instead of measured time.
 */
@Tag("long")
@Tag("extended")
class FloodTest {
  private static final double MIN_SHARE = 0.9;
  private static final long SEED = 1;
  private static final FloodCase CASE = new FloodCase(8, 2_000, 1);
  private static final FloodCase.Result BASELINE =
      CASE.run(SEED, Optional.empty(), new CountingWorkMeter());

  /**
   * The minimum share of throughput next to a peer that writes valid blocks. Such a peer receives
   * its share of the engine, even if its blocks are useless.
   */
  private static final double MIN_SHARE_WITH_VALID_WRITER = 0.25;

  private static double throughputShare(HostileScript script) {
    FloodCase.Result flooded = CASE.run(SEED, Optional.of(script), new CountingWorkMeter());
    assertThat(flooded.pendingBytes())
        .isLessThanOrEqualTo(ReplicaOptions.defaults().pendingPeerBytesMax());
    return (double) BASELINE.nanos() / flooded.nanos();
  }

  @ParameterizedTest
  @EnumSource
  void oneFloodingPeer_honestPeerRetainsItsShareOfThroughput(HostileScript script) {
    assertThat(throughputShare(script))
        .as("%s", script)
        .isGreaterThanOrEqualTo(
            ApiBridge.violatesProtocol(script) ? MIN_SHARE : MIN_SHARE_WITH_VALID_WRITER);
  }
}
