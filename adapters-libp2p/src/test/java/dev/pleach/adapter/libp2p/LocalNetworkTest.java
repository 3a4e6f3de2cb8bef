package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that peers on one local network discover each other without any configured address.
 *
 * <p>The tests need Linux and root, to create network namespaces.
 */
@Tag("long")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LocalNetworkTest {
  private static LocalNetwork network;

  @BeforeAll
  static void createNetwork() throws IOException {
    network = LocalNetwork.createOrSkip();
  }

  @AfterAll
  static void closeNetwork() {
    if (network != null) {
      network.close();
    }
  }

  private static HostProcess startPeer(int host, String listen, String topic) throws IOException {
    return HostProcess.java(network, host, DiscoveryPeer.class, listen, topic);
  }

  @Test
  void discovery_findsOnlyPeersOfTheSameTopic() throws IOException {
    try (HostProcess otherTopicPeer = startPeer(3, "/ip4/0.0.0.0/tcp/4001", "garden");
        HostProcess alice = startPeer(1, "/ip4/0.0.0.0/tcp/4001", "hedges")) {
      assertThat(otherTopicPeer.readLine()).isEqualTo("reachable true");
      assertThat(alice.readLine()).isEqualTo("reachable true");
      try (HostProcess bob = startPeer(2, "/ip4/10.9.0.2/tcp/4002", "hedges")) {
        assertThat(bob.readLine()).isEqualTo("reachable true");
        assertThat(alice.readLine())
            .isEqualTo("found " + bob.name() + " /ip4/10.9.0.2/tcp/4002/p2p/" + bob.name());
        assertThat(bob.readLine())
            .isEqualTo("found " + alice.name() + " /ip4/10.9.0.1/tcp/4001/p2p/" + alice.name());
      }
      assertThat(alice.readLine()).as("after Bob's mDNS goodbye").startsWith("lost ");
      try (HostProcess third = startPeer(3, "/ip4/0.0.0.0/tcp/4003", "garden")) {
        assertThat(third.readLine()).isEqualTo("reachable true");
        assertThat(third.readLine())
            .as("on one machine")
            .startsWith("found " + otherTopicPeer.name());
        assertThat(otherTopicPeer.readLine())
            .as("no peer was found earlier")
            .startsWith("found " + third.name());
      }
    }
  }

  @Test
  void discovery_withoutIpv4_findsReachablePeers() throws Exception {
    String both = "/ip4/0.0.0.0/tcp/4001,/ip6/::/tcp/4001";
    try (HostProcess alice = startPeer(4, both, "six");
        HostProcess bob = startPeer(5, both, "six")) {
      assertThat(alice.readLine()).isEqualTo("reachable true");
      assertThat(alice.readLine())
          .isEqualTo("found " + bob.name() + " /ip6/fd09::5/tcp/4001/p2p/" + bob.name());
      assertThat(
              new ProcessBuilder(
                      network.commandOnHost(4, List.of("bash", "-c", ": >/dev/tcp/fd09::5/4001")))
                  .start()
                  .waitFor())
          .isZero();
    }
  }
}
