package dev.pleach.mvds;

import dev.pleach.dag.Digest;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.mvds.internal.MessageSync;
import dev.pleach.mvds.internal.MessageSync.Notification;
import dev.pleach.mvds.internal.MessageSync.Now;
import dev.pleach.mvds.internal.Payload;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.TransportListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the 2/MVDS state machine to the application and the transport. Applies each local or
 * network event to {@link MessageSync}, commits the changes, and then sends the resulting payloads.
 * Thread-safe.
 */
final class MessengerEngine {
  /**
   * The interval in which a peer receives at most one payload. A long payload is split into several
   * frames.
   */
  private static final Duration EPOCH = Duration.ofMillis(100);

  private static final Logger LOG = LoggerFactory.getLogger(MessengerEngine.class);
  private static final int FRAME_BYTES_MIN = 65_480;

  private final MessengerPorts ports;
  private final MessageSync sync;
  private final Dialler dialler;
  private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();

  /**
   * Guards {@link #sync} and the following fields. Application listeners are never called while
   * this lock is held.
   */
  private final Lock lock = new ReentrantLock();

  private final Map<PeerId, PeerConnection> connections = new TreeMap<>();
  private Scheduler.Cancellation timer = () -> {};

  /** The reason why the messenger stopped, or null while the messenger is running. */
  private @Nullable String end;

  private @Nullable Throwable cause;

  MessengerEngine(MessengerPorts ports) {
    this.ports = ports;
    this.sync = new MessageSync(ports.store(), ports.keys().peerKey(), ports.entropy());
    this.dialler = new Dialler(ports, this::isConnected);
  }

  void start() {
    ports.transport().start(new ConnectionAcceptor());
  }

  void dial(PeerAddress address) {
    runOnExecutor(() -> dialler.add(address));
  }

  Set<PeerId> connected() {
    lock.lock();
    try {
      return Set.copyOf(connections.keySet());
    } finally {
      lock.unlock();
    }
  }

  void join(Digest group, Set<PeerId> members, Order order) {
    lock.lock();
    try {
      for (PeerId member : applyAndGet(now -> sync.join(group, members, order, now))) {
        // After reconnecting, the new member resends everything without waiting for its retry
        // timer.
        Optional.ofNullable(connections.get(member))
            .ifPresent(peerConnection -> peerConnection.connection.close("it has become a member"));
      }
    } finally {
      lock.unlock();
    }
  }

  Set<Digest> groups() {
    lock.lock();
    try {
      requireOpen();
      return sync.groups();
    } finally {
      lock.unlock();
    }
  }

  Set<PeerId> members(Digest group) {
    return inGroup(group, () -> sync.members(group));
  }

  Map<Digest, Set<PeerId>> unacknowledged(Digest group) {
    return inGroup(group, () -> sync.unacknowledged(group));
  }

  /**
   * Stores messages in one commit and queues them for sending. The given function chooses the mode
   * of each message from its body.
   */
  List<Digest> send(Digest group, List<byte[]> bodies, Function<byte[], Mode> mode) {
    return inGroup(
        group,
        () ->
            applyAndGet(
                now ->
                    bodies.stream()
                        .map(body -> sync.send(group, body, mode.apply(body), now))
                        .toList()));
  }

  void sendEphemeral(Digest group, byte[] body) {
    inGroup(
        group,
        () -> {
          applyEvent(now -> sync.sendEphemeral(group, body, now));
          return true;
        });
  }

  List<Message> read(Digest group, long after, int max) {
    return inGroup(group, () -> MessageSync.read(ports.store(), group, after, max));
  }

  Subscription subscribe(Digest group, long after, MessageListener listener) {
    Subscriber subscriber =
        new Subscriber(
            group,
            after,
            listener,
            ports.scheduler(),
            lastDelivered ->
                MessageSync.read(
                    ports.store(), group, lastDelivered, Subscriber.MESSAGES_PER_TASK_MAX),
            subscribers::remove);
    inGroup(group, () -> subscribers.add(subscriber));
    subscriber.scheduleDelivery();
    return subscriber;
  }

  void leave(Digest group) {
    applyEvent(_ -> sync.leave(group));
    subscribers.stream()
        .filter(subscriber -> subscriber.group().equals(group))
        .forEach(Subscriber::close);
  }

  private <T> T inGroup(Digest group, Supplier<T> call) {
    lock.lock();
    try {
      requireOpen();
      if (!sync.groups().contains(group)) {
        throw new IllegalStateException("the group " + group.hex() + " was left, or never joined");
      }
      return call.get();
    } finally {
      lock.unlock();
    }
  }

  private void requireOpen() {
    if (end != null) {
      throw new IllegalStateException(end, cause);
    }
  }

  /** Applies an event, commits the changes, and sends the payloads that are due. */
  private <T> T applyAndGet(Function<Now, T> event) {
    lock.lock();
    try {
      requireOpen();
      try {
        Now now = now();
        T result = event.apply(now);
        if (sync.commit()) {
          subscribers.forEach(Subscriber::scheduleDelivery);
        }
        connections.values().forEach(peerConnection -> peerConnection.flush(now));
        setTimer(now);
        return result;
      } catch (RuntimeException | Error e) {
        LOG.error("the messenger stops because of an error", e);
        end("the messenger was stopped by an error, open it again: " + e, e);
        throw e;
      }
    } finally {
      lock.unlock();
    }
  }

