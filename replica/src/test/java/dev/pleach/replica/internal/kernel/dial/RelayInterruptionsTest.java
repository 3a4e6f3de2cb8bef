package dev.pleach.replica.internal.kernel.dial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import dev.pleach.port.Route;
import dev.pleach.replica.PeerStatus;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the delays after a relay has interrupted transfers. */
class RelayInterruptionsTest {
  private static final PeerId PEER = new PeerId(SigningKey.ofSeed(new byte[32]).publicKey());

  private long seconds;
  private final RelayInterruptions interruptions =
      new RelayInterruptions(() -> seconds * 1_000_000_000);

  /** Returns the seconds until the next relayed connection is accepted. */
  private long interrupt(long bytesIn, boolean hasReceivedData) {
    var _ =
        interruptions.onConnectionLost(
            new PeerStatus(
                PEER,
                true,
                Set.of(),
                1,
                false,
                bytesIn,
                100_000,
                0,
                0,
                Optional.empty(),
                Route.RELAYED,
                Instant.EPOCH,
                1),
            hasReceivedData);
    long start = seconds;
    while (interruptions.isSuspended(PEER)) {
      seconds++;
    }
    return seconds - start;
  }

  @Test
  void delay_withoutProgress_doublesUntilDataArrives() {
    assertThat(IntStream.range(0, 10).mapToLong(i -> interrupt(100_000, false)))
        .containsExactly(0L, 0L, 15L, 30L, 60L, 120L, 240L, 480L, 600L, 600L);
    assertThat(interrupt(100_000, true)).isZero();
    assertThat(interrupt(100_000, false)).isZero();
  }

  @Test
  void delay_ofTheSender_isZero() {
    assertThat(IntStream.range(0, 10).mapToLong(i -> interrupt(500, false))).containsOnly(0L);
  }
}
