package dev.pleach.mvds;

import dev.pleach.dag.Digest;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.mvds.internal.MessageSync;
import dev.pleach.mvds.internal.MessageSync.News;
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
final class Courier {
  /**
   * The interval in which a peer receives at most one payload. A long payload is split into several
   * frames.
   */
  private static final Duration EPOCH = Duration.ofMillis(100);

  private static final Logger LOG = LoggerFactory.getLogger(Courier.class);
  private static final int FRAME_BYTES_MIN = 65_480;

  private final MessengerPorts ports;
  private final MessageSync sync;
  private final Dialler dialler;
  private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();

  /**
   * Guards {@link #sync} and the following fields. Application listeners are never called while
   * this lock is held.
   */
  private final Object lock = new Object();

  private final Map<PeerId, Link> links = new TreeMap<>();
  private Scheduler.Cancellation timer = () -> {};

  /** The reason why the messenger stopped, or null while the messenger is running. */
  private @Nullable String end;

  private @Nullable Throwable cause;

  Courier(MessengerPorts ports) {
    this.ports = ports;
    this.sync = new MessageSync(ports.store(), ports.keys().peerKey(), ports.entropy());
    this.dialler = new Dialler(ports, this::isConnected);
  }

  void start() {
    ports.transport().start(new Door());
  }

  void dial(PeerAddress address) {
    onLane(() -> dialler.add(address));
  }

  Set<PeerId> connected() {
    synchronized (lock) {
      return Set.copyOf(links.keySet());
    }
  }

  void join(Digest group, Set<PeerId> members, Order order) {
    synchronized (lock) {
      for (PeerId member : change(now -> sync.join(group, members, order, now))) {
        // After reconnecting, the new member resends everything without waiting for its retry
        // timer.
        Optional.ofNullable(links.get(member))
            .ifPresent(link -> link.connection.close("it has become a member"));
      }
    }
  }

  Set<Digest> groups() {
    synchronized (lock) {
      requireOpen();
      return sync.groups();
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
            change(
                now ->
                    bodies.stream()
                        .map(body -> sync.send(group, body, mode.apply(body), now))
                        .toList()));
  }