  private void applyEvent(Consumer<Now> event) {
    applyAndGet(
        now -> {
          event.accept(now);
          return true;
        });
  }

  private Now now() {
    return new Now(ports.ticker().nanos() / 1_000_000, ports.wallClock().millis());
  }

  private void setTimer(Now now) {
    timer.cancel();
    LongStream sending =
        connections.values().stream()
            .flatMapToLong(peerConnection -> peerConnection.due().stream());
    LongStream parentTimeouts =
        sync.nextParentTimeout().stream().map(end -> end - now.sinceEpoch() + now.elapsed());
    OptionalLong next = LongStream.concat(sending, parentTimeouts).min();
    if (next.isPresent()) {
      long dueMillis = Math.max(next.getAsLong(), now.elapsed() + 1);
      Duration delay = Duration.ofMillis(dueMillis - now.elapsed());
      timer =
          ports
              .scheduler()
              .runAfter(delay, () -> runIfOpen(() -> applyEvent(sync::expireMissingParents)));
    }
  }

  private void runOnExecutor(Runnable task) {
    ports.scheduler().run(() -> runIfOpen(task));
  }

  /** Runs a task of the serial executor, unless the messenger has stopped in the meantime. */
  private void runIfOpen(Runnable task) {
    lock.lock();
    try {
      if (end == null) {
        task.run();
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean isConnected(PeerId peer) {
    return connected().contains(peer);
  }

  /** Closes the transport and stops the messenger. Idempotent. */
  void end(String reason, @Nullable Throwable failure) {
    lock.lock();
    try {
      if (end != null) {
        return;
      }
      end = reason;
      cause = failure;
      timer.cancel();
      connections.clear();
      subscribers.forEach(Subscriber::close);
    } finally {
      lock.unlock();
    }
    ports.scheduler().run(dialler::close);
    ports.transport().close();
  }

  private final class ConnectionAcceptor implements TransportListener {
    @Override
    public ConnectionListener connected(Connection connection) {
      PeerConnection peerConnection = new PeerConnection(connection);
      runOnExecutor(peerConnection::register);
      return peerConnection;
    }

    @Override
    public void networkChanged() {
      runOnExecutor(dialler::networkChanged);
    }
  }

  /**
   * Handles one connection to a peer. The lock guards its state, and its events are processed on
   * the serial executor.
   */
  private final class PeerConnection implements ConnectionListener {
    private final Connection connection;
    private boolean isBlocked;
    private long nextPayloadMillis = Long.MIN_VALUE;

    PeerConnection(Connection connection) {
      this.connection = connection;
    }

    void register() {
      if (connection.frameBytesMax() < FRAME_BYTES_MIN) {
        LOG.error("frames of {} bytes are too short for messages", connection.frameBytesMax());
        connection.close("frames are too short for messages");
        return;
      }
      Optional.ofNullable(connections.put(connection.remote(), this))
          .ifPresent(older -> older.connection.close("replaced by a newer connection"));
      applyEvent(now -> sync.online(connection.remote(), now));
    }

    OptionalLong due() {
      OptionalLong due = isBlocked ? OptionalLong.empty() : sync.due(connection.remote());
      return due.stream().map(dueMillis -> Math.max(dueMillis, nextPayloadMillis)).findFirst();
    }

    void flush(Now now) {
      if (due().stream().noneMatch(dueMillis -> dueMillis <= now.elapsed())) {
        return;
      }
      nextPayloadMillis = now.elapsed() + EPOCH.toMillis();
      boolean isMore = true;
      while (isMore && !isBlocked) {
        Optional<byte[]> payload = sync.next(connection.remote(), connection.frameBytesMax(), now);
        payload.ifPresent(frame -> isBlocked = !connection.send(frame));
        isMore = payload.isPresent();
      }
    }

    @Override
    public void frame(byte[] frame) {
      ports.scheduler().run(() -> receive(frame));
    }

    private void receive(byte[] frame) {
      List<Notification> toNotify = new ArrayList<>();
      runIfOpen(
          () -> {
            try {
              Payload payload = Payload.parse(frame);
              applyAndGet(now -> toNotify.addAll(sync.receive(connection.remote(), payload, now)));
              connection.consumed(frame.length);
            } catch (MalformedException e) {
              LOG.warn(
                  "{} sent an invalid 2/MVDS payload: {}", connection.remote(), e.getMessage());
              connection.close("no payload of 2/MVDS: " + e.getMessage());
            }
          });
      toNotify.forEach(MessengerEngine.this::notifySubscribers);
    }

    @Override
    public void writable() {
      runOnExecutor(
          () -> {
            isBlocked = false;
            nextPayloadMillis = Long.MIN_VALUE;
            applyEvent(_ -> {});
          });
    }

    @Override
    public void closed(String reason) {
      runOnExecutor(
          () -> {
            PeerId peer = connection.remote();
            if (connections.remove(peer, this)) {
              sync.offline(peer);
              dialler.onDisconnected(peer);
            }
          });
    }
  }

  private void notifySubscribers(Notification toNotify) {
    for (Subscriber subscriber : subscribers) {
      if (subscriber.group().equals(toNotify.group())) {
        subscriber.notifyListener(toNotify.call());
      }
    }
  }
}
