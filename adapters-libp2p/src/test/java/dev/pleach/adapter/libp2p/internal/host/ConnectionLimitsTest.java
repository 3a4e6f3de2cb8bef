package dev.pleach.adapter.libp2p.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the connection limits and the log lines of {@link ConnectionLimits}. */
class ConnectionLimitsTest {
  private final List<String> lines = new ArrayList<>();
  private long nanos;

  private ConnectionLimits limitsFor(int sockets) {
    return new ConnectionLimits(Libp2pOptions.defaults(), sockets, () -> nanos, lines::add);
  }

  @Test
  void limits_fewDescriptors_areReducedAndRemedyIsUlimit() {
    ConnectionLimits limits = limitsFor(768);

    assertThat(limits.authenticated().max() + limits.beingSetUp().max()).isEqualTo(768);
    assertThat(limits.authenticated().reject().text()).contains("ulimit -n");
  }

  @Test
  void reject_manyConnections_logsOneLinePerMinuteWithCount() {
    ConnectionLimits.Bound bound = limitsFor(Integer.MAX_VALUE).authenticated();

    IntStream.range(0, 1_000).forEach(i -> bound.reject());
    nanos += TimeUnit.SECONDS.toNanos(ConnectionLimits.LOG_INTERVAL_SECONDS);
    bound.reject();

    assertThat(lines).hasSize(2);
    assertThat(lines.get(1)).contains("1001 so far", "--transport libp2p,CONNECTIONS_MAX=32768");
  }
}
