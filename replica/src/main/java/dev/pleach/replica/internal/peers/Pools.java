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
import dev.pleach.replica.internal.meeting.BroadcastDiscovery;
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

/**
 * Manages the pools of a replica and the connections that they share. Must be used only on the
 * engine thread.
 */
public final class Pools implements PoolLinks {
  /** The period in which local writes are combined into one attempt to reach absent peers. */
  private static final Duration WRITES_TOGETHER = Duration.ofMillis(100);

  /**
   * The number of links above which this node is assumed to be a server. Its peers connect to it,
   * and most of them cannot be dialled.
   */
  private static final int FEW_MAX = 64;

  private final ReplicaPorts ports;
  private final Map<PeerId, PeerLink> links;
  private final Consumer<PeerId> disconnect;
  private final Replicators replicators;
  private final List<Pool> pools = new ArrayList<>();

  /**
   * The pools that were started automatically. They pause while all other pools are paused, because
   * the application then wants no network activity.
   */
  private final List<Pool> background = new ArrayList<>();

  private final Map<Transport, BroadcastDiscovery> announcements = new LinkedHashMap<>();

  /**
   * The pools that may have a listener or a waiting caller. The other pools need no link state
   * changes.
   */
  private final Set<Pool> watched = new LinkedHashSet<>();

  private boolean hasBeenAsked;
  private boolean isWritten;

  /** Created when the first background pool starts. */
  private Optional<Acquaintances> acquaintances = Optional.empty();

  /** The address at which each connected peer has answered. */
  private final Map<PeerId, PeerAddress> answered = new HashMap<>();

  private final SingleDials singleDials;

  /** The number of running dials of stopped pools, by peer. */
  private final Map<PeerId, Integer> abandoned = new HashMap<>();

  /** Creates the manager over a live view of the links. */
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

  /**
   * Creates a background pool. It pauses while all other pools are paused, and does not count as
   * one of them.
   */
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
    acquaintances.ifPresent(Acquaintances::stop); // after the pools have released their links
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

  /** Dials absent peers sooner after a local write, because they may be back and lack the write. */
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
      announcements
          .values()
          .forEach(BroadcastDiscovery::onConnected); // otherwise the peer announces itself
    }
  }

  /** Stops dialling a peer automatically until the peer connects again. */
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

  /** Records the addresses of the connected replicator peers, like those of any other peer. */
  void dutyDialled() {
    duties().stream()
        .filter(Replicator::isConnected)
        .forEach(duty -> duty.peer().ifPresent(peer -> answered(peer, duty.address())));
  }

  /** Records that a peer has answered a one-off dial. */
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
   * Returns the discovery mechanisms for a pool. If a transport has a rendezvous service that finds
   * all peers of a topic, that service is used. Other transports, and background pools, use hints.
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

  private BroadcastDiscovery announcements(Transport transport, Broadcaster broadcaster) {
    return announcements.computeIfAbsent(
        transport, key -> new BroadcastDiscovery(ports, broadcaster));
  }

  /**
   * Returns true if nothing needs a new connection, and it either results from an abandoned dial or
   * is incoming while all pools are paused.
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
