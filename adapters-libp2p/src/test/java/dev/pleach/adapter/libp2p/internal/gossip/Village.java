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
final class Village {
  static final String TOPIC = "hedges";

  /** A message that was delivered to a node, with the number of hops that it took. */
  record Heard(PeerId from, String text, int hops) {}

  /** An RPC in transit. */
  private record Sent(Villager from, Villager to, Rpc rpc, int hops) {}

  final class Villager implements Router.Output {
    final SigningKey key;
    final Router router;
    final Map<Neighbour, Villager> known = new LinkedHashMap<>();
    final Map<Villager, Neighbour> faces = new HashMap<>();
    final List<Heard> heard = new ArrayList<>();

    private Villager(int number) {
      this.key = key(number);
      this.router = new Router(key, 1_000_000L * number, 9, new Random(number), this);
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
      Villager other = known.get(to);
      messagesSent += rpc.messages().size();
      boolean isTaken = !rpc.mayBeLost() || chance.nextDouble() >= loss;
      if (isTaken) {
        underWay.add(new Sent(this, other, overTheWire(rpc), hops + 1));
      }
      return isTaken;
    }

    @Override
    public void deliver(PeerId from, String topic, byte[] message) {
      heard.add(
          new Heard(from, new String(message, java.nio.charset.StandardCharsets.UTF_8), hops));
    }

    List<String> texts() {
      return heard.stream().map(Heard::text).toList();
    }
  }

  final List<Villager> all = new ArrayList<>();
  final Random chance;
  private final Queue<Sent> underWay = new ArrayDeque<>();
  private int hops;

  /** The probability that a droppable RPC is lost. */
  double loss;

  /** The number of messages that were sent on a link, including lost messages. */
  int messagesSent;

  Village(int size, long seed) {
    chance = new Random(seed);
    for (int i = 0; i < size; i++) {
      all.add(new Villager(i));
    }
  }

  static SigningKey key(int number) {
    byte[] seed = new byte[32];
    new Random(number).nextBytes(seed);
    return SigningKey.ofSeed(seed);
  }

  private static Rpc overTheWire(Rpc rpc) {
    try {
      return Rpc.decode(rpc.encode());
    } catch (WireFault e) {
      throw new AssertionError(e);
    }
  }

  Village listening() {
    all.forEach(villager -> villager.router.subscribe(TOPIC));
    return this;
  }

  Village link(int a, int b) {
    Villager first = all.get(a);
    Villager second = all.get(b);
    if (first != second && !first.faces.containsKey(second)) {
      meet(first, second, true);
      meet(second, first, false);
      first.router.join(first.faces.get(second));
      second.router.join(second.faces.get(first));
      run();
    }
    return this;
  }

  private static void meet(Villager one, Villager other, boolean isDialled) {
    Neighbour face = new Neighbour(other.id(), isDialled);
    one.faces.put(other, face);
    one.known.put(face, other);
  }

  void part(Villager one, Villager other) {
    one.router.leave(one.faces.remove(other));
    other.router.leave(other.faces.remove(one));
    one.known.values().remove(other);
    other.known.values().remove(one);
  }

  /** Delivers all RPCs in transit, and all RPCs that they cause. */
  void run() {
    for (Sent next = underWay.poll(); next != null; next = underWay.poll()) {
      Neighbour from = next.to.faces.get(next.from);
      if (from != null) {
        hops = next.hops;
        next.to.router.receive(from, next.rpc);
      }
    }
    hops = 0;
  }

  void beat(int times) {
    for (int i = 0; i < times; i++) {
      all.forEach(villager -> villager.router.beat());
      run();
    }
  }
}
