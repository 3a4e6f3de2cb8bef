package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.internal.EventQueue;
import dev.pleach.docdb.internal.QueueBudget;
import dev.pleach.docdb.internal.executor.StateQueue;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Shares named, short-lived values among the peers of a topic, such as presence or cursor
 * positions. Each peer sets a few values of its own, and sees the latest values of all other peers.
 * Obtain an instance from {@link MessageTopic#shareValues}.
 *
 * <p>The values are never stored. A value disappears when its owner removes the value, closes this
 * object, or fails to refresh the value within its time to live.
 *
 * <p>Each peer broadcasts all of its values in one message: when a value changes, when a new peer
 * appears, and three times per time to live. A peer sends at most ten messages per second.
 *
 * <p>Thread-safe. No method blocks.
 */
public final class EphemeralValues implements AutoCloseable {
  /** The maximum total size of the values of one peer, in bytes of DAG-CBOR. */
  public static final int VALUES_BYTES_MAX = 8_192;

  /**
   * The maximum number of peers whose values are tracked. The values of additional peers are
   * ignored.
   */
  static final int PEERS_MAX = 1_024;

  private static final Duration TTL_MIN = Duration.ofSeconds(1);
  private static final Duration TTL_MAX = Duration.ofHours(1);
  private static final Duration BROADCAST_DELAY = Duration.ofMillis(100);
  private static final int VERSION = 1;

  /**
   * The maximum number of messages queued for the engine thread. Additional messages are dropped.
   */
  private static final int QUEUED_MESSAGES_MAX = 256;

  private static final PeerState NO_STATE = new PeerState(-1, 0, Document.EMPTY, () -> {});
  private static final int HEADER_BYTES_MAX = 64;

  private final Scheduler scheduler;
  private final Executor listenerExecutor;
  private final Lock lock = new ReentrantLock();

  private final MessageTopic topic;
  private final Duration timeToLive;
  private final long session;
  private final Watch subscription;
  private final List<StateQueue<Map<PeerId, Document>>> watchers = new CopyOnWriteArrayList<>();

  /** The latest state received from each other peer. Must be used only on the engine thread. */
  private final Map<PeerId, PeerState> peerStates = new HashMap<>();

  private final AtomicInteger queuedMessages = new AtomicInteger();

  private volatile Map<PeerId, Document> others = Map.of();
  private Document localValues = Document.EMPTY;
  private long sequenceNumber;
  private Scheduler.@Nullable Cancellation nextBroadcast;
  private boolean isBroadcastPending;
  private boolean closed;

  private record PeerState(
      long session, long sequenceNumber, Document values, Scheduler.Cancellation expiryTimer) {}

  EphemeralValues(
      Scheduler scheduler,
      Executor listenerExecutor,
      Entropy entropy,
      MessageTopic topic,
      Duration timeToLive) {
    if (timeToLive.compareTo(TTL_MIN) < 0 || timeToLive.compareTo(TTL_MAX) > 0) {
      throw new IllegalArgumentException(
          "the time to live must be between 1 s and 1 h, got " + timeToLive);
    }
    this.scheduler = scheduler;
    this.listenerExecutor = listenerExecutor;

    this.topic = topic;
    this.timeToLive = timeToLive;
    byte[] random = new byte[8];
    entropy.fill(random);
    this.session = ByteBuffer.wrap(random).getLong() >>> 1;
    this.subscription = topic.subscribeRaw(this::enqueueMessage);
    broadcastSoon(); // Prompts the other peers to send their values.
  }

  /**
   * Sets a value of this peer, replacing any previous value with the same name.
   *
   * @param value a value of any type that a {@link Document} accepts
   * @throws IllegalArgumentException if the values of this peer would exceed {@link
   *     #VALUES_BYTES_MAX} in total
   */
  public void set(String name, Object value) {
    change(values -> values.with(name, value));
  }

  /** Removes a value of this peer. Does nothing if there is no value with the name. */
  public void remove(String name) {
    change(values -> values.without(name));
  }

  private void change(UnaryOperator<Document> change) {
    lock.lock();
    try {
      Document values = change.apply(localValues);
      int bytes = DagCbor.encode(values.toValue()).length;
      if (bytes > VALUES_BYTES_MAX) {
        throw new IllegalArgumentException(
            "the values of a peer may have at most " + VALUES_BYTES_MAX + " bytes, got " + bytes);
      }
      if (!values.equals(localValues) && !closed) {
        localValues = values;
        broadcastSoon();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the latest values received from each other peer. Peers without values are omitted. */
  public Map<PeerId, Document> others() {
    return others;
  }

  /**
   * Registers a listener that receives the new result of {@link #others()} after each change. The
   * listener runs on the listener thread. A listener that is far behind skips to the latest result.
   */
  public Watch watch(Consumer<Map<PeerId, Document>> watcher) {
    StateQueue<Map<PeerId, Document>> queue =
        new StateQueue<>(QueueBudget.PROCESS, listenerExecutor, watcher, EphemeralValues::sizeOf);
    watchers.add(queue);
    return () -> watchers.remove(queue);
  }

  private static EventQueue.Size sizeOf(Map<PeerId, Document> state) {
    List<Value> values = new ArrayList<>();
    state.values().forEach(document -> values.add(document.toValue()));
    return new EventQueue.Size((long) HeapSize.OBJECT * state.size(), values);
  }

  private void broadcastSoon() {
    lock.lock();
    try {
      if (!isBroadcastPending && !closed) {
        isBroadcastPending = true;
        if (nextBroadcast != null) {
          nextBroadcast.cancel();
        }
        nextBroadcast = scheduler.runAfter(BROADCAST_DELAY, this::broadcast);
      }
    } finally {
      lock.unlock();
    }
  }

  private void broadcast() {
    lock.lock();
    try {
      if (!closed) {
        isBroadcastPending = false;
        publish();
        nextBroadcast =
            scheduler.runAfter(Duration.ofMillis(timeToLive.toMillis() / 3), this::broadcast);
      }
    } finally {
      lock.unlock();
    }
  }

  private void publish() {
    sequenceNumber++;
    List<Value> message =
        List.of(
            Value.of(VERSION),
            Value.of(session),
            Value.of(sequenceNumber),
            Value.of(timeToLive.toMillis()),
            localValues.toValue());
    topic.publish(DagCbor.encode(Value.of(message)));
  }

  private void enqueueMessage(PeerId from, byte[] message, AtomicBoolean isUnsubscribed) {
    Optional<Value> received = DagCbor.decode(message, VALUES_BYTES_MAX + HEADER_BYTES_MAX).value();
    if (received.isPresent() && queuedMessages.incrementAndGet() <= QUEUED_MESSAGES_MAX) {
      scheduler.run(() -> receive(from, received.get(), isUnsubscribed));
    } else if (received.isPresent()) {
      queuedMessages.decrementAndGet();
    }
  }

  private void receive(PeerId from, Value message, AtomicBoolean isUnsubscribed) {
    queuedMessages.decrementAndGet();
    boolean isSupported =
        message instanceof Value.ListValue list
            && list.values().size() >= 5
            && list.values().get(0).equals(Value.of(VERSION));
    if (isUnsubscribed.get() || !isSupported) {
      return;
    }
    List<Value> parts = ((Value.ListValue) message).values();
    if (parts.get(1) instanceof Value.Int sessionValue
        && parts.get(2) instanceof Value.Int number
        && parts.get(3) instanceof Value.Int millis
        && parts.get(4) instanceof Value.MapValue values) {
      long ttlMillis = Math.min(TTL_MAX.toMillis(), Math.max(0, millis.big().longValue()));
      long senderSession = sessionValue.big().longValue();
      receive(from, senderSession, number.big().longValue(), Document.ofMerged(values), ttlMillis);
    }
  }

  private void receive(
      PeerId from, long senderSession, long number, Document values, long ttlMillis) {
    PeerState before = peerStates.getOrDefault(from, NO_STATE);
    boolean isNew = before.session != senderSession;
    boolean isFull = !peerStates.containsKey(from) && peerStates.size() >= PEERS_MAX;
    if (isFull || (!isNew && before.sequenceNumber >= number)) {
      return;
    }
    before.expiryTimer.cancel();
    Scheduler.Cancellation expiryTimer =
        scheduler.runAfter(Duration.ofMillis(ttlMillis), () -> expire(from, number));
    peerStates.put(from, new PeerState(senderSession, number, values, expiryTimer));
    if (isNew) {
      broadcastSoon(); // The new peer has not received our values yet.
    }
    notifyIfChanged();
  }

  private void expire(PeerId from, long number) {
    if (peerStates.getOrDefault(from, NO_STATE).sequenceNumber == number) {
      peerStates.remove(from);
      notifyIfChanged();
    }
  }

  private void notifyIfChanged() {
    Map<PeerId, Document> current = new LinkedHashMap<>();
    peerStates.forEach(
        (peer, received) -> {
          if (!received.values.isEmpty()) {
            current.put(peer, received.values);
          }
        });
    if (!current.equals(others)) {
      Map<PeerId, Document> snapshot = Map.copyOf(current);
      others = snapshot;
      watchers.forEach(watcher -> watcher.add(snapshot));
    }
  }

  /**
   * Removes the values of this peer from all other peers, and stops listening. This method is
   * idempotent.
   */
  @Override
  public void close() {
    lock.lock();
    try {
      if (!closed) {
        closed = true;
        if (nextBroadcast != null) {
          nextBroadcast.cancel();
        }
        subscription.close();
        watchers.clear();
        localValues = Document.EMPTY;
        publish();
      }
    } finally {
      lock.unlock();
    }
  }
}
