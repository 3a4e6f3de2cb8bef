package dev.pleach.adapter.libp2p.internal.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests gossip through one hub that many peers have dialled and that is their only neighbour. */
class HubTest {
  private static final int MANY = GossipRouter.UNTHROTTLED_NEIGHBOURS_MAX + 10;

  private final GossipNetwork network = new GossipNetwork(MANY + 1, 1);
  private final GossipNetwork.SimulatedNode hub = network.nodes.get(0);
  private final GossipNetwork.SimulatedNode last = network.nodes.get(MANY);

  private void allDialTheHub() {
    for (int i = 1; i <= MANY; i++) {
      network.link(i, 0);
    }
  }

  private void allSubscribeToHints() {
    network.nodes.forEach(node -> node.router.subscribeToHints(GossipNetwork.TOPIC));
    allDialTheHub();
  }

  private void publish(int count) {
    for (int i = 0; i < count; i++) {
      network.nodes.get(1).publish("here " + i);
    }
    network.deliverAll();
  }

  @Test
  void hintTopic_isAnnouncedOnlyToItsSubscribers_otherTopicsToAll() {
    hub.router.subscribeToHints("before");
    hub.router.subscribe("news");
    allDialTheHub();
    hub.router.subscribeToHints("after");
    network.deliverAll();
    assertThat(last.neighbours.get(hub).topics()).containsExactly("news");

    last.router.subscribeToHints("before");
    last.router.subscribeToHints("later");
    network.deliverAll();
    hub.router.subscribeToHints("later");
    network.deliverAll();
    assertThat(last.neighbours.get(hub).topics()).containsExactly("news", "before", "later");

    hub.router.unsubscribe("before");
    network.deliverAll();
    assertThat(last.neighbours.get(hub).topics()).containsExactly("news", "later");
  }

  @Test
  void peerDialledByHub_receivesAllSubscriptions() {
    hub.router.subscribeToHints("before");
    for (int i = 1; i < MANY; i++) {
      network.link(i, 0);
    }
    network.link(0, MANY);

    assertThat(last.neighbours.get(hub).topics()).containsExactly("before");
  }

  @Test
  void hints_reachEachNeighbourAtABoundedRate() {
    allSubscribeToHints();

    publish(Neighbour.HINT_BURST_MAX + 2);
    network.runHeartbeats(Neighbour.HINT_INTERVAL_HEARTBEATS);
    assertThat(last.received).hasSize(Neighbour.HINT_BURST_MAX);

    publish(2);
    assertThat(last.received).hasSize(Neighbour.HINT_BURST_MAX + 1);
    assertThat(hub.received).hasSize(Neighbour.HINT_BURST_MAX + 4);
  }

  @Test
  void hints_fewNeighbours_areNotThrottled() {
    network.nodes.forEach(node -> node.router.subscribeToHints(GossipNetwork.TOPIC));
    network.link(1, 0).link(MANY, 0);

    publish(Neighbour.HINT_BURST_MAX + 2);

    assertThat(last.received).hasSize(Neighbour.HINT_BURST_MAX + 2);
  }

  @Test
  void regularMessages_manyNeighbours_areNotThrottled() {
    network.subscribeAll();
    allDialTheHub();

    publish(Neighbour.HINT_BURST_MAX + 2);

    assertThat(last.received).hasSize(Neighbour.HINT_BURST_MAX + 2);
  }
}
