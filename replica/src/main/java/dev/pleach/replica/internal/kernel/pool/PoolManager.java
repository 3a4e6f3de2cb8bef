package dev.pleach.replica.internal.kernel.pool;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.Replicator;
import dev.pleach.replica.internal.kernel.dial.KnownPeerDialer;
import dev.pleach.replica.internal.kernel.dial.OneOffDialRetrier;
import dev.pleach.replica.internal.kernel.dial.Replicators;
import dev.pleach.replica.internal.kernel.discovery.BroadcastDiscovery;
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
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Manages the pools of a replica and the connections that they share. Must be used only on the
 * engine thread.
 */
public final class PoolManager implements PoolLinks {
  /** The period in which local writes are combined into one attempt to reach absent peers. */
  private static final Duration WRITE_DEBOUNCE = Duration.ofMillis(100);

  /**
   * The number of links above which this node is assumed to be a server. Its peers connect to it,
   * and most of them cannot be dialled.
   */
  private static final int MANY_LINKS_THRESHOLD = 64;

  private final ReplicaPorts ports;
  private final Set<PeerId> connected;
  private final Function<PeerId, Optional<ConnectionState>> states;
  private final Consumer<PeerId> disconnect;
  private final Replicators replicators;
  private final Runnable onSelectionChanged;
  private final Runnable onSyncStateChanged;
  private final DatabaseRooms rooms;
  private final List<PeerPool> pools = new ArrayList<>();

  /**
   * The pools that were started automatically. They pause while all other pools are paused, because
   * the application then wants no network activity.
   */
  private final List<PeerPool> background = new ArrayList<>();

  private final Map<Transport, BroadcastDiscovery> broadcastDiscoveries = new LinkedHashMap<>();

  /**
   * The pools that may have a listener or a waiting caller. The other pools need no link state
   * changes.
   */
  private final Set<PeerPool> watched = new LinkedHashSet<>();

  private boolean hasHadExplicitPool;
  private boolean isOnline = true;
  private boolean isExpediteScheduled;

  /** Created when the first background pool starts. */
  private Optional<KnownPeerDialer> knownPeerDialer = Optional.empty();

  /** The address at which each connected peer has answered. */
  private final Map<PeerId, PeerAddress> addresses = new HashMap<>();

  private final OneOffDialRetrier oneOffDials;

  /** The number of running dials of stopped pools, by peer. */
  private final Map<PeerId, Integer> abandoned = new HashMap<>();

  /** Creates the manager over a live view of the connected peers. */
  public PoolManager(
      ReplicaPorts ports,
      Set<PeerId> connected,
      Function<PeerId, Optional<ConnectionState>> states,
      Consumer<PeerId> disconnect,
      Replicators replicators,
      Runnable onSelectionChanged,
      Runnable onSyncStateChanged) {
    this.onSyncStateChanged = onSyncStateChanged;
    this.rooms = new DatabaseRooms(ports.ticker(), pools, background);
    this.onSelectionChanged = onSelectionChanged;
    this.ports = ports;
    this.connected = connected;
    this.states = states;
    this.disconnect = disconnect;
    this.replicators = replicators;
    this.oneOffDials = new OneOffDialRetrier(ports, connected, this::recordAddress);
  }

  public PeerPool create(Topic topic, PoolOptions options) {
    return new PeerPool(ports, topic, options, false, Optional.empty(), this);
  }

  /**
   * Creates a background pool. It pauses while all other pools are paused, and does not count as
   * one of them.
   */
  public PeerPool createBackground(Topic topic) {
    return new PeerPool(ports, topic, PoolOptions.defaults(), true, Optional.empty(), this);
  }

  /** Creates a background pool in the signalling room of the database that has the given scope. */
  public PeerPool createInRoom(Topic topic, ScopeId owner) {
    PoolOptions options = PoolOptions.defaults().withPeers(rooms::accepts);
    return new PeerPool(ports, topic, options, true, Optional.of(owner), this);
  }

  public DatabaseRooms rooms() {
    return rooms;
  }

  public boolean start(PeerPool pool) {
    boolean isBackground = pool.isBackground();
    (isBackground ? background : pools).add(pool);
    hasHadExplicitPool |= !isBackground;
    if (isBackground && knownPeerDialer.isEmpty()) {
      knownPeerDialer =
          Optional.of(new KnownPeerDialer(ports, connected, this::isReplicatorAddress));
      Map.copyOf(addresses).forEach(this::recordAddress);
    }
    if (replicators.poolDirections().add(pool.options())) {
      onSelectionChanged.run();
    }
    pool.startDiscovery();
    updateBackgroundPause();
    return true;
  }

