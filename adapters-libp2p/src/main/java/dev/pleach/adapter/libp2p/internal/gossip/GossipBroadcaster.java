package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.adapter.libp2p.internal.identify.Identify;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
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
 * Implements the {@link Broadcaster} port with a {@link GossipRouter} and one {@link
 * GossipConnection} per neighbour. The router runs on a single serial executor, separate from the
 * threads of the links.
 */
public final class GossipBroadcaster
    implements Broadcaster, GossipConnection.Owner, GossipRouter.Output, AutoCloseable {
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

  private static final Logger LOG = LoggerFactory.getLogger(GossipBroadcaster.class);
  private static final String JS_AGENT_PREFIX = "js-libp2p";

  /** Runs a task after a delay. The task never runs if the host is closed. */
  public interface Timer {
    void schedule(long millis, Runnable task);
  }

  private final Timer timer;
  private final GossipRouter router;

  private final Executor listenerThreads;
  private final Lane executor;
  private final Map<Link, GossipConnection> connections = new ConcurrentHashMap<>();
  private final AtomicLong unsignedBytes = new AtomicLong();
  private volatile boolean isClosed;

  // Accessed only on the serial executor.
  private final Map<String, Set<ListenerQueue>> subscriptions = new HashMap<>();
  private final Map<Neighbour, GossipConnection> byNeighbour = new HashMap<>();
  private boolean isHeartbeatScheduled;

  /**
   * Creates a broadcaster.
   *
   * @param maxRelayedTopics the maximum number of topics whose messages are forwarded without a
   *     local subscription; 0 unless this node is a relay
   * @param threads returns an executor for a thread name; the caller remains responsible for
   *     shutting the executors down
   */
  public GossipBroadcaster(
      SigningKey identity,
      int maxRelayedTopics,
      Entropy entropy,
      Timer timer,
      Function<String, Executor> threads) {
    this.executor =
        new Lane(threads.apply("pleach-libp2p-gossip"), e -> LOG.error("gossip failed", e));
    this.listenerThreads = threads.apply("pleach-libp2p-topic");

    this.timer = timer;
    byte[] seed = new byte[Long.BYTES];
    entropy.fill(seed);
    long unixNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    Random random = new Random(ByteBuffer.wrap(seed).getLong());
    this.router = new GossipRouter(identity, unixNanos, maxRelayedTopics, random, this);
  }

  // ---- Broadcaster methods

  @Override
  public Subscription subscribe(Topic topic, Listener listener) {
    return addListener(topic, listener, router::subscribe);
  }

  @Override
  public Subscription subscribeToHints(Topic topic, Listener listener) {
    return addListener(topic, listener, router::subscribeToHints);
  }

  private Subscription addListener(Topic topic, Listener listener, Consumer<String> subscribe) {
    ListenerQueue subscription = new ListenerQueue(listener, listenerThreads);
    run(() -> add(topic.text(), subscription, subscribe));
    return () -> {
      subscription.close();
      run(() -> remove(topic.text(), subscription));
    };
  }

  private void add(String topic, ListenerQueue subscription, Consumer<String> subscribe) {
    subscriptions.computeIfAbsent(topic, _ -> new LinkedHashSet<>()).add(subscription);
    subscribe.accept(topic);
  }

  private void remove(String topic, ListenerQueue subscription) {
    Set<ListenerQueue> remaining = subscriptions.getOrDefault(topic, Collections.emptySet());
    if (remaining.remove(subscription) && remaining.isEmpty()) {
      subscriptions.remove(topic);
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
    run(
        () -> {
          unsignedBytes.addAndGet(-size);
          router.publish(topic.text(), copy);
        });
  }

  // ---- link events, on the threads of the links

  /** Returns the inbound handler for one of {@link #PROTOCOLS} on a link. */
  public StreamProtocol protocol(String id, Link link) {
    return new StreamProtocol(id, 1, 0, stream -> connectionFor(link).acceptInboundStream(stream));
  }

  /** Handles a peer's identify message, and starts gossip if the peer supports it. */
  public void onIdentified(Link link, Identify received) {
    if (!Collections.disjoint(received.protocols(), PROTOCOLS)) {
      GossipConnection connection = connectionFor(link);
      if (received.agentVersion().orElse("").startsWith(JS_AGENT_PREFIX)) {
        run(connection.neighbour()::useShortIds);
      }
      connection.openOutboundStream();
    }
  }

  private GossipConnection connectionFor(Link link) {
    return connections.computeIfAbsent(
        link,
        _ -> {
          GossipConnection created = new GossipConnection(link, this);
          run(
              () -> {
                byNeighbour.put(created.neighbour(), created);
                router.addNeighbour(created.neighbour());
              });
          return created;
        });
  }

  @Override
  public void onRpcsReceived(GossipConnection from, List<Rpc> received, Runnable onProcessed) {
    run(
        () -> {
          try {
            received.forEach(rpc -> router.receive(from.neighbour(), rpc));
          } finally {
            onProcessed.run();
          }
        });
  }

  @Override
  public void ended(GossipConnection connection) {
    connections.remove(connection.link(), connection);
    run(
        () -> {
          byNeighbour.remove(connection.neighbour());
          router.removeNeighbour(connection.neighbour());
        });
  }

  // ---- router output, on the serial executor

  @Override
  public boolean send(Neighbour to, Rpc rpc) {
    GossipConnection connection = byNeighbour.get(to);
    return connection == null || connection.send(rpc);
  }

  @Override
  public void deliver(PeerId from, String topic, byte[] message) {
    subscriptions
        .getOrDefault(topic, Set.of())
        .forEach(subscription -> subscription.offer(from, message));
  }

  // ---- heartbeats

  /** Runs a task on the serial executor, and starts the heartbeats if the task has left work. */
  private void run(Runnable task) {
    executor.run(
        () -> {
          try {
            task.run();
          } finally {
            scheduleHeartbeat();
          }
        });
  }

  private void scheduleHeartbeat() {
    if (!isHeartbeatScheduled && !isClosed && router.needsHeartbeat()) {
      isHeartbeatScheduled = true;
      timer.schedule(
          GossipRouter.HEARTBEAT_MILLIS,
          () -> {
            if (!isClosed) {
              run(this::onHeartbeat);
            }
          });
    }
  }

  private void onHeartbeat() {
    isHeartbeatScheduled = false;
    router.onHeartbeat();
  }

  /** Stops the heartbeats. Call this method after all links have closed. */
  @Override
  public void close() {
    isClosed = true;
  }
}
