package dev.pleach.replica.internal.peers;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.Replicator;
import dev.pleach.replica.internal.meeting.Announcements;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The pools of a replica. For the engine's lane alone. */
public final class Pools implements PoolLinks {
  /** Writes in this time are looked after together. */
  private static final Duration WRITES_TOGETHER = Duration.ofMillis(100);

  /** Links beyond which this is a node that others come to, and mostly cannot be dialled by. */
  private static final int FEW_MAX = 64;

  private final ReplicaPorts ports;
  private final Map<PeerId, PeerLink> links;
  private final Consumer<PeerId> disconnect;
  private final Replicators replicators;
  private final List<Pool> pools = new ArrayList<>();

  /** Those that nobody asked for; they rest while all others do, since somebody wants it quiet. */
  private final List<Pool> background = new ArrayList<>();

  private final Map<Transport, Announcements> announcements = new LinkedHashMap<>();

  /** Those that somebody may listen to or wait for: the others need not know what links do. */
  private final Set<Pool> watched = new LinkedHashSet<>();

  private boolean hasBeenAsked;
  private boolean isWritten;

  /** Begins with the first pool in the background. */
  private Optional<Acquaintances> acquaintances = Optional.empty();

  /** Who is connected and answered at which address. */
  private final Map<PeerId, PeerAddress> answered = new HashMap<>();

  private final SingleDials singleDials;

  /** Dials of ended pools that are under way, by peer. */
  private final Map<PeerId, Integer> abandoned = new HashMap<>();

  /** Pools over these links, which their owner goes on changing. */
  Pools(
      ReplicaPorts ports,
      Map<PeerId, PeerLink> links,
      Consumer<PeerId> disconnect,
      Replicators replicators) {
    this.ports = ports;
    this.links = links;
    this.disconnect = disconnect;
    this.replicators = replicators;
    this.singleDials = new SingleDials(ports, links.keySet(), this::answered);
  }

  public Pool make(Topic topic, PoolOptions options) {
    return new Pool(ports, topic, options, false, this);
  }

  /** Makes a pool that rests while the others do, and does not count as one of them. */
  public Pool makeBackground(Topic topic) {
    return new Pool(ports, topic, PoolOptions.defaults(), true, this);
  }

  public boolean begin(Pool pool) {
    boolean isBackground = pool.isBackground();
    (isBackground ? background : pools).add(pool);
    hasBeenAsked |= !isBackground;
    if (isBackground && acquaintances.isEmpty()) {
      acquaintances = Optional.of(new Acquaintances(ports, links.keySet(), this::isDuty));
      Map.copyOf(answered).forEach(this::answered);
    }
    pool.gather();
    settle();
    return true;
  }

  void close() {
    all().forEach(Pool::cancel);
    acquaintances.ifPresent(Acquaintances::stop); // behind the connections that pools let go
    singleDials.close();
  }

  private List<Pool> all() {
    List<Pool> all = new ArrayList<>(background);
    all.addAll(pools);
    return all;
  }

  void networkChanged() {
    all().forEach(Pool::networkChanged);
    acquaintances.ifPresent(Acquaintances::networkChanged);
  }

  /** Something was written here: whoever is away may be back, and does not have it. */
  void written() {
    if (!isWritten) {
      isWritten = true;
      ports.scheduler().runAfter(WRITES_TOGETHER, this::hasten);
    }
  }

  private void hasten() {
    isWritten = false;
    replicators.hasten();
    (isCrowded() ? List.copyOf(pools) : all()).forEach(Pool::hasten);
    acquaintances.ifPresent(Acquaintances::hasten);
  }

  void connected(PeerId peer) {
    acquaintances.ifPresent(Acquaintances::begun);
    singleDials.check(peer);
    all().forEach(pool -> pool.connected(peer));
    if (!isCrowded() || link(peer).filter(PeerLink::isDialler).isPresent()) {
      announcements.values().forEach(Announcements::linked); // else the peer asks under its topics
    }
  }

  /** Nobody dials this peer unasked until there is a connection again. */
  void part(PeerId peer) {
    singleDials.forget(peer);
    acquaintances.ifPresent(known -> known.forget(peer));
    background.forEach(pool -> pool.part(peer));
  }

  void disconnected(PeerId peer, String reason) {
    answered.remove(peer);
    acquaintances.ifPresent(known -> known.ended(peer));
    all().forEach(pool -> pool.disconnected(peer, reason));
    singleDials.check(peer);
  }

