package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;

/** Simulates a network of gossip routers without sockets, threads or a clock. */
final class GossipNetwork {
  static final String TOPIC = "hedges";

  /** A message that was delivered to a node, with the number of hops that it took. */
  record Delivery(PeerId from, String text, int hops) {}

  /** An RPC in transit. */
  private record RpcInTransit(SimulatedNode from, SimulatedNode to, Rpc rpc, int hops) {}

  final class SimulatedNode implements GossipRouter.Output {
    final SigningKey key;
    final GossipRouter router;
    final Map<Neighbour, SimulatedNode> nodesByNeighbour = new LinkedHashMap<>();
    final Map<SimulatedNode, Neighbour> neighbours = new HashMap<>();
    final List<Delivery> received = new ArrayList<>();

    private SimulatedNode(int number) {
      this.key = key(number);
      this.router = new GossipRouter(key, 1_000_000L * number, 9, new Random(number), this);
    }

    PeerId id() {
      return new PeerId(key.publicKey());
    }

    void publish(String text) {
      hops = 0;
      router.publish(TOPIC, text.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    @Override
    public boolean send(Neighbour to, Rpc rpc) {
      SimulatedNode other = nodesByNeighbour.get(to);
      messagesSent += rpc.messages().size();
      boolean isDelivered = !rpc.mayBeLost() || random.nextDouble() >= lossRate;
      if (isDelivered) {
        inTransit.add(new RpcInTransit(this, other, encodeAndDecode(rpc), hops + 1));
      }
      return isDelivered;
    }

    @Override
    public void deliver(PeerId from, String topic, byte[] message) {
      received.add(
          new Delivery(from, new String(message, java.nio.charset.StandardCharsets.UTF_8), hops));
    }

    List<String> texts() {
      return received.stream().map(Delivery::text).toList();
    }
  }

  final List<SimulatedNode> nodes = new ArrayList<>();
  final Random random;
  private final Queue<RpcInTransit> inTransit = new ArrayDeque<>();
  private int hops;

  /** The probability that a droppable RPC is lost. */
  double lossRate;

  /** The number of messages that were sent on a link, including lost messages. */
  int messagesSent;

  GossipNetwork(int size, long seed) {
    random = new Random(seed);
    for (int i = 0; i < size; i++) {
      nodes.add(new SimulatedNode(i));
    }
  }

  static SigningKey key(int number) {
    byte[] seed = new byte[32];
    new Random(number).nextBytes(seed);
    return SigningKey.ofSeed(seed);
  }

  private static Rpc encodeAndDecode(Rpc rpc) {
    try {
      return Rpc.decode(rpc.encode());
    } catch (WireFault e) {
      throw new AssertionError(e);
    }
  }

  GossipNetwork subscribeAll() {
    nodes.forEach(node -> node.router.subscribe(TOPIC));
    return this;
  }

  GossipNetwork link(int a, int b) {
    SimulatedNode first = nodes.get(a);
    SimulatedNode second = nodes.get(b);
    if (first != second && !first.neighbours.containsKey(second)) {
      addNeighbour(first, second, true);
      addNeighbour(second, first, false);
      first.router.addNeighbour(first.neighbours.get(second));
      second.router.addNeighbour(second.neighbours.get(first));
      deliverAll();
    }
    return this;
  }

  private static void addNeighbour(SimulatedNode one, SimulatedNode other, boolean isDialled) {
    Neighbour neighbour = new Neighbour(other.id(), isDialled);
    one.neighbours.put(other, neighbour);
    one.nodesByNeighbour.put(neighbour, other);
  }

  void disconnect(SimulatedNode one, SimulatedNode other) {
    one.router.removeNeighbour(one.neighbours.remove(other));
    other.router.removeNeighbour(other.neighbours.remove(one));
    one.nodesByNeighbour.values().remove(other);
    other.nodesByNeighbour.values().remove(one);
  }

  /** Delivers all RPCs in transit, and all RPCs that they cause. */
  void deliverAll() {
    for (RpcInTransit next = inTransit.poll(); next != null; next = inTransit.poll()) {
      Neighbour from = next.to.neighbours.get(next.from);
      if (from != null) {
        hops = next.hops;
        next.to.router.receive(from, next.rpc);
      }
    }
    hops = 0;
  }

  void runHeartbeats(int times) {
    for (int i = 0; i < times; i++) {
      nodes.forEach(node -> node.router.onHeartbeat());
      deliverAll();
    }
  }
}
