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
public final class MdnsDiscovery implements PeerDiscovery, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MdnsDiscovery.class);
  private static final int CLOSE_SECONDS_MAX = 10;
  private static final int NAME_BYTES = 20; // 32 characters, the minimum for libp2p.

  /** The maximum number of messages processed per second. Further messages are ignored. */
  static final int MESSAGES_PER_SECOND_MAX = 100;

  private final Supplier<List<Multiaddr>> listening;
  private final PeerId self;
  private final Ticker ticker;
  private final String name;
  private final Supplier<Lan> lanFactory;
  private final JoinableThreads threads = new JoinableThreads("pleach-mdns");
  private final CallbackThreads listeners = new CallbackThreads("pleach-mdns-listener");
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private Optional<Lan> lan = Optional.empty(); // guarded by this

  // Accessed only on the mDNS thread.
  private final List<JoinedTopic> joinedTopics = new ArrayList<>();
  private final AnnouncementSchedule schedule = new AnnouncementSchedule();
  private long second;
  private int receivedInSecond;

  MdnsDiscovery(
      PeerId self,
      Supplier<List<Multiaddr>> listening,
      Entropy entropy,
      Ticker ticker,
      Supplier<Lan> lanFactory) {
    this.self = self;
    this.listening = listening;
    this.ticker = ticker;
    this.lanFactory = lanFactory;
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
  public static MdnsDiscovery create(
      PeerId self, Supplier<List<Multiaddr>> listening, Entropy entropy, Ticker ticker) {
    return new MdnsDiscovery(self, listening, entropy, ticker, () -> new MulticastLan(listening));
  }

  /** Returns whether a peer on a local network could dial one of the listen addresses. */
  public static boolean isUseful(List<PeerAddress> listen) {
    return listen.stream()
        .flatMap(address -> ip(address).stream())
        .anyMatch(ip -> !ip.isLoopbackAddress());
  }

  private static Optional<InetAddress> ip(PeerAddress address) {
    try {
      return Multiaddr.parse(address.text()).tcpTarget().flatMap(TcpTarget::ip);
    } catch (WireFault _) {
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
    JoinedTopic joined = new JoinedTopic(topic, listener);
    run(() -> addTopic(joined));
    return joined;
  }

  /** Announces this peer on the current networks, and asks for their peers. */
  public synchronized void networkChanged() {
    if (lan.isPresent() && !closed.get()) {
      tasks.add(
          () -> {
            if (!joinedTopics.isEmpty()) {
              schedule.restart(now());
            }
          });
      lan.get().wake();
    }
  }

  private void run(Runnable task) {
    synchronized (this) {
      if (closed.get()) {
        return;
      }
      tasks.add(task);
      lan.ifPresentOrElse(Lan::wake, this::startThread);
    }
  }

  private void startThread() {
    Lan opened = lanFactory.get();
    lan = Optional.of(opened);
    threads.newThread(() -> runLoop(opened)).start();
  }

  private long now() {
    return ticker.nanos() / 1_000_000;
  }

  // ---- on the mDNS thread

  private void runLoop(Lan network) {
    LocalPeerTable localPeers = new LocalPeerTable(self, network::contains);
    try (network) {
      while (!closed.get()) {
        runIteration(network, localPeers);
      }
      if (!joinedTopics.isEmpty()) {
        network.send(message(AnnouncementSchedule.Action.GOODBYE, localPeers));
      }
    } catch (RuntimeException e) {
      LOG.error("discovery on the local network has stopped because of an internal error", e);
    }
  }

  private void runIteration(Lan network, LocalPeerTable localPeers) {
    boolean isChanged = false;
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
      isChanged = true;
    }
    for (AnnouncementSchedule.Action action : schedule.due(now(), System.currentTimeMillis())) {
      network.send(message(action, localPeers));
    }
    isChanged |= localPeers.evict(now());
    if (isChanged) {
      notifyChanges(network, localPeers);
    }
    long next = Math.min(schedule.nextMillis(), localPeers.nextExpiryMillis());
    Optional<byte[]> message = network.receive(Math.max(1, next - now()));
    if (message.isPresent() && handleMessage(message.get(), localPeers)) {
      notifyChanges(network, localPeers);
    }
  }

  private byte[] message(AnnouncementSchedule.Action action, LocalPeerTable localPeers) {
    DnsMessage message =
        switch (action) {
          case QUERY -> DnsMessage.query(Announcement.SERVICE);
          case ANNOUNCE -> ownAnnouncement(localPeers).message();
          case GOODBYE -> new Announcement(name, 0, List.of(), Set.of()).message();
        };
    return message.encode();
  }

  private Announcement ownAnnouncement(LocalPeerTable localPeers) {
    List<String> addresses =
        listening.get().stream()
            .filter(address -> address.tcpTarget().filter(localPeers::isOnLocalNetwork).isPresent())
            .map(address -> address + "/p2p/" + self)
            .toList();
    Set<Long> tags =
        joinedTopics.stream()
            .map(one -> Announcement.tag(one.topic, name))
            .collect(Collectors.toSet());
    return new Announcement(name, AnnouncementSchedule.TTL_SECONDS, addresses, tags);
  }

  private boolean handleMessage(byte[] bytes, LocalPeerTable localPeers) {
    long now = now();
    receivedInSecond = now / 1_000 == second ? receivedInSecond + 1 : 1;
    second = now / 1_000;
    if (receivedInSecond > MESSAGES_PER_SECOND_MAX) {
      return false;
    }
    try {
      DnsMessage message = DnsMessage.decode(bytes);
      if (!message.isResponse()) {
        message.questions().forEach(question -> handleQuestion(question, now));
        return false;
      }
      boolean isChanged = false;
      for (Announcement announcement : Announcement.read(message)) {
        // Peers without a shared topic are not stored, so they use no resources.
        boolean sharesTopic = joinedTopics.stream().anyMatch(one -> one.isSharedBy(announcement));
        isChanged |=
            sharesTopic
                ? localPeers.update(announcement, now)
                : localPeers.evict(announcement.name());
      }
      return isChanged;
    } catch (WireFault e) {
      LOG.debug("ignored an invalid message on the local network: {}", e.text());
      return false;
    }
  }

  private void handleQuestion(DnsMessage.Question question, long now) {
    boolean isForNames = question.type() == DnsMessage.PTR || question.type() == DnsMessage.ANY;
    if (isForNames && question.name().equals(Announcement.SERVICE)) {
      schedule.onQuery(now);
    }
  }

  private void notifyChanges(Lan network, LocalPeerTable localPeers) {
    Optional<String> failure = network.failureReason();
    joinedTopics.forEach(one -> one.notifyChanges(localPeers, failure));
  }

  private void addTopic(JoinedTopic joined) {
    if (!joined.hasLeft.get()) {
      joinedTopics.add(joined);
      schedule.restart(now());
    }
  }

  private void removeTopic(JoinedTopic joined) {
    if (joinedTopics.remove(joined) && joinedTopics.isEmpty()) {
      schedule.stop();
    } else {
      schedule.restart(now());
    }
  }

  /**
   * The discovery state for one joined topic. Used only on the mDNS thread, except for {@link
   * #close}.
   */
  private final class JoinedTopic implements Gathering {
    private final Topic topic;
    private final Listener listener;
    private final Lane executor =
        new Lane(listeners, e -> LOG.error("a listener for peers on the local network failed", e));
    private final Map<PeerId, List<PeerAddress>> found = new HashMap<>();
    private final AtomicBoolean hasLeft = new AtomicBoolean();
    private Optional<String> reportedFailure = Optional.empty();

    JoinedTopic(Topic topic, Listener listener) {
      this.topic = topic;
      this.listener = listener;
    }

    boolean isSharedBy(Announcement announcement) {
      return announcement.tags().contains(Announcement.tag(topic, announcement.name()));
    }

    /** Notifies the listener of the changes since the previous call. */
    void notifyChanges(LocalPeerTable localPeers, Optional<String> failure) {
      String reason = failure.orElse("");
      if (!reportedFailure.equals(Optional.of(reason))) {
        reportedFailure = Optional.of(reason);
        call(() -> listener.reachable(failure.isEmpty(), reason));
      }
      Map<PeerId, List<PeerAddress>> network = new HashMap<>();
      localPeers
          .all()
          .forEach(
              (peer, localPeer) -> {
                if (isSharedBy(localPeer.announcement())) {
                  network.put(peer, localPeer.addresses());
                }
              });
      Map.copyOf(found)
          .forEach(
              (peer, addresses) -> {
                if (!addresses.equals(
                    network.get(peer))) { // The peer left or changed its addresses.
                  found.remove(peer);
                  call(() -> listener.lost(peer));
                }
              });
      network.forEach(
          (peer, addresses) -> {
            if (found.putIfAbsent(peer, addresses) == null) {
              call(() -> listener.found(peer, addresses));
            }
          });
    }

    private void call(Runnable call) {
      executor.run(
          () -> {
            if (!hasLeft.get()) {
              call.run();
            }
          });
    }

    @Override
    public void close() {
      if (hasLeft.compareAndSet(false, true)) {
        run(() -> removeTopic(this));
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
