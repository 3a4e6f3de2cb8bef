package dev.pleach.replica.internal.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.PublicKey;
import dev.pleach.port.PeerId;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how {@link PeerClocks} corrects the local clock with the clocks of peers. */
class PeerClocksTest {
  private static final long NOW = 1_798_000_000_000L;
  private static final long YEAR = 365 * 86_400_000L;

  private long own = NOW;
  private long elapsed;
  private final PeerClocks clocks =
      new PeerClocks(() -> own, () -> TimeUnit.MILLISECONDS.toNanos(elapsed));

  private void told(int peer, long millis) {
    byte[] key = new byte[32];
    key[0] = (byte) peer;
    clocks.told(new PeerId(PublicKey.of(key)), millis);
  }

  private void pass(long millis) {
    own += millis;
    elapsed += millis;
  }

  @Test
  void aloneThereIsOneClock() {
    assertThat(clocks.millis()).isEqualTo(NOW);
  }

  @Test
  void aClockThatHasForgottenTheTime_isPutRightByTheFirstPeer() {
    own = 0;
    told(1, NOW);
    pass(5_000);
    assertThat(clocks.millis()).isEqualTo(NOW + 5_000);
  }

  @Test
  void ofSeveralTheOneInTheMiddleCounts() {
    own = NOW + YEAR;
    told(1, NOW);
    assertThat(clocks.millis()).isEqualTo(NOW + YEAR);
    told(2, NOW + 20);
    assertThat(clocks.millis()).isEqualTo(NOW + 20);
    told(2, NOW + 10);
    assertThat(clocks.millis()).isEqualTo(NOW + 10);
  }

  @Test
  void aClockThatIsSet_countsUntilAPeerIsMetAgain() {
    own = 0;
    told(1, NOW);
    own = NOW;
    assertThat(clocks.millis()).isEqualTo(NOW);
    told(1, NOW + 100);
    assertThat(clocks.millis()).isEqualTo(NOW + 100);
  }
}
