package dev.pleach.replica.internal.kernel.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.PublicKey;
import dev.pleach.port.PeerId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DuplicatePeerDetectorTest {
  private static final PeerId PEER = new PeerId(PublicKey.of(new byte[32]));

  private static long reports(Duration gap, Duration interval) {
    DuplicatePeerDetector detector = new DuplicatePeerDetector();
    long reports = 0;
    for (long now = 0; now < 30 * interval.toNanos(); now += interval.toNanos()) {
      detector.onDisconnected(PEER, now);
      reports += detector.onConnected(PEER, now + gap.toNanos()) ? 1 : 0;
    }
    return reports;
  }

  @Test
  void frequentDisplacements_areReportedOnce() {
    assertThat(reports(Duration.ZERO, Duration.ofSeconds(2))).isOne();
  }

  @Test
  void redialsAndRareDisplacements_areNotReported() {
    assertThat(reports(Duration.ofMillis(500), Duration.ofSeconds(2))).isZero();
    assertThat(reports(Duration.ZERO, Duration.ofMinutes(1))).isZero();
  }
}