  public void close() {
    all().forEach(PeerPool::cancel);
    knownPeerDialer.ifPresent(KnownPeerDialer::stop); // after the pools have released their links
    oneOffDials.close();
  }

  private List<PeerPool> all() {
    List<PeerPool> all = new ArrayList<>(background);
    all.addAll(pools);
    return all;
  }

  /**
   * Closes all connections and stops dialling and discovery, or resumes both. Every call with true
   * redials, because the system may have blocked the network without any event.
   */
  public void setOnline(boolean online) {
    ports.transports().forEach(transport -> transport.setOnline(online));
    if (isOnline != online) {
      changeOnlineState(online);
    }
    if (online) {
      redialAll();
      diallingPools().forEach(PeerPool::dialAwaitedPeers);
    }
  }

  private void changeOnlineState(boolean online) {
    isOnline = online;
    all().forEach(PeerPool::onOnlineChanged);
    if (!online) {
      oneOffDials.close();
      connectedPeers().forEach(disconnect);
    }
    replicators.setOnline(online);
    updateBackgroundPause();
  }

  @Override
  public boolean isOnline() {
    return isOnline;
  }

  /**
   * Returns true if a matching peer is connected, has a known address, or may be discovered. The
   * replicators are not considered.
   */
  public boolean mayReach(Predicate<PeerId> peers) {
    return connected.stream().anyMatch(peers)
        || knownPeerDialer.filter(known -> known.knowsAny(peers)).isPresent()
        || all().stream().anyMatch(pool -> pool.mayFind(peers));
  }

  /** Dials all absent peers now, regardless of earlier failures. */
  public void redialAll() {
    replicators.networkChanged();
    networkChanged();
  }

  /** Announces the listen addresses soon, instead of at the next interval. */
  public void announceAddresses() {
    broadcastDiscoveries.values().forEach(BroadcastDiscovery::onConnected);
  }

  public void networkChanged() {
    all().forEach(PeerPool::networkChanged);
    knownPeerDialer.ifPresent(KnownPeerDialer::networkChanged);
    oneOffDials.redialNow();
  }

  /** Dials absent peers sooner after a local write, because they may be back and lack the write. */
  public void onLocalWrite() {
    if (isOnline && !isExpediteScheduled) {
      isExpediteScheduled = true;
      ports.scheduler().runAfter(WRITE_DEBOUNCE, this::expedite);
    }
  }

  private void expedite() {
    isExpediteScheduled = false;
    replicators.expedite();
    diallingPools().forEach(PeerPool::expedite);
    knownPeerDialer.ifPresent(KnownPeerDialer::expedite);
  }

  /** Returns the pools whose absent peers are worth an additional dial. */
  private List<PeerPool> diallingPools() {
    return hasManyLinks() ? List.copyOf(pools) : all();
  }

  public void connected(PeerId peer) {
    knownPeerDialer.ifPresent(KnownPeerDialer::onConnected);
    oneOffDials.check(peer);
    all().forEach(pool -> pool.connected(peer));
    if (!hasManyLinks() || link(peer).filter(ConnectionState::isDialler).isPresent()) {
      broadcastDiscoveries
          .values()
          .forEach(BroadcastDiscovery::onConnected); // otherwise the peer announces itself
    }
  }

  /** Stops dialling a peer automatically until the peer connects again. */
  public void stopDialling(PeerId peer) {
    oneOffDials.cancel(peer);
    knownPeerDialer.ifPresent(known -> known.remove(peer));
    background.forEach(pool -> pool.stopDialling(peer));
  }

  public void disconnected(PeerId peer, String reason) {
    addresses.remove(peer);
    if (incompatibility(peer).isPresent()) {
      oneOffDials.cancel(peer);
    } else {
      knownPeerDialer.ifPresent(known -> known.onDisconnected(peer));
    }
    all().forEach(pool -> pool.disconnected(peer, reason));
    oneOffDials.check(peer);
  }

  public void onLinkStateChanged(PeerId peer) {
    if (!watched.isEmpty()) {
      watched.removeIf(pool -> !pool.isWatched());
      List.copyOf(watched).forEach(pool -> pool.onLinkStateChanged(peer));
    }
  }

  @Override
  public void updateBackgroundPause() {
    boolean areAllPaused = hasHadExplicitPool && pools.stream().allMatch(PeerPool::isPaused);
    List.copyOf(background).forEach(pool -> pool.pause(areAllPaused));
    knownPeerDialer.ifPresent(known -> known.setPaused(areAllPaused || !isOnline));
  }

  private List<Replicator> listReplicators() {
    return replicators.list((_, _) -> 0);
  }

