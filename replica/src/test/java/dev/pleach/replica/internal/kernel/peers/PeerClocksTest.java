package dev.pleach.replica.internal.kernel.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.PublicKey;
import dev.pleach.port.PeerId;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how {@link PeerClocks} corrects the local clock with the clocks of peers. */
class PeerClocksTest {
  private static final long NOW = 1_798_000_000_000L;
  private static final long YEAR = 365 * 86_400_000L;

  private long localMillis = NOW;
  private long elapsed;
  private final PeerClocks clocks =
      new PeerClocks(() -> localMillis, () -> TimeUnit.MILLISECONDS.toNanos(elapsed));

  private void reportTime(int peer, long millis) {
    byte[] key = new byte[32];
    key[0] = (byte) peer;
    clocks.recordPeerTime(new PeerId(PublicKey.of(key)), millis);
  }

  private void advance(long millis) {
    localMillis += millis;
    elapsed += millis;
  }

  @Test
  void millis_noPeers_returnsLocalTime() {
    assertThat(clocks.millis()).isEqualTo(NOW);
  }

  @Test
  void millis_localClockWasReset_isCorrectedByFirstPeer() {
    localMillis = 0;
    reportTime(1, NOW);
    advance(5_000);
    assertThat(clocks.millis()).isEqualTo(NOW + 5_000);
  }

  @Test
  void millis_severalClocks_returnsMedian() {
    localMillis = NOW + YEAR;
    reportTime(1, NOW);
    assertThat(clocks.millis()).isEqualTo(NOW + YEAR);
    reportTime(2, NOW + 20);
    assertThat(clocks.millis()).isEqualTo(NOW + 20);
    reportTime(2, NOW + 10);
    assertThat(clocks.millis()).isEqualTo(NOW + 10);
  }

  @Test
  void millis_localClockJumps_usesLocalTimeUntilNextPeerReport() {
    localMillis = 0;
    reportTime(1, NOW);
    localMillis = NOW;
    assertThat(clocks.millis()).isEqualTo(NOW);
    reportTime(1, NOW + 100);
    assertThat(clocks.millis()).isEqualTo(NOW + 100);
  }
}
