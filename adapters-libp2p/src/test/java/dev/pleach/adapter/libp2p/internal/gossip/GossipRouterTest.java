package dev.pleach.adapter.libp2p.internal.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.libp2p.internal.gossip.GossipNetwork.Delivery;
import dev.pleach.adapter.libp2p.internal.gossip.GossipNetwork.SimulatedNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/** Tests how messages propagate through a network of gossip routers. */
class GossipRouterTest {
  /** Holds for any topology, as long as the network is connected. */
  @Property(tries = 30)
  void publish_allSubscribed_everyOtherNodeReceivesOnce(
      @ForAll long seed, @ForAll @IntRange(min = 2, max = 20) int size) {
    GossipNetwork network = connectedNetwork(size, seed).subscribeAll();
    for (int i = 0; i < size; i++) {
      network.link(network.random.nextInt(size), network.random.nextInt(size));
    }
    network.deliverAll();
    SimulatedNode author = network.nodes.get(network.random.nextInt(size));
    for (String text : List.of("one", "two")) {
      author.publish(text);
      network.deliverAll();
    }
    network.runHeartbeats(6);
    for (SimulatedNode node : network.nodes) {
      assertThat(node.texts()).isEqualTo(node == author ? List.of() : List.of("one", "two"));
      assertThat(node.received).allMatch(received -> received.from().equals(author.id()));
    }
  }

  /** Creates a connected network by linking each node to a random earlier node. */
  private static GossipNetwork connectedNetwork(int size, long seed) {
    GossipNetwork network = new GossipNetwork(size, seed);
    for (int i = 1; i < size; i++) {
      network.link(i, network.random.nextInt(i));
    }
    return network;
  }

  @Test
  void publish_afterBootstrapNodeLeft_reachesAllWithinThreeHops() {
    GossipNetwork network = new GossipNetwork(20, 1).subscribeAll();
    for (int i = 1; i < 20; i++) {
      network.link(0, i);
    }
    network.nodes.forEach(node -> node.publish("here is " + node.id()));
    network.deliverAll();
    for (SimulatedNode node : network.nodes) {
      assertThat(node.received).hasSize(19).allMatch(received -> received.hops() <= 2);
      Set<Integer> chosen = new HashSet<>();
      while (chosen.size() < 4) { // Each node dials a few of the discovered peers.
        chosen.add(1 + network.random.nextInt(19));
      }
      chosen.forEach(found -> network.link(network.nodes.indexOf(node), found));
    }
    List.copyOf(network.nodes.get(0).neighbours.keySet())
        .forEach(other -> network.disconnect(network.nodes.get(0), other));
    network.runHeartbeats(2);
    network.nodes.get(7).publish("news");
    network.deliverAll();
    for (int i = 1; i < 20; i++) {
      List<Delivery> received = network.nodes.get(i).received;
      if (i != 7) {
        assertThat(received).filteredOn(h -> h.text().equals("news")).hasSize(1);
        assertThat(received.get(received.size() - 1).hops()).isLessThanOrEqualTo(3);
      }
    }
  }

  /**
   * The first node is a relay. The other nodes are connected only to the relay and share one topic.
   */
  @Test
  void unsubscribedRelay_forwardsWhileTwoNeighboursSubscribe() {
    GossipNetwork network = new GossipNetwork(20, 1);
    for (int i = 1; i < 20; i++) {
      network.link(0, i);
      network.nodes.get(i).router.subscribe(GossipNetwork.TOPIC);
      network.deliverAll();
    }
    SimulatedNode relay = network.nodes.get(0);
    network.nodes.get(1).publish("hello");
    network.deliverAll();
    for (int i = 2; i < 20; i++) {
      assertThat(network.nodes.get(i).received)
          .hasSize(1)
          .allMatch(received -> received.hops() == 2);
    }
    for (int i = 1; i < 19; i++) {
      assertThat(relay.router.mesh(GossipNetwork.TOPIC)).isNotEmpty();
      network.nodes.get(i).router.unsubscribe(GossipNetwork.TOPIC);
      network.deliverAll();
    }
    assertThat(relay.router.mesh(GossipNetwork.TOPIC)).isEmpty();
    assertThat(network.nodes.get(19).router.mesh(GossipNetwork.TOPIC)).isEmpty();
  }

  @Test
  void publish_tenNodesInALine_sendsEachMessageOncePerLink() {
    GossipNetwork network = new GossipNetwork(10, 1).subscribeAll();
    for (int i = 1; i < 10; i++) {
      network.link(i - 1, i);
    }
    network.runHeartbeats(2);
    for (int i = 0; i < 100; i++) {
      network.nodes.get(i % 10).publish("message " + i);
      network.deliverAll();
      network.runHeartbeats(1);
    }
    assertThat(network.nodes).allMatch(node -> node.received.size() == 90);
    assertThat(network.messagesSent).isEqualTo(900);
  }

  /** Each link loses three out of ten messages, offers and requests. */
  @Property(tries = 5)
  @Tag("long")
  void publish_thirtyPercentLoss_nearlyAllMessagesArrive(@ForAll long seed) {
    GossipNetwork network = connectedNetwork(20, seed).subscribeAll();
    for (int i = 0; i < 40; i++) {
      network.link(network.random.nextInt(20), network.random.nextInt(20));
    }
    network.runHeartbeats(2);
    network.lossRate = 0.3;
    long immediateCount = 0;
    for (int i = 0; i < 100; i++) {
      long before = receivedCount(network);
      network.nodes.get(i % 20).publish("message " + i);
      network.deliverAll();
      immediateCount += receivedCount(network) - before;
      network.runHeartbeats(4);
    }
    assertThat(receivedCount(network)).isGreaterThan(1_900 * 95 / 100).isLessThanOrEqualTo(1_900);
    assertThat(immediateCount)
        .describedAs("messages that arrived without a request")
        .isLessThan(receivedCount(network));
  }

  private static long receivedCount(GossipNetwork network) {
    return network.nodes.stream().mapToLong(node -> node.received.size()).sum();
  }
}
