package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests when a timeout counts, and the limits for a peer that never answers a probe. */
class LinkMonitorTest {
  private static final long SECOND = 1_000_000_000L;

  private final LinkMonitor monitor = new LinkMonitor();

  private long startProbe() {
    monitor.probeWhile(() -> true);
    assertThat(monitor.confirmTimeout(0, 0)).isFalse();
    return monitor.pollProbe().orElseThrow();
  }

  @Test
  void confirmTimeout_probeAnswered_confirmsOnlyEarlierDeadlines() {
    long probe = startProbe();
    monitor.onProbeAnswered(probe + 1, SECOND);
    assertThat(monitor.confirmTimeout(0, SECOND)).isFalse();

    monitor.onProbeAnswered(probe, SECOND);

    assertThat(monitor.confirmTimeout(0, SECOND)).isTrue();
    assertThat(monitor.confirmTimeout(1, SECOND)).isFalse();
  }

  @Test
  void confirmTimeout_peerSendsOnlyShortFrames_expiresAfterAboutAMinute() {
    startProbe();
    for (int second = 0; second < 60; second++) {
      monitor.recordReceived(new byte[10], second * SECOND);
    }

    assertThat(monitor.confirmTimeout(0, 59 * SECOND)).isFalse();
    assertThat(monitor.confirmTimeout(0, 61 * SECOND)).isTrue();
  }

  @Test
  void confirmTimeout_peerReadsNothing_expiresAfterElevenMinutes() {
    monitor.recordSent(new byte[2_000_000], 0);
    startProbe();

    assertThat(monitor.confirmTimeout(0, 659 * SECOND)).isFalse();
    assertThat(monitor.confirmTimeout(0, 660 * SECOND)).isTrue();
  }
}
