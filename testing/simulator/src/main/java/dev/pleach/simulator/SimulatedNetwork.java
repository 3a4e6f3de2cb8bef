package dev.pleach.simulator;

import dev.pleach.dag.Digest;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.TransportException;
import dev.pleach.simulator.internal.runtime.Incarnation;
import dev.pleach.simulator.internal.runtime.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Connects simulated transports and applies the {@link NetworkConditions} to their frames, using
 * randomness from one seed.
 *
 * <p>Opening a connection takes one round trip on the dialling side and half a round trip more on
 * the accepting side, like a three-message handshake. Between peers that are {@linkplain #separate
 * partitioned}, every frame is lost, and the connection closes only after {@link #SILENCE_MAX}, as
 * if a cable were unplugged. A {@link #cut} closes a connection immediately and discards all frames
 * in flight.
 *
 * <p>Addresses have the form {@code /simulated/PEER-ID}.
 */
public final class SimulatedNetwork {
  /** The time after which a connection closes if no frame gets through. */
  public static final Duration SILENCE_MAX = Duration.ofSeconds(15);

  /** The timeout of a dial. */
  public static final Duration DIAL_MAX = Duration.ofSeconds(10);

  /** Ends like a real address, so that a replicator knows its peer before the first dial. */
  private static final String ADDRESS_PREFIX = "/simulated/p2p/";

  private static final Duration HANDSHAKE_RETRY_DELAY = Duration.ofSeconds(1);

  private final Timeline timeline;
  private final Map<PeerId, PeerAddress> addresses = new HashMap<>();
  private final Map<PeerAddress, Optional<PeerId>> parsedAddresses = new HashMap<>();
  private long congestedUntilNanos;
  private final SeededRandom random;
  private final Trace trace = new Trace();
  private final Map<PeerId, SimulatedTransport> transports = new LinkedHashMap<>();
  private final Map<Route, Traffic> traffic = new LinkedHashMap<>();
  private final Set<Route> separated = new HashSet<>();
  private final List<FrameTap> taps = new ArrayList<>();
  private FrameFilter filter = (_, _, _) -> false;
  private NetworkConditions conditions;
  private Faults faults = Faults.NONE;

  /** Creates a network without peers. */
  public SimulatedNetwork(Timeline timeline, SeededRandom random, NetworkConditions conditions) {
    this.timeline = timeline;
    this.random = random;
    this.conditions = conditions;
  }

  /** Returns the address at which a peer is dialled, whether or not the peer is running. */
  public static PeerAddress addressOf(PeerId peer) {
    return new PeerAddress(ADDRESS_PREFIX + peer);
  }

  /** Returns {@link #addressOf} from a cache, because Base58 is slow. */
  PeerAddress cachedAddressOf(PeerId peer) {
    return addresses.computeIfAbsent(peer, SimulatedNetwork::addressOf);
  }

  Optional<PeerId> peerAt(PeerAddress address) {
    return parsedAddresses.computeIfAbsent(address, SimulatedNetwork::parse);
  }

  private static Optional<PeerId> parse(PeerAddress address) {
    if (!address.text().startsWith(ADDRESS_PREFIX)) {
      return Optional.empty();
    }
    try {
      return Optional.of(PeerId.parse(address.text().substring(ADDRESS_PREFIX.length())));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  void recordCongestion(long untilNanos) {
    congestedUntilNanos = Math.max(congestedUntilNanos, untilNanos);
  }

  /** Returns the virtual time until which the bandwidth limit delays a large transfer. */
  Duration congestedUntil() {
    return Duration.ofNanos(congestedUntilNanos);
  }

  /** Creates a transport for a peer. Only one transport of a peer may be started at a time. */
  public SimulatedTransport transport(PeerId self) {
    return new SimulatedTransport(this, self, new Incarnation(SimulatedNetwork::rethrow));
  }

  private static void rethrow(Throwable failure) {
    throw new IllegalStateException("a listener of the network failed", failure);
  }

  SimulatedTransport transport(PeerId self, Incarnation incarnation) {
    return new SimulatedTransport(this, self, incarnation);
  }

  /** Returns the current conditions. */
  public NetworkConditions conditions() {
    return conditions;
  }

  /** Changes the conditions for all frames that are sent from now on. */
  public void setConditions(NetworkConditions replacement) {
    conditions = replacement;
  }

  /** Adds an observer that receives every sent frame. */
  public void tap(FrameTap tap) {
    taps.add(tap);
  }

  /** Sets the filter that selects frames to drop from now on, replacing the previous filter. */
  public void loseIf(FrameFilter replacement) {
    filter = replacement;
  }

  boolean shouldDrop(PeerId from, PeerId to, byte[] frame) {
    return filter.loses(from, to, frame) || random.chance(conditions.loss());
  }

  /**
   * Closes the connection between two peers immediately, if there is one. The peers may reconnect.
   */
  public void cut(PeerId one, PeerId other) {
    cut(one, other, Duration.ZERO);
  }

  /**
   * Closes the connection between two peers like {@link #cut(PeerId, PeerId)}, but notifies the
   * second peer only after a delay.
   */
  public void cut(PeerId one, PeerId other, Duration remoteDelay) {
    connection(one, other)
        .ifPresent(
            end -> {
              faults = faults.plus(new Faults(0, 0, 0, 1, 0, 0, 0));
              end.closeBothEnds("the connection broke", remoteDelay);
            });
  }

  /** Returns true if the connection between the two peers is open at both ends. */
  public boolean isConnected(PeerId one, PeerId other) {
    return connection(one, other).filter(SimulatedConnection::isUpAtBothEnds).isPresent();
  }

  private Optional<SimulatedConnection> connection(PeerId one, PeerId other) {
    return Optional.ofNullable(transports.get(one))
        .flatMap(transport -> transport.connectionTo(other));
  }

  /** Partitions two peers, so that no frame passes between them until {@link #heal} is called. */
  public void separate(PeerId one, PeerId other) {
    faults = faults.plus(new Faults(0, 0, 0, 0, 1, 0, 0));
    partition(one, other);
  }

  /** Partitions a group of peers from the other peers until {@link #heal} is called. */
  public void separate(Collection<PeerId> group, Collection<PeerId> others) {
    faults = faults.plus(new Faults(0, 0, 0, 0, 1, 0, 0));
    group.forEach(one -> others.forEach(other -> partition(one, other)));
  }

  private void partition(PeerId one, PeerId other) {
    separated.add(new Route(one, other));
    separated.add(new Route(other, one));
    connection(one, other).ifPresent(this::closeAfterTimeout);
  }

  private void closeAfterTimeout(SimulatedConnection end) {
    timeline.after(
        SILENCE_MAX,
        () -> {
          if (isSeparated(end.self(), end.remote())) {
            end.closeBothEnds(
                "nothing was heard for " + SILENCE_MAX.toSeconds() + " s", Duration.ZERO);
          }
        });
  }

  /**
   * Stops all open connections for a duration that starts now. No frame is lost.
   *
   * @throws IllegalArgumentException if the duration is negative
   */
  public void pause(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException("the pause must not be negative, but is " + duration);
    }
    for (PeerId one : transports.keySet()) {
      for (PeerId other : transports.keySet()) {
        connection(one, other).ifPresent(end -> end.pause(duration));
      }
    }
  }

  /** Removes all partitions. */
  public void heal() {
    separated.clear();
  }

  /** Removes the partition between two peers. */
  public void heal(PeerId one, PeerId other) {
    separated.remove(new Route(one, other));
    separated.remove(new Route(other, one));
  }

  /** Returns true if the two peers are partitioned. */
  public boolean isSeparated(PeerId one, PeerId other) {
    return separated.contains(new Route(one, other));
  }

  /** Returns the traffic that one peer has sent to another peer. */
  public Traffic traffic(PeerId from, PeerId to) {
    return traffic.getOrDefault(new Route(from, to), Traffic.NONE);
  }

  /** Returns the total traffic of all peers. */
  public Traffic traffic() {
    return traffic.values().stream().reduce(Traffic.NONE, Traffic::plus);
  }

  /** Returns the faults that this network has injected so far. */
  public Faults faults() {
    return faults;
  }

  /**
   * Returns a hash of every byte sent so far, with its time and sender, and of every opening and
   * closing of a connection. Equal seeds give equal hashes on every runtime.
   */
  public Digest traceHash() {
    return trace.hash();
  }

  /** Returns the most recent events as lines of text. */
  public List<String> traceTail() {
    return trace.tail();
  }

  void register(SimulatedTransport transport) {
    if (transports.putIfAbsent(transport.self(), transport) != null) {
      throw new TransportException("peer " + transport.self() + " is already listening");
    }
  }

  void unregister(SimulatedTransport transport) {
    transports.remove(transport.self(), transport);
  }

  Optional<SimulatedTransport> findTransport(PeerId peer) {
    return Optional.ofNullable(transports.get(peer));
  }

  Timeline timeline() {
    return timeline;
  }

  SeededRandom random() {
    return random;
  }

  Trace trace() {
    return trace;
  }

  void recordSent(PeerId from, PeerId to, byte[] frame) {
    Traffic frameTraffic = new Traffic(1, Traffic.bytesOf(frame.length));
    traffic.merge(new Route(from, to), frameTraffic, Traffic::plus);
    trace.sent(timeline.nanos(), from, to, frame);
    taps.forEach(tap -> tap.sent(timeline.nanos(), from, to, frame));
  }

  void countLost() {
    faults = faults.plus(new Faults(1, 0, 0, 0, 0, 0, 0));
  }

  void countDuplicated() {
    faults = faults.plus(new Faults(0, 1, 0, 0, 0, 0, 0));
  }

  void countReordered() {
    faults = faults.plus(new Faults(0, 0, 1, 0, 0, 0, 0));
  }

  /** Returns a random one-way delay for a message. */
  Duration nextDelay() {
    return conditions.jitter().isZero()
        ? conditions.latency()
        : conditions.latency().plus(random.between(Duration.ZERO, conditions.jitter()));
  }

  /**
   * Returns a random one-way delay for a handshake message, including the retransmissions after
   * losses.
   */
  Duration nextHandshakeDelay() {
    Duration delay = nextDelay();
    while (random.chance(conditions.loss())) {
      delay = delay.plus(HANDSHAKE_RETRY_DELAY);
    }
    return delay;
  }

  private record Route(PeerId from, PeerId to) {}
}
