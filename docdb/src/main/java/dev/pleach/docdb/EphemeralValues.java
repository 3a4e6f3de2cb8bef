package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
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

  private static final Duration LIVE_MIN = Duration.ofSeconds(1);
  private static final Duration LIVE_MAX = Duration.ofHours(1);
  private static final Duration APART = Duration.ofMillis(100);
  private static final int VERSION = 1;

  /**
   * The maximum number of messages queued for the engine thread. Additional messages are dropped.
   */
  private static final int WAITING_MAX = 256;

  private static final Said NOTHING = new Said(-1, 0, Document.EMPTY, () -> {});
  private static final int HEAD_BYTES_MAX = 64;

  private final Scheduler scheduler;
  private final Executor events;

  private final MessageTopic topic;
  private final Duration timeToLive;
  private final long session;
  private final Watch ears;
  private final List<Consumer<Map<PeerId, Document>>> watchers = new CopyOnWriteArrayList<>();

  /** The latest state received from each other peer. Must be used only on the engine thread. */
  private final Map<PeerId, Said> heard = new HashMap<>();

  private final AtomicInteger waiting = new AtomicInteger();

  private volatile Map<PeerId, Document> others = Map.of();
  private Document own = Document.EMPTY;
  private long count;
  private Scheduler.@Nullable Cancellation next;
  private boolean isHurried;
  private boolean closed;

  private record Said(long session, long count, Document values, Scheduler.Cancellation end) {}

  EphemeralValues(
      Scheduler scheduler,
      Executor events,
      Entropy entropy,
      MessageTopic topic,
      Duration timeToLive) {
    if (timeToLive.compareTo(LIVE_MIN) < 0 || timeToLive.compareTo(LIVE_MAX) > 0) {
      throw new IllegalArgumentException(
          "the time to live must be between 1 s and 1 h, got " + timeToLive);
    }
    this.scheduler = scheduler;
    this.events = events;

    this.topic = topic;
    this.timeToLive = timeToLive;
    byte[] random = new byte[8];
    entropy.fill(random);
    this.session = ByteBuffer.wrap(random).getLong() >>> 1;
    this.ears = topic.listen(this::message);
    hurry(); // Prompts the other peers to send their values.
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

  private synchronized void change(UnaryOperator<Document> change) {
    Document values = change.apply(own);
    int bytes = DagCbor.encode(values.toValue()).length;
    if (bytes > VALUES_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the values of a peer may have at most " + VALUES_BYTES_MAX + " bytes, got " + bytes);
    }
    if (!values.equals(own) && !closed) {
      own = values;
      hurry();
    }
  }

  /** Returns the latest values received from each other peer. Peers without values are omitted. */
  public Map<PeerId, Document> others() {
    return others;
  }

  /**
   * Registers a listener that receives the new result of {@link #others()} after each change. The
   * listener runs on the listener thread.
   */
  public Watch watch(Consumer<Map<PeerId, Document>> watcher) {
    watchers.add(watcher);
    return () -> watchers.remove(watcher);
  }

  private synchronized void hurry() {
    if (!isHurried && !closed) {
      isHurried = true;
      if (next != null) {
        next.cancel();
      }
      next = scheduler.runAfter(APART, this::say);
    }
  }

  private synchronized void say() {
    if (!closed) {
      isHurried = false;
      publish();
      next = scheduler.runAfter(Duration.ofMillis(timeToLive.toMillis() / 3), this::say);
    }
  }

  private void publish() {
    count++;
    List<Value> message =
        List.of(
            Value.of(VERSION),
            Value.of(session),
            Value.of(count),
            Value.of(timeToLive.toMillis()),
            own.toValue());
    topic.publish(DagCbor.encode(Value.of(message)));
  }

  private void message(PeerId from, byte[] message, AtomicBoolean isOver) {
    Optional<Value> said = DagCbor.decode(message, VALUES_BYTES_MAX + HEAD_BYTES_MAX).value();
    if (said.isPresent() && waiting.incrementAndGet() <= WAITING_MAX) {
      scheduler.run(() -> hear(from, said.get(), isOver));
    } else if (said.isPresent()) {
      waiting.decrementAndGet();
    }
  }

  private void hear(PeerId from, Value message, AtomicBoolean isOver) {
    waiting.decrementAndGet();
    boolean isOurs =
        message instanceof Value.ListValue list
            && list.values().size() >= 5
            && list.values().get(0).equals(Value.of(VERSION));
    if (isOver.get() || !isOurs) {
      return;
    }
    List<Value> parts = ((Value.ListValue) message).values();
    if (parts.get(1) instanceof Value.Int saidIn
        && parts.get(2) instanceof Value.Int number
        && parts.get(3) instanceof Value.Int millis
        && parts.get(4) instanceof Value.MapValue values) {
      long live = Math.min(LIVE_MAX.toMillis(), Math.max(0, millis.big().longValue()));
      long itsSession = saidIn.big().longValue();
      hear(from, itsSession, number.big().longValue(), Document.merged(values), live);
    }
  }

  private void hear(PeerId from, long itsSession, long number, Document values, long liveMillis) {
    Said before = heard.getOrDefault(from, NOTHING);
    boolean isNew = before.session != itsSession;
    boolean isFull = !heard.containsKey(from) && heard.size() >= PEERS_MAX;
    if (isFull || (!isNew && before.count >= number)) {
      return;
    }
    before.end.cancel();
    Scheduler.Cancellation end =
        scheduler.runAfter(Duration.ofMillis(liveMillis), () -> expire(from, number));
    heard.put(from, new Said(itsSession, number, values, end));
    if (isNew) {
      hurry(); // The new peer has not received our values yet.
    }
    settle();
  }

  private void expire(PeerId from, long number) {
    if (heard.getOrDefault(from, NOTHING).count == number) {
      heard.remove(from);
      settle();
    }
  }

  private void settle() {
    Map<PeerId, Document> now = new LinkedHashMap<>();
    heard.forEach(
        (peer, said) -> {
          if (!said.values.isEmpty()) {
            now.put(peer, said.values);
          }
        });
    if (!now.equals(others)) {
      Map<PeerId, Document> seen = Map.copyOf(now);
      others = seen;
      watchers.forEach(watcher -> events.execute(() -> watcher.accept(seen)));
    }
  }

  /**
   * Removes the values of this peer from all other peers, and stops listening. This method is
   * idempotent.
   */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      if (next != null) {
        next.cancel();
      }
      ears.close();
      watchers.clear();
      own = Document.EMPTY;
      publish();
    }
  }
}
