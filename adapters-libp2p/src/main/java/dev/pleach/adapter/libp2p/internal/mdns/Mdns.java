package dev.pleach.adapter.libp2p.internal.mdns;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.Multibase;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.port.Topic;
import dev.pleach.port.support.CallbackThreads;
import dev.pleach.port.support.JoinableThreads;
import dev.pleach.port.support.Lane;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers the peers of a topic on the local network by multicast DNS. Messages are sent only
 * while at least one topic is joined. The work runs on a dedicated thread, which starts when the
 * first topic is joined.
 */
public final class Mdns implements PeerDiscovery, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Mdns.class);
  private static final int CLOSE_SECONDS_MAX = 10;
  private static final int NAME_BYTES = 20; // 32 characters, the minimum for libp2p.

  /** The maximum number of messages processed per second. Further messages are ignored. */
  static final int MESSAGES_PER_SECOND_MAX = 100;

  private final Supplier<List<Multiaddr>> listening;
  private final PeerId self;
  private final Ticker ticker;
  private final String name;
  private final Supplier<Lan> lans;
  private final JoinableThreads threads = new JoinableThreads("pleach-mdns");
  private final CallbackThreads listeners = new CallbackThreads("pleach-mdns-listener");
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private Optional<Lan> lan = Optional.empty(); // guarded by this

  // Accessed only on the mDNS thread.
  private final List<Gathered> gatherings = new ArrayList<>();
  private final Timetable timetable = new Timetable();
  private long second;
  private int heardInSecond;

  Mdns(
      PeerId self,
      Supplier<List<Multiaddr>> listening,
      Entropy entropy,
      Ticker ticker,
      Supplier<Lan> lans) {
    this.self = self;
    this.listening = listening;
    this.ticker = ticker;
    this.lans = lans;
    byte[] random = new byte[NAME_BYTES];
    entropy.fill(random);
    this.name = Multibase.base32(random);
  }

  /**
   * Creates a discovery service for the networks of the listen addresses. Loopback is never used.
   *
   * @param listening supplies the listen addresses without the peer id; called repeatedly, because
   *     devices change networks
   */
  public static Mdns create(
      PeerId self, Supplier<List<Multiaddr>> listening, Entropy entropy, Ticker ticker) {
    return new Mdns(self, listening, entropy, ticker, () -> new MulticastLan(listening));
  }

  /** Returns whether a peer on a local network could dial one of the listen addresses. */
  public static boolean isOfUse(List<PeerAddress> listen) {
    return listen.stream()
        .flatMap(address -> ip(address).stream())
        .anyMatch(ip -> !ip.isLoopbackAddress());
  }

  private static Optional<InetAddress> ip(PeerAddress address) {
    try {
      return Multiaddr.parse(address.text()).tcpTarget().flatMap(TcpTarget::ip);
    } catch (WireFault e) {
      return Optional.empty(); // The attempt to listen reports the error.
    }
  }

  /** Returns false, because only peers on the same network are found. */
  @Override
  public boolean findsAll() {
    return false;
  }

  @Override
  public Gathering join(Topic topic, Listener listener) {
    Gathered gathered = new Gathered(topic, listener);
    run(() -> enter(gathered));
    return gathered;
  }

  private void run(Runnable task) {
    synchronized (this) {
      if (closed.get()) {
        return;
      }
      tasks.add(task);
      lan.ifPresentOrElse(Lan::wake, this::begin);
    }
  }

  private void begin() {
    Lan opened = lans.get();
    lan = Optional.of(opened);
    threads.newThread(() -> speak(opened)).start();
  }

  private long now() {
    return ticker.nanos() / 1_000_000;
  }

  // ---- on the mDNS thread

  private void speak(Lan there) {
    Neighbours neighbours = new Neighbours(self, there::contains);
    try (there) {
      while (!closed.get()) {
        turn(there, neighbours);
      }
      if (!gatherings.isEmpty()) {
        there.send(message(Timetable.Word.GOODBYE, neighbours));
      }
    } catch (RuntimeException e) {
      LOG.error("discovery on the local network has stopped because of an internal error", e);
    }
  }

  private void turn(Lan there, Neighbours neighbours) {
    boolean isChanged = false;
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
      isChanged = true;
    }
    for (Timetable.Word word : timetable.due(now())) {
      there.send(message(word, neighbours));
    }
    isChanged |= neighbours.forget(now());
    if (isChanged) {
      tell(there, neighbours);
    }
    long next = Math.min(timetable.nextMillis(), neighbours.nextMillis());
    Optional<byte[]> message = there.receive(Math.max(1, next - now()));
    if (message.isPresent() && hear(message.get(), neighbours)) {
      tell(there, neighbours);
    }
  }

  private byte[] message(Timetable.Word word, Neighbours neighbours) {
    DnsMessage message =
        switch (word) {
          case ASK -> DnsMessage.ask(Announcement.SERVICE);
          case ANNOUNCE -> ourselves(neighbours).message();
          case GOODBYE -> new Announcement(name, 0, List.of(), Set.of()).message();
        };
    return message.encode();
  }

  private Announcement ourselves(Neighbours neighbours) {
    List<String> addresses =
        listening.get().stream()
            .filter(address -> address.tcpTarget().filter(neighbours::isNear).isPresent())
            .map(address -> address + "/p2p/" + self)
            .toList();
    Set<Long> tags =
        gatherings.stream()
            .map(one -> Announcement.tag(one.topic, name))
            .collect(Collectors.toSet());
    return new Announcement(name, Timetable.HOLDS_SECONDS, addresses, tags);
  }

  private boolean hear(byte[] bytes, Neighbours neighbours) {
    long now = now();
    heardInSecond = now / 1_000 == second ? heardInSecond + 1 : 1;
    second = now / 1_000;
    if (heardInSecond > MESSAGES_PER_SECOND_MAX) {
      return false;
    }
    try {
      DnsMessage message = DnsMessage.decode(bytes);
      if (!message.isResponse()) {
        message.questions().forEach(question -> answer(question, now));
        return false;
      }
      boolean isChanged = false;
      for (Announcement told : Announcement.read(message)) {
        // Peers without a shared topic are not stored, so they use no resources.
        boolean isOfUs = gatherings.stream().anyMatch(one -> one.isSharedBy(told));
        isChanged |= isOfUs ? neighbours.hear(told, now) : neighbours.forget(told.name());
      }
      return isChanged;
    } catch (WireFault e) {
      LOG.debug("ignored an invalid message on the local network: {}", e.text());
      return false;
    }
  }

  private void answer(DnsMessage.Question question, long now) {
    boolean isForNames = question.type() == DnsMessage.PTR || question.type() == DnsMessage.ANY;
    if (isForNames && question.name().equals(Announcement.SERVICE)) {
      timetable.asked(now);
    }
  }

  private void tell(Lan there, Neighbours neighbours) {
    Optional<String> trouble = there.trouble();
    gatherings.forEach(one -> one.tell(neighbours, trouble));
  }

  private void enter(Gathered gathered) {
    if (!gathered.left.get()) {
      gatherings.add(gathered);
      timetable.renew(now());
    }
  }

  private void leave(Gathered gathered) {
    if (gatherings.remove(gathered) && gatherings.isEmpty()) {
      timetable.rest();
    } else {
      timetable.renew(now());
    }
  }

  /**
   * The discovery state for one joined topic. Used only on the mDNS thread, except for {@link
   * #close}.
   */
  private final class Gathered implements Gathering {
    private final Topic topic;
    private final Listener listener;
    private final Lane lane =
        new Lane(listeners, e -> LOG.error("a listener for peers on the local network failed", e));
    private final Map<PeerId, List<PeerAddress>> found = new HashMap<>();
    private final AtomicBoolean left = new AtomicBoolean();
    private Optional<String> said = Optional.empty();

    Gathered(Topic topic, Listener listener) {
      this.topic = topic;
      this.listener = listener;
    }

    boolean isSharedBy(Announcement told) {
      return told.tags().contains(Announcement.tag(topic, told.name()));
    }

    /** Notifies the listener of the changes since the previous call. */
    void tell(Neighbours neighbours, Optional<String> trouble) {
      String reason = trouble.orElse("");
      if (!said.equals(Optional.of(reason))) {
        said = Optional.of(reason);
        call(() -> listener.reachable(trouble.isEmpty(), reason));
      }
      Map<PeerId, List<PeerAddress>> there = new HashMap<>();
      neighbours
          .all()
          .forEach(
              (peer, neighbour) -> {
                if (isSharedBy(neighbour.told())) {
                  there.put(peer, neighbour.addresses());
                }
              });
      Map.copyOf(found)
          .forEach(
              (peer, addresses) -> {
                if (!addresses.equals(there.get(peer))) { // The peer left or changed its addresses.
                  found.remove(peer);
                  call(() -> listener.lost(peer));
                }
              });
      there.forEach(
          (peer, addresses) -> {
            if (found.putIfAbsent(peer, addresses) == null) {
              call(() -> listener.found(peer, addresses));
            }
          });
    }

    private void call(Runnable call) {
      lane.run(
          () -> {
            if (!left.get()) {
              call.run();
            }
          });
    }

    @Override
    public void close() {
      if (left.compareAndSet(false, true)) {
        run(() -> leave(this));
      }
    }
  }

  /** Sends an mDNS goodbye and stops the threads. */
  @Override
  public void close() {
    synchronized (this) {
      if (closed.getAndSet(true)) {
        return;
      }
      lan.ifPresent(Lan::wake);
    }
    threads.join(CLOSE_SECONDS_MAX);
    listeners.close();
  }
}
