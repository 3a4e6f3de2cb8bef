package dev.pleach.adapter.inmem;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;

/**
 * Connects transports within one process. The network delivers complete frames in order and applies
 * back-pressure like a real network, but has no wire format. Peers are not authenticated, because
 * they run in the same process.
 *
 * <p>Each transport has one address of the form {@code /memory/NUMBER/p2p/PEER-ID}.
 *
 * <p>The callbacks that one transport receives for one peer run serially, even across the end of
 * one connection and the start of the next. Callbacks for different peers may run concurrently if
 * the executor has several threads. Thread-safe.
 *
 * <p>Lock order: the lock of a link is acquired before the lock of the network, never the reverse.
 */
public final class InMemNetwork {
  /**
   * The maximum number of bytes in flight to a receiver that has not yet called {@code consumed}
   * for them.
   */
  public static final int WINDOW_BYTES = 262_144;

  /**
   * The maximum number of bytes queued at a sender beyond the window. A sender that exceeds this
   * limit loses the connection.
   */
  public static final int WAITING_BYTES_MAX = 1_048_576;

  private final Executor executor;
  private final Map<Long, InMemTransport> transports = new HashMap<>();
  private final Map<Pair, Link> links = new HashMap<>();
  private final Set<Pair> partitions = new HashSet<>();
  private long lastAddressNumber;

  private final InMemDiscovery discovery;
  private final InMemPubSub pubSub;

  private InMemNetwork(Executor callbackExecutor) {
    Executor executor = SerialScheduler.ignoringRejections(callbackExecutor);
    this.executor = executor;
    this.discovery = new InMemDiscovery(executor);
    this.pubSub = new InMemPubSub(this, executor);
  }

  /** Returns an empty network whose callbacks run on the common pool of the JDK. */
  public static InMemNetwork create() {
    return on(ForkJoinPool.commonPool());
  }

  /**
   * Returns an empty network whose callbacks run on the given executor.
   *
   * @param executor runs all callbacks; it must not run a task inside the call that submits the
   *     task. To use a {@link dev.pleach.port.Scheduler}, pass {@code scheduler::run}
   */
  public static InMemNetwork on(Executor executor) {
    return new InMemNetwork(executor);
  }

  /**
   * Returns a new transport for the peer with the given key. The transport can be dialled once it
   * is started.
   *
   * @param identity the local peer key, as returned by {@link dev.pleach.port.KeyStore#peerKey}
   */
  public Transport transport(SigningKey identity) {
    return transport(new PeerId(identity.publicKey()));
  }

  /** Returns a new transport for a peer. The transport can be dialled once it is started. */
  public synchronized Transport transport(PeerId self) {
    lastAddressNumber++;
    return new InMemTransport(this, executor, self, lastAddressNumber);
  }

  /**
   * Partitions the network between two peers. Closes their connection, if there is one, and
   * prevents new connections until {@link #mend} is called.
   */
  public void cut(PeerId one, PeerId other) {
    Pair pair = Pair.of(one, other);
    Optional<Link> link;
    synchronized (this) {
      partitions.add(pair);
      link = Optional.ofNullable(links.get(pair));
    }
    link.ifPresent(broken -> broken.abort("the network is partitioned"));
  }

  /** Heals the partition between two peers, so that they can connect again. */
  public synchronized void mend(PeerId one, PeerId other) {
    partitions.remove(Pair.of(one, other));
  }

  /** Enables or disables topic-based peer discovery. Existing connections are not affected. */
  public void letMeet(boolean isAllowed) {
    discovery.setEnabled(isAllowed);
  }

  InMemDiscovery discovery() {
    return discovery;
  }

  InMemPubSub pubSub() {
    return pubSub;
  }

  /** Returns the transports to which a transport has a link. */
  synchronized List<InMemTransport> linkedTransports(InMemTransport transport) {
    return links.values().stream()
        .filter(link -> link.hasEndpoint(transport))
        .map(link -> link.other(transport))
        .toList();
  }

  synchronized void register(InMemTransport transport) {
    for (InMemTransport other : transports.values()) {
      if (other.self().equals(transport.self())) {
        throw new TransportException(
            "peer " + other.self() + " is already listening in this network");
      }
    }
    transports.put(transport.number(), transport);
  }

  /** Removes a transport and returns its links, which the caller must close. */
  synchronized List<Link> unregister(InMemTransport transport) {
    transports.remove(transport.number(), transport);
    return links.values().stream().filter(link -> link.hasEndpoint(transport)).toList();
  }

  /**
   * Returns the link to the peer at an address, and creates the link if there is none.
   *
   * @throws TransportException if no peer or a different peer listens at the address
   */
  synchronized Link link(InMemTransport from, InMemAddress to) {
    PeerAddress address = to.toPeerAddress();
    InMemTransport target = transports.get(to.number());
    if (target == null || !transports.containsValue(from)) {
      throw new TransportException("nobody listens at " + address);
    }
    if (!target.self().equals(to.peer())) {
      throw new TransportException("the peer that listens at " + address + " is " + target.self());
    }
    if (target == from) {
      throw new TransportException(address + " is our own address");
    }
    Pair pair = Pair.of(from.self(), target.self());
    if (partitions.contains(pair)) {
      throw new TransportException("a network partition blocks the connection to " + address);
    }
    return links.computeIfAbsent(pair, _ -> Link.open(this, from, target));
  }

  synchronized void removeLink(Link link) {
    links.values().remove(link);
  }

  private record Pair(PeerId lower, PeerId upper) {
    static Pair of(PeerId one, PeerId other) {
      return one.compareTo(other) < 0 ? new Pair(one, other) : new Pair(other, one);
    }
  }
}
