package dev.pleach.adapter.libp2p.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the connection limits and the log lines of {@link Capacity}. */
class CapacityTest {
  private final List<String> lines = new ArrayList<>();
  private long nanos;

  private Capacity of(int sockets) {
    return new Capacity(Libp2pOptions.defaults(), sockets, () -> nanos, lines::add);
  }

  @Test
  void withFewDescriptors_connectionsStayWithinThem_andTheRemedyIsMoreFiles() {
    Capacity capacity = of(768);

    assertThat(capacity.proven().max() + capacity.beingSetUp().max()).isEqualTo(768);
    assertThat(capacity.proven().turnAway().text()).contains("ulimit -n");
  }

  @Test
  void manyWhoAreTurnedAway_makeOneLineAMinute_whichCountsThem() {
    Capacity.Bound bound = of(Integer.MAX_VALUE).proven();

    IntStream.range(0, 1_000).forEach(i -> bound.turnAway());
    nanos += TimeUnit.SECONDS.toNanos(Capacity.LINE_APART_SECONDS);
    bound.turnAway();

    assertThat(lines).hasSize(2);
    assertThat(lines.get(1)).contains("1001 so far", "--transport libp2p,CONNECTIONS_MAX=32768");
  }
}