  void moved(PeerId peer) {
    if (!watched.isEmpty()) {
      watched.removeIf(pool -> !pool.isWatched());
      List.copyOf(watched).forEach(pool -> pool.moved(peer));
    }
  }

  @Override
  public void settle() {
    boolean isQuiet = hasBeenAsked && pools.stream().allMatch(Pool::isPaused);
    List.copyOf(background).forEach(pool -> pool.pause(isQuiet));
    acquaintances.ifPresent(known -> known.quiet(isQuiet));
  }

  private List<Replicator> duties() {
    return replicators.list((peer, selection) -> 0);
  }

  private boolean isDuty(PeerAddress address) {
    return duties().stream()
        .map(duty -> duty.address().text())
        .anyMatch(duty -> address.text().equals(duty) || address.text().startsWith(duty + "/p2p/"));
  }

  /** A peer that somebody named is remembered like any other. */
  void dutyDialled() {
    duties().stream()
        .filter(Replicator::isConnected)
        .forEach(duty -> duty.peer().ifPresent(peer -> answered(peer, duty.address())));
  }

  /** A dial that somebody asked for once was answered. */
  public void dialledOnce(PeerId peer, PeerAddress address) {
    answered(peer, address);
    singleDials.answered(peer, address);
  }

  @Override
  public void answered(PeerId peer, PeerAddress address) {
    if (links.containsKey(peer)) {
      answered.put(peer, address);
    }
    acquaintances.ifPresent(known -> known.answered(peer, address));
  }

  /**
   * Those of a transport that has a place where all peers of a topic meet are found there; others
   * by hints, and so are those whom nobody has asked for.
   */
  @Override
  public List<PeerDiscovery> ways(Pool pool) {
    List<PeerDiscovery> ways = new ArrayList<>();
    for (Transport transport : ports.transports()) {
      Optional<PeerDiscovery> own = transport.discovery();
      boolean isPlace = own.filter(PeerDiscovery::findsAll).isPresent();
      if (!isPlace || !pool.isBackground()) {
        own.ifPresent(ways::add);
      }
      if (!isPlace || pool.isBackground()) {
        transport.broadcaster().ifPresent(one -> ways.add(announcements(transport, one)));
      }
    }
    return ways;
  }

  private Announcements announcements(Transport transport, Broadcaster broadcaster) {
    return announcements.computeIfAbsent(transport, key -> new Announcements(ports, broadcaster));
  }

  /**
   * Returns true if nobody wants a new connection: it comes of a dial that was given up, or of
   * somebody else's while all pools are paused.
   */
  boolean isUnwanted(PeerId peer, boolean isDialler) {
    boolean isLate =
        isDialler
            ? abandoned.containsKey(peer)
            : !pools.isEmpty() && pools.stream().allMatch(Pool::isPaused);
    return isLate && !isWanted(peer);
  }

  private boolean isWanted(PeerId peer) {
    return replicators.isAbout(peer) || all().stream().anyMatch(pool -> pool.wants(peer));
  }

  @Override
  public Optional<PeerLink> link(PeerId peer) {
    return Optional.ofNullable(links.get(peer));
  }

  @Override
  public boolean isCrowded() {
    return links.size() > FEW_MAX;
  }

  @Override
  public void watched(Pool pool) {
    watched.add(pool);
  }

  @Override
  public List<PeerId> linked() {
    return List.copyOf(links.keySet());
  }

  @Override
  public void release(Pool from, PeerId peer) {
    boolean isWanted =
        replicators.isAbout(peer)
            || all().stream().anyMatch(pool -> pool != from && pool.wants(peer));
    if (!isWanted) {
      singleDials.forget(peer);
      disconnect.accept(peer);
    }
  }

  @Override
  public void abandon(Pool pool, PeerId peer) {
    abandoned.merge(peer, 1, Integer::sum);
  }

  @Override
  public void abandonedDialEnded(PeerId peer) {
    abandoned.compute(peer, (id, n) -> n == null || n == 1 ? null : n - 1);
  }

  @Override
  public void seen(PeerId peer) {
    replicators.seen(peer);
  }

  @Override
  public void forget(Pool pool) {
    pools.remove(pool);
    background.remove(pool);
    watched.remove(pool);
    settle();
  }
}
