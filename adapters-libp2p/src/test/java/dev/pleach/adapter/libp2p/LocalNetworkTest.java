package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that peers on one local network discover each other without any configured address. */
@Tag("long")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LocalNetworkTest {
  private static LocalNetwork network;

  @BeforeAll
  static void build() throws IOException {
    network = LocalNetwork.orSkip();
  }

  @AfterAll
  static void end() {
    if (network != null) {
      network.close();
    }
  }

  private static Guest neighbour(int host, String listen, String topic) throws IOException {
    return Guest.java(network, host, Neighbour.class, listen, topic);
  }

  @Test
  void peersOfOneTopic_findEachOther_andNobodyElse() throws IOException {
    try (Guest stranger = neighbour(3, "/ip4/0.0.0.0/tcp/4001", "garden");
        Guest alice = neighbour(1, "/ip4/0.0.0.0/tcp/4001", "hedges")) {
      assertThat(stranger.hear()).isEqualTo("reachable true");
      assertThat(alice.hear()).isEqualTo("reachable true");
      try (Guest bob = neighbour(2, "/ip4/10.9.0.2/tcp/4002", "hedges")) {
        assertThat(bob.hear()).isEqualTo("reachable true");
        assertThat(alice.hear())
            .isEqualTo("found " + bob.name() + " /ip4/10.9.0.2/tcp/4002/p2p/" + bob.name());
        assertThat(bob.hear())
            .isEqualTo("found " + alice.name() + " /ip4/10.9.0.1/tcp/4001/p2p/" + alice.name());
      }
      assertThat(alice.hear()).as("after Bob's mDNS goodbye").startsWith("lost ");
      try (Guest third = neighbour(3, "/ip4/0.0.0.0/tcp/4003", "garden")) {
        assertThat(third.hear()).isEqualTo("reachable true");
        assertThat(third.hear()).as("on one machine").startsWith("found " + stranger.name());
        assertThat(stranger.hear())
            .as("no peer was found earlier")
            .startsWith("found " + third.name());
      }
    }
  }
}