  private boolean isReplicatorAddress(PeerAddress address) {
    return listReplicators().stream()
        .map(replicator -> replicator.address().text())
        .anyMatch(
            replicator ->
                address.text().equals(replicator)
                    || address.text().startsWith(replicator + "/p2p/"));
  }

  /** Records the addresses of the connected replicator peers, like those of any other peer. */
  public void onReplicatorDialled() {
    listReplicators().stream()
        .filter(Replicator::isConnected)
        .forEach(
            replicator ->
                replicator.peer().ifPresent(peer -> recordAddress(peer, replicator.address())));
  }

  /** Records that a peer has answered a one-off dial. */
  public void onOneOffDialAnswered(PeerId peer, PeerAddress address) {
    recordAddress(peer, address);
    oneOffDials.track(peer, address);
  }

  @Override
  public void recordAddress(PeerId peer, PeerAddress address) {
    if (connected.contains(peer)) {
      addresses.put(peer, address);
    }
    knownPeerDialer.ifPresent(known -> known.recordAddress(peer, address));
  }

  /**
   * Returns the discovery mechanisms for a pool. If a transport has a rendezvous service that finds
   * all peers of a topic, that service is used. Other transports, and background pools, use hints.
   * The pool in the room of a database uses only the services that have such rooms.
   */
  @Override
  public List<PeerDiscovery> discoveries(PeerPool pool) {
    if (pool.roomOwner().isPresent()) {
      return DatabaseRooms.discoveries(ports.transports());
    }
    List<PeerDiscovery> discoveries = new ArrayList<>();
    for (Transport transport : ports.transports()) {
      Optional<PeerDiscovery> own = transport.discovery();
      boolean isRendezvous = own.filter(PeerDiscovery::findsAll).isPresent();
      if (!isRendezvous || !pool.isBackground()) {
        own.ifPresent(discoveries::add);
      }
      if (!isRendezvous || pool.isBackground()) {
        transport
            .broadcaster()
            .ifPresent(one -> discoveries.add(broadcastDiscovery(transport, one)));
      }
    }
    return discoveries;
  }

  private BroadcastDiscovery broadcastDiscovery(Transport transport, Broadcaster broadcaster) {
    return broadcastDiscoveries.computeIfAbsent(
        transport, _ -> new BroadcastDiscovery(ports, broadcaster, connected::contains));
  }

  /**
   * Returns true if nothing needs a new connection, and it either results from an abandoned dial or
   * is incoming while all pools are paused. Every connection is unwanted while the replica is
   * offline.
   */
  public boolean isUnwanted(PeerId peer, boolean isDialler) {
    boolean isLate =
        isDialler
            ? abandoned.containsKey(peer)
            : !pools.isEmpty() && pools.stream().allMatch(PeerPool::isPaused);
    return !isOnline || (isLate && !isWanted(peer));
  }

  private boolean isWanted(PeerId peer) {
    return replicators.targets(peer) || all().stream().anyMatch(pool -> pool.wants(peer));
  }

  @Override
  public Optional<ConnectionState> link(PeerId peer) {
    return states.apply(peer);
  }

  @Override
  public boolean hasManyLinks() {
    return connected.size() > MANY_LINKS_THRESHOLD;
  }

  @Override
  public Optional<String> incompatibility(PeerId peer) {
    return replicators.incompatiblePeers().describe(peer);
  }

  @Override
  public void markWatched(PeerPool pool) {
    watched.add(pool);
  }

  @Override
  public List<PeerId> connectedPeers() {
    return List.copyOf(connected);
  }

  @Override
  public void release(PeerPool from, PeerId peer) {
    boolean isWanted =
        replicators.targets(peer)
            || all().stream().anyMatch(pool -> pool != from && pool.wants(peer));
    if (!isWanted) {
      oneOffDials.cancel(peer);
      disconnect.accept(peer);
    }
  }

  @Override
  public void abandon(PeerPool pool, PeerId peer) {
    abandoned.merge(peer, 1, Integer::sum);
  }

  @Override
  public void abandonedDialEnded(PeerId peer) {
    abandoned.compute(peer, (_, n) -> n == null || n == 1 ? null : n - 1);
  }

  @Override
  public void onDiscovered(PeerId peer) {
    replicators.onDiscovered(peer);
  }

  @Override
  public void onRendezvousChanged(PeerPool pool, String reason) {
    rooms.logFailure(pool, reason);
    onSyncStateChanged.run();
  }

  @Override
  public void removePool(PeerPool pool) {
    pools.remove(pool);
    background.remove(pool);
    watched.remove(pool);
    if (replicators.poolDirections().remove(pool.options())) {
      onSelectionChanged.run();
    }
    updateBackgroundPause();
  }
}