  void sendEphemeral(Digest group, byte[] body) {
    inGroup(
        group,
        () -> {
          happen(now -> sync.sendOnce(group, body, now));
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
            heard ->
                MessageSync.read(ports.store(), group, heard, Subscriber.MESSAGES_PER_TURN_MAX),
            subscribers::remove);
    inGroup(group, () -> subscribers.add(subscriber));
    subscriber.wake();
    return subscriber;
  }

  void leave(Digest group) {
    happen(now -> sync.leave(group));
    subscribers.stream()
        .filter(subscriber -> subscriber.group().equals(group))
        .forEach(Subscriber::close);
  }

  private <T> T inGroup(Digest group, Supplier<T> call) {
    synchronized (lock) {
      requireOpen();
      if (!sync.groups().contains(group)) {
        throw new IllegalStateException("the group " + group.hex() + " was left, or never joined");
      }
      return call.get();
    }
  }

  private void requireOpen() {
    if (end != null) {
      throw new IllegalStateException(end, cause);
    }
  }

  /** Applies an event, commits the changes, and sends the payloads that are due. */
  private <T> T change(Function<Now, T> event) {
    synchronized (lock) {
      requireOpen();
      try {
        Now now = now();
        T result = event.apply(now);
        if (sync.commit()) {
          subscribers.forEach(Subscriber::wake);
        }
        links.values().forEach(link -> link.flush(now));
        setTimer(now);
        return result;
      } catch (RuntimeException | Error e) {
        LOG.error("the messenger stops because of an error", e);
        end("the messenger was stopped by an error, open it again: " + e, e);
        throw e;
      }
    }
  }

  private void happen(Consumer<Now> event) {
    change(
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
    LongStream sending = links.values().stream().flatMapToLong(link -> link.due().stream());
    LongStream waiting =
        sync.patienceEnds().stream().map(end -> end - now.sinceEpoch() + now.elapsed());
    OptionalLong next = LongStream.concat(sending, waiting).min();
    if (next.isPresent()) {
      long at = Math.max(next.getAsLong(), now.elapsed() + 1);
      Duration delay = Duration.ofMillis(at - now.elapsed());
      timer = ports.scheduler().runAfter(delay, () -> ifOpen(() -> happen(sync::giveUp)));
    }
  }

  private void onLane(Runnable task) {
    ports.scheduler().run(() -> ifOpen(task));
  }

  /** Runs a task of the serial executor, unless the messenger has stopped in the meantime. */
  private void ifOpen(Runnable task) {
    synchronized (lock) {
      if (end == null) {
        task.run();
      }
    }
  }

  private boolean isConnected(PeerId peer) {
    return connected().contains(peer);
  }

  /** Closes the transport and stops the messenger. Idempotent. */
  void end(String reason, @Nullable Throwable failure) {
    synchronized (lock) {
      if (end != null) {
        return;
      }
      end = reason;
      cause = failure;
      timer.cancel();
      links.clear();
      subscribers.forEach(Subscriber::close);
    }
    ports.scheduler().run(dialler::close);
    ports.transport().close();
  }

  private final class Door implements TransportListener {
    @Override
    public ConnectionListener connected(Connection connection) {
      Link link = new Link(connection);
      onLane(link::begin);
      return link;
    }

    @Override
    public void networkChanged() {
      onLane(dialler::networkChanged);
    }
  }

  /**
   * Handles one connection to a peer. The lock guards its state, and its events are processed on
   * the serial executor.
   */
  private final class Link implements ConnectionListener {
    private final Connection connection;
    private boolean isBlocked;
    private long nextPayload = Long.MIN_VALUE;

    Link(Connection connection) {
      this.connection = connection;
    }

    void begin() {
      if (connection.frameBytesMax() < FRAME_BYTES_MIN) {
        LOG.error("frames of {} bytes are too short for messages", connection.frameBytesMax());
        connection.close("frames are too short for messages");
        return;
      }
      Optional.ofNullable(links.put(connection.remote(), this))
          .ifPresent(older -> older.connection.close("replaced by a newer connection"));
      happen(now -> sync.online(connection.remote(), now));
    }

    OptionalLong due() {
      OptionalLong due = isBlocked ? OptionalLong.empty() : sync.due(connection.remote());
      return due.stream().map(at -> Math.max(at, nextPayload)).findFirst();
    }

    void flush(Now now) {
      if (due().stream().noneMatch(at -> at <= now.elapsed())) {
        return;
      }
      nextPayload = now.elapsed() + EPOCH.toMillis();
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
      List<News> news = new ArrayList<>();
      ifOpen(
          () -> {
            try {
              Payload payload = Payload.parse(frame);
              change(now -> news.addAll(sync.receive(connection.remote(), payload, now)));
              connection.consumed(frame.length);
            } catch (MalformedException e) {
              LOG.warn(
                  "{} sent an invalid 2/MVDS payload: {}", connection.remote(), e.getMessage());
              connection.close("no payload of 2/MVDS: " + e.getMessage());
            }
          });
      news.forEach(Courier.this::tell);
    }

    @Override
    public void writable() {
      onLane(
          () -> {
            isBlocked = false;
            nextPayload = Long.MIN_VALUE;
            happen(now -> {});
          });
    }

    @Override
    public void closed(String reason) {
      onLane(
          () -> {
            PeerId peer = connection.remote();
            if (links.remove(peer, this)) {
              sync.offline(peer);
              dialler.gone(peer);
            }
          });
    }
  }

  private void tell(News news) {
    for (Subscriber subscriber : subscribers) {
      if (subscriber.group().equals(news.group())) {
        subscriber.tell(news.call());
      }
    }
  }
}
