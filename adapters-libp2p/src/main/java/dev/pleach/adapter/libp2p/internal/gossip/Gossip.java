package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.adapter.libp2p.internal.identify.Identify;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.port.Topic;
import dev.pleach.port.support.Lane;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the {@link Broadcaster} port with a {@link Router} and one {@link Peering} per
 * neighbour. The router runs on a single serial executor, separate from the threads of the links.
 */
public final class Gossip implements Broadcaster, Peering.Owner, Router.Output, AutoCloseable {
  /**
   * The protocol ids that this node offers and requests, in order of preference. Peers that support
   * version 1.2 also support these versions.
   */
  public static final List<String> PROTOCOLS = List.of("/meshsub/1.1.0", "/meshsub/1.0.0");

  /**
   * The maximum total size of published messages that are not yet signed. Further messages are
   * dropped.
   */
  static final int UNSIGNED_BYTES_MAX = 8 * 1024 * 1024;

  private static final Logger LOG = LoggerFactory.getLogger(Gossip.class);
  private static final String NAMES_ITSELF_JS = "js-libp2p";
  private static final long BEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(Router.BEAT_MILLIS);

  /** Runs a task after a delay. The task never runs if the host is closed. */
  public interface Timer {
    void later(long millis, Runnable task);
  }

  private final Ticker ticker;
  private final Timer timer;
  private final Router router;

  private final Executor listenerThreads;
  private final Lane lane;
  private final Map<Link, Peering> peerings = new ConcurrentHashMap<>();
  private final AtomicLong unsignedBytes = new AtomicLong();
  private volatile boolean isClosed;

  // Accessed only on the serial executor.
  private final Map<String, Set<Listening>> listening = new HashMap<>();
  private final Map<Neighbour, Peering> byNeighbour = new HashMap<>();

  /**
   * Creates a broadcaster.
   *
   * @param carriedMax the maximum number of topics whose messages are forwarded without a local
   *     subscription; 0 unless this node is a relay
   * @param threads returns an executor for a thread name; the caller remains responsible for
   *     shutting the executors down
   */
  public Gossip(
      SigningKey identity,
      int carriedMax,
      Entropy entropy,
      Ticker ticker,
      Timer timer,
      Function<String, Executor> threads) {
    this.lane = new Lane(threads.apply("pleach-libp2p-gossip"), e -> LOG.error("gossip failed", e));
    this.listenerThreads = threads.apply("pleach-libp2p-topic");
    this.ticker = ticker;
    this.timer = timer;
    byte[] seed = new byte[Long.BYTES];
    entropy.fill(seed);
    long unixNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    Random chance = new Random(ByteBuffer.wrap(seed).getLong());
    this.router = new Router(identity, unixNanos, carriedMax, chance, this);
  }

  // ---- Broadcaster methods

  @Override
  public Subscription subscribe(Topic topic, Listener listener) {
    return listen(topic, listener, router::subscribe);
  }

  @Override
  public Subscription subscribeToHints(Topic topic, Listener listener) {
    return listen(topic, listener, router::subscribeToHints);
  }

  private Subscription listen(Topic topic, Listener listener, Consumer<String> subscribe) {
    Listening own = new Listening(listener, listenerThreads);
    lane.run(() -> add(topic.text(), own, subscribe));
    return () -> {
      own.close();
      lane.run(() -> remove(topic.text(), own));
    };
  }

  private void add(String topic, Listening own, Consumer<String> subscribe) {
    listening.computeIfAbsent(topic, name -> new LinkedHashSet<>()).add(own);
    subscribe.accept(topic);
  }

  private void remove(String topic, Listening own) {
    Set<Listening> left = listening.getOrDefault(topic, Collections.emptySet());
    if (left.remove(own) && left.isEmpty()) {
      listening.remove(topic);
      router.unsubscribe(topic);
    }
  }

  @Override
  public void publish(Topic topic, byte[] message) {
    int size = message.length;
    if (size > MESSAGE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a message must have at most " + MESSAGE_BYTES_MAX + " bytes, got " + size);
    }
    if (unsignedBytes.addAndGet(size) > UNSIGNED_BYTES_MAX || isClosed) {
      unsignedBytes.addAndGet(-size);
      return;
    }
    byte[] copy = message.clone();
    lane.run(
        () -> {
          unsignedBytes.addAndGet(-size);
          router.publish(topic.text(), copy);
        });
  }

  // ---- link events, on the threads of the links

  /** Returns the inbound handler for one of {@link #PROTOCOLS} on a link. */
  public StreamProtocol protocol(String id, Link link) {
    return new StreamProtocol(id, 1, 0, stream -> peering(link).hear(stream));
  }

  /** Handles a peer's identify message, and starts gossip if the peer supports it. */
  public void identified(Link link, Identify said) {
    if (!Collections.disjoint(said.protocols(), PROTOCOLS)) {
      Peering peering = peering(link);
      if (said.agentVersion().orElse("").startsWith(NAMES_ITSELF_JS)) {
        lane.run(peering.neighbour()::useShortIds);
      }
      peering.speak();
    }
  }

  private Peering peering(Link link) {
    return peerings.computeIfAbsent(
        link,
        key -> {
          Peering made = new Peering(link, this);
          lane.run(
              () -> {
                byNeighbour.put(made.neighbour(), made);
                router.join(made.neighbour());
              });
          return made;
        });
  }

  @Override
  public void heard(Peering from, List<Rpc> said, Runnable then) {
    lane.run(
        () -> {
          try {
            said.forEach(rpc -> router.receive(from.neighbour(), rpc));
          } finally {
            then.run();
          }
        });
  }

  @Override
  public void ended(Peering peering) {
    peerings.remove(peering.link(), peering);
    lane.run(
        () -> {
          byNeighbour.remove(peering.neighbour());
          router.leave(peering.neighbour());
        });
  }

  // ---- router output, on the serial executor

  @Override
  public boolean send(Neighbour to, Rpc rpc) {
    Peering peering = byNeighbour.get(to);
    return peering == null || peering.send(rpc);
  }

  @Override
  public void deliver(PeerId from, String topic, byte[] message) {
    listening.getOrDefault(topic, Set.of()).forEach(own -> own.offer(from, message));
  }

  // ---- heartbeats

  /** Starts the heartbeats. */
  public void start() {
    beatAt(ticker.nanos() + BEAT_NANOS);
  }

  private void beatAt(long dueNanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(dueNanos - ticker.nanos());
    timer.later(
        Math.max(0, millis),
        () -> {
          if (!isClosed) {
            lane.run(router::beat);
            // There is one heartbeat per second, but those missed during a pause are skipped.
            beatAt(Math.max(dueNanos, ticker.nanos() - BEAT_NANOS) + BEAT_NANOS);
          }
        });
  }

  /** Stops the heartbeats. Call this method after all links have closed. */
  @Override
  public void close() {
    isClosed = true;
  }
}
