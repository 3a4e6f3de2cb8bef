package dev.pleach.replica.internal.kernel.pool;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.support.internal.FutureBackports;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.PoolCancelledException;
import dev.pleach.replica.PoolListener;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.PoolPeer;
import dev.pleach.replica.PoolStatus;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ReplicationPool;
import dev.pleach.replica.internal.kernel.dial.DialAttempt;
import dev.pleach.replica.internal.kernel.dial.PeerFilter;
import dev.pleach.replica.internal.kernel.dial.RedialTimer;
import dev.pleach.replica.internal.kernel.dial.Replicators;
import dev.pleach.replica.internal.kernel.discovery.BroadcastDiscovery;
import dev.pleach.replica.internal.kernel.scheduling.SyncWaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements a {@link ReplicationPool}: discovers the peers of a topic, connects to them and tracks
 * their state. Must be used only on the engine thread.
 */
public final class PeerPool {
  /** The discovery index for the fixed addresses in the pool's options. */
  private static final int FIXED = -1;

  /**
   * The time to wait for a peer that was discovered through a hint to dial this peer. The other
   * peer may be unable to dial.
   */
  private static final Duration INCOMING_DIAL_TIMEOUT = Duration.ofSeconds(3);

  private final ReplicaPorts ports;
  private final Topic topic;
  private final PoolOptions options;

  /**
   * True if the pool was started automatically. Such a pool disconnects only the peers that it has
   * dialled itself.
   */
  private final boolean isBackground;

  /** A scope of the database in whose signalling room the pool looks; empty for other pools. */
  private final Optional<ScopeId> roomOwner;

  private final PeerId self;
  private final PoolLinks links;
  private final Map<PeerId, Member> members = new LinkedHashMap<>();
  private final List<PeerDiscovery.Gathering> subscriptions = new ArrayList<>();
  private final List<FixedAddress> fixed = new ArrayList<>();
  private final Map<Integer, String> unreachable = new LinkedHashMap<>();
  private final PeerFilter filter;
  private final PoolListeners listeners = new PoolListeners();
  private final List<CompletableFuture<PeerId>> awaitFirst = new ArrayList<>();
  private final SyncWaits awaitSync = new SyncWaits();

  /** The number of discovery mechanisms that find all peers. */
  private int completeDiscoveries;

  /** Incremented at each pause, so that late events from earlier discoveries are ignored. */
  private int round;

  /**
   * True if no discovery mechanism finds all peers of the topic. Every connected peer is then
   * treated as a member.
   */
  private boolean acceptsAnyPeer;

  /**
   * Stays true until the device is admitted. A server disconnects a client that is in no room, and
   * that disconnection must not hide the refusal.
   */
  private boolean isTokenRefused;

  private boolean paused;
  private boolean cancelled;

  PeerPool(
      ReplicaPorts ports,
      Topic topic,
      PoolOptions options,
      boolean isBackground,
      Optional<ScopeId> roomOwner,
      PoolLinks links) {
    this.roomOwner = roomOwner;
    this.ports = ports;
    this.topic = topic;
    this.options = options;
    this.filter = new PeerFilter(options.isPeerValid());
    this.isBackground = isBackground;
    this.links = links;
    this.self = new PeerId(ports.keys().peerKey().publicKey());
  }

  // ---- discovery

  /** Leaves or rejoins the topic after the replica has gone offline or online. */
  void onOnlineChanged() {
    if (!links.isOnline()) {
      stopDiscovery();
    } else if (!paused && !cancelled) {
      startDiscovery();
    }
  }

  void startDiscovery() {
    if (!links.isOnline()) {
      return;
    }
    unreachable.clear();
    List<PeerDiscovery> discoveries = links.discoveries(this);
    completeDiscoveries = (int) discoveries.stream().filter(PeerDiscovery::findsAll).count();
    acceptsAnyPeer = !isBackground && completeDiscoveries == 0;
    if (acceptsAnyPeer) {
      links.connectedPeers().forEach(this::connected);
    }
    for (int discoveryIndex = 0; discoveryIndex < discoveries.size(); discoveryIndex++) {
      boolean findsAll = discoveries.get(discoveryIndex).findsAll();
      if (findsAll) {
        unreachable.put(discoveryIndex, "not connected yet");
      }
      subscriptions.add(
          discoveries
              .get(discoveryIndex)
              .join(topic, new DiscoveryListener(this, round, discoveryIndex, !findsAll)));
    }
    options.fixed().forEach(address -> fixed.add(new FixedAddress(address)));
    fixed.forEach(FixedAddress::dial);
  }

  /** A fixed address from the options. The peer at the address is known once it has answered. */
  private final class FixedAddress {
    private final PeerAddress address;
    private final RedialTimer redial =
        new RedialTimer(ports, options.redialFirst(), options.redialMax(), this::dial);

    FixedAddress(PeerAddress address) {
      this.address = address;
    }

    void dial() {
      int now = round;
      Stages.onEnd(
          DialAttempt.start(ports, List.of(address), (_, _) -> {}),
          (peer, failure) -> dialled(now, peer, failure));
    }

    private void dialled(int startRound, @Nullable PeerId peer, @Nullable Throwable failure) {
      if (startRound != round || cancelled) {
        if (peer != null && !wants(peer)) {
          links.release(PeerPool.this, peer);
        }
      } else if (peer != null && filter.accepts(peer)) {
        found(FIXED, false, peer, List.of(address));
      } else {
        if (peer != null) {
          links.release(PeerPool.this, peer);
        }
        listeners.notifyFailure(
            Optional.empty(),
            peer == null
                ? Replicators.messageOf(failure)
                : "not valid: " + peer + " at " + address);
        if (DialAttempt.transportFor(ports, address).isPresent()) {
          redial.failed();
        }
      }
    }
  }

  /**
   * Runs the handler of a discovery event on the engine thread, unless the event's round has ended
   * by then. Thread-safe.
   */
  void runIfRoundActive(int startRound, Runnable task) {
    ports
        .scheduler()
        .run(
            () -> {
              if (startRound == round && !cancelled) {
                task.run();
              }
            });
  }

  void reachable(int discoveryIndex, boolean isHint, boolean isReachable, String reason) {
    if (isReachable) {
      unreachable.remove(discoveryIndex);
    } else if (isHint || !reason.equals(unreachable.put(discoveryIndex, reason))) {
      listeners.notifyFailure(Optional.empty(), reason);
    }
    if (!isHint && (isReachable || !isTokenRefused)) {
      isTokenRefused = false;
      links.onRendezvousChanged(this, reason);
    }
  }

  void tokenRefused(int discoveryIndex, boolean isHint, String reason) {
    isTokenRefused = true;
    reachable(discoveryIndex, isHint, false, reason);
    links.onRendezvousChanged(this, reason);
  }

  void found(int discoveryIndex, boolean isHint, PeerId peer, List<PeerAddress> addresses) {
    links.onDiscovered(peer);
    boolean isFull = !members.containsKey(peer) && members.size() >= options.membersMax();
    if (peer.equals(self) || isFull || !filter.accepts(peer)) {
      return;
    }
    Member member = members.computeIfAbsent(peer, Member::new);
    member.foundBy.put(discoveryIndex, addresses);
    member.isByHint = isHint;
    member.redial.expedite();
    links.link(peer).ifPresent(_ -> member.markConnected());
    member.awaitIncomingDial();
    member.notifyIfChanged();
    updateConnections();
  }

  void lost(int discoveryIndex, PeerId peer) {
    Member member = members.get(peer);
    if (member != null
        && member.foundBy.remove(discoveryIndex) != null
        && member.foundBy.isEmpty()) {
      member.redial.stop();
      removeIfAbsent(member);
      updateConnections();
    }
  }

  private void removeIfAbsent(Member member) {
    if (!member.isPresent() && !member.connected && !member.dialling) {
      members.remove(member.peer);
      listeners.notifyEach(listener -> listener.gone(member.peer));
      checkSync();
    }
  }

  /**
   * Dials the peers that this peer should dial, and releases the peers that it dialled when the
   * topic had fewer members.
   */
  private void updateConnections() {
    if (paused || cancelled) {
      return;
    }
    List<PeerId> found = new ArrayList<>();
    members.values().stream()
        .filter(one -> !one.foundBy.isEmpty())
        .forEach(one -> found.add(one.peer));
    Set<PeerId> ahead = MeshTopology.toDial(self, found, options.neighboursMax());
    Set<PeerId> behind = MeshTopology.toAwait(self, found, options.neighboursMax());
    for (Member member : List.copyOf(members.values())) {
      boolean isNear =
          ahead.contains(member.peer) || (member.isOverdue && behind.contains(member.peer));
      member.wanted = member.isFixed() || (isNear && !member.isDiallingStopped);
      if (member.isUndiscovered()) {
        continue; // it connected without being discovered
      }
      if (member.wanted) {
        member.dialIfIdle();
      } else {
        member.redial.stop();
        boolean isNeighbour = behind.contains(member.peer);
        if (found.size() > options.neighboursMax()
            && !isNeighbour
            && member.isDialledByThisPool()) {
          links.release(this, member.peer);
        }
      }
    }
  }

  // ---- link events

  void connected(PeerId peer) {
    Member member = members.get(peer);
    boolean isUndiscovered = member == null && acceptsAnyPeer && !paused && filter.accepts(peer);
    if (isUndiscovered && members.size() < options.membersMax()) {
      member = new Member(peer);
      members.put(peer, member);
    }
    if (member != null) {
      member.markConnected();
      member.notifyIfChanged();
    }
  }

  void stopDialling(PeerId peer) {
    Member member = members.get(peer);
    if (member != null) {
      member.isDiallingStopped = true;
      member.redial.stop();
    }
  }

  void disconnected(PeerId peer, String reason) {
    Member member = members.get(peer);
    if (member != null) {
      member.markDisconnected(reason, true);
      removeIfAbsent(member);
    }
  }

  boolean isWatched() {
    return !listeners.isEmpty() || !awaitSync.isEmpty();
  }

  /**
   * Reports the state of a peer after its link has run a step, which may have changed the state.
   */
  void onLinkStateChanged(PeerId peer) {
    Member member = members.get(peer);
    if (member != null && member.connected) {
      member.notifyIfChanged();
      checkSync();
    }
  }

  boolean wants(PeerId peer) {
    Member member = members.get(peer);
    return !cancelled
        && !paused
        && member != null
        && (member.wanted || !member.isDialledByThisPool());
  }

  /** Returns true if this pool has found a matching peer, or has a way to find one by itself. */
  boolean mayFind(Predicate<PeerId> peers) {
    return !paused
        && (!fixed.isEmpty()
            || members.keySet().stream().anyMatch(peers)
            || links.discoveries(this).stream()
                .anyMatch(one -> !(one instanceof BroadcastDiscovery)));
  }

  PoolOptions options() {
    return options;
  }

  boolean isPaused() {
    return paused;
  }

  boolean isBackground() {
    return isBackground;
  }

  Optional<ScopeId> roomOwner() {
    return roomOwner;
  }

  boolean hasRendezvous() {
    return completeDiscoveries > 0;
  }

  boolean isTokenRefused() {
    return isTokenRefused;
  }

  // ---- operations of the public API

  public PoolStatus status() {
    return new PoolStatus(
        topic,
        paused,
        unreachable.size() < Math.max(1, completeDiscoveries)
            ? Optional.empty()
            : unreachable.values().stream().findFirst(),
        members.values().stream().map(Member::status).toList());
  }

  public CompletableFuture<PeerId> firstPeer() {
    CompletableFuture<PeerId> result = new CompletableFuture<>();
    Optional<Member> connectedMember =
        members.values().stream().filter(one -> one.connected).findFirst();
    if (cancelled) {
      result.completeExceptionally(new PoolCancelledException(topic));
    } else if (connectedMember.isPresent()) {
      result.complete(connectedMember.get().peer);
    } else {
      awaitFirst.add(result);
    }
    return result;
  }

  public CompletableFuture<Void> inSync() {
    if (cancelled) {
      return FutureBackports.failedFuture(new PoolCancelledException(topic));
    }
    CompletableFuture<Void> result = awaitSync.add(ports.ticker().nanos());
    links.markWatched(this);
    checkSync();
    return result;
  }

  private void checkSync() {
    awaitSync.check(this::isInSync);
  }

  private boolean isInSync(long sinceNanos) {
    boolean isAny = false;
    for (Member member : members.values()) {
      PoolPeer.State state = member.state();
      boolean isFirstDial = state == PoolPeer.State.DIALLING && member.failures == 0;
      boolean isSyncing = state == PoolPeer.State.CONNECTED && member.isWorthAwaiting(sinceNanos);
      if (isSyncing || isFirstDial) {
        return false;
      }
      isAny |= state == PoolPeer.State.IN_SYNC;
    }
    return isAny;
  }

  public boolean add(PoolListener listener) {
    for (Member member : members.values()) {
      PoolPeer now = member.status();
      member.lastReported = now;
      PoolListeners.notifyListener(listener, it -> it.changed(now));
    }
    links.markWatched(this);
    return !cancelled && listeners.add(listener);
  }

  public boolean remove(PoolListener listener) {
    return listeners.remove(listener);
  }

  public boolean pause(boolean isPaused) {
    if (cancelled || paused == isPaused) {
      return false;
    }
    paused = isPaused;
    if (isPaused) {
      stopDiscovery();
    } else {
      startDiscovery();
    }
    links.updateBackgroundPause();
    return true;
  }

  private void stopDiscovery() {
    round++;
    isTokenRefused = false;
    subscriptions.forEach(PeerDiscovery.Gathering::close);
    subscriptions.clear();
    fixed.forEach(one -> one.redial.stop());
    fixed.clear();
    for (Member member : List.copyOf(members.values())) {
      member.redial.stop();
      if (member.dialling) {
        links.abandon(this, member.peer);
      }
      members.remove(member.peer);
      if (!isBackground || member.isDialledByThisPool() || (paused && member.connected)) {
        links.release(this, member.peer);
      }
      listeners.notifyEach(listener -> listener.gone(member.peer));
    }
  }

  public boolean cancel() {
    if (cancelled) {
      return false;
    }
    stopDiscovery();
    cancelled = true;
    listeners.clear();
    PoolCancelledException reason = new PoolCancelledException(topic);
    awaitFirst.forEach(one -> one.completeExceptionally(reason));
    awaitSync.fail(reason);
    awaitFirst.clear();
    links.removePool(this);
    return true;
  }

  /** Immediately redials the peers that did not answer on the previous network. */
  void networkChanged() {
    redials().forEach(RedialTimer::resetAndDial);
  }

  /**
   * Dials absent peers sooner after a local write, including the peers that should normally dial
   * this peer.
   */
  void expedite() {
    redials().forEach(RedialTimer::expedite);
    dialAwaitedPeers();
  }

  /** Dials the absent peers that should normally dial this peer. */
  void dialAwaitedPeers() {
    List<Member> awaited =
        members.values().stream().filter(one -> !one.connected && !one.isOverdue).toList();
    awaited.forEach(one -> one.isOverdue = true);
    if (!awaited.isEmpty()) {
      updateConnections();
    }
  }

  private List<RedialTimer> redials() {
    return Stream.concat(
            members.values().stream().map(one -> one.redial), fixed.stream().map(one -> one.redial))
        .toList();
  }

  /** One peer of the topic. */
  private final class Member {
    private final PeerId peer;
    private final RedialTimer redial =
        new RedialTimer(ports, options.redialFirst(), options.redialMax(), this::dial);

    /** The addresses of the peer, by the index of the discovery mechanism that found them. */
    private final Map<Integer, List<PeerAddress>> foundBy = new TreeMap<>();

    private boolean isByHint;
    private boolean isOverdue;
    private boolean isDialledHere;
    private boolean isDiallingStopped;
    private boolean wanted;
    private boolean connected;
    private boolean dialling;
    private long connectedNanos;
    private long failures;
    private @Nullable String lastError;
    private @Nullable PoolPeer lastReported;

    Member(PeerId peer) {
      this.peer = peer;
    }

    /** Returns true if this pool dialled the current connection, and may therefore close it. */
    boolean isDialledByThisPool() {
      return (isDialledHere || !isBackground)
          && links.link(peer).map(ConnectionState::isDialler).orElse(false);
    }

    boolean isFixed() {
      return foundBy.containsKey(FIXED);
    }

    boolean isUndiscovered() {
      return acceptsAnyPeer && foundBy.isEmpty();
    }

    boolean isPresent() {
      return !foundBy.isEmpty() || (acceptsAnyPeer && connected);
    }

    /** Gives the peer time to dial this peer, if the peer is the one that should dial. */
    void awaitIncomingDial() {
      if (isByHint && !connected && !isOverdue && !isDiallingStopped) {
        int startRound = round;
        ports
            .scheduler()
            .runAfter(
                INCOMING_DIAL_TIMEOUT,
                () -> {
                  if (startRound == round && !cancelled && !connected && !foundBy.isEmpty()) {
                    isOverdue = true;
                    updateConnections();
                  }
                });
      }
    }

    boolean isWorthAwaiting(long sinceNanos) {
      return links.link(peer).map(link -> link.isWorthAwaiting(sinceNanos)).orElse(false);
    }

    void dialIfIdle() {
      if (connected || dialling || redial.isWaiting()) {
        return;
      }
      if (links.incompatibility(peer).isPresent()) {
        redial.incompatible();
      } else {
        dial();
      }
    }

    private void dial() {
      dialling = true;
      notifyIfChanged();
      int startRound = round;
      List<PeerAddress> addresses =
          foundBy.values().stream().flatMap(List::stream).distinct().toList();
      Stages.onEnd(
          DialAttempt.start(ports, addresses, links::recordAddress),
          (_, failure) -> dialled(startRound, failure));
    }

    private void dialled(int startRound, @Nullable Throwable failure) {
      dialling = false;
      if (startRound != round || cancelled) {
        links.abandonedDialEnded(peer);
        return;
      }
      isDialledHere = failure == null;
      if (connected || members.get(peer) != this) {
        return;
      }
      if (links.link(peer).isPresent()) {
        markConnected();
        notifyIfChanged();
      } else {
        boolean isAnswered = failure == null;
        markDisconnected(
            isAnswered ? "the connection ended at once" : Replicators.messageOf(failure),
            isAnswered);
        removeIfAbsent(this);
      }
    }

    void markConnected() {
      if (!connected) {
        connected = true;
        connectedNanos = ports.ticker().nanos();
      }
      isOverdue &= isDialledByThisPool();
      isDiallingStopped = false;
      failures = 0;
      lastError = null;
      redial.stop();
      // Deferred, because the link is still being set up and updating the connections may close it.
      ports.scheduler().run(PeerPool.this::updateConnections);
      awaitFirst.forEach(one -> one.complete(peer));
      awaitFirst.clear();
    }

    void markDisconnected(String cause, boolean isAnswered) {
      Optional<String> refusal = links.incompatibility(peer).filter(_ -> isAnswered);
      String reason = refusal.orElse(cause);
      failures += connected ? 0 : 1;
      long lastedNanos = connected ? ports.ticker().nanos() - connectedNanos : 0;
      connected = false;
      isDialledHere = false;
      lastError = reason;
      isDiallingStopped |=
          isBackground && links.hasManyLinks(); // most peers are phones, which reconnect
      listeners.notifyFailure(Optional.of(peer), reason);
      awaitIncomingDial();
      if (wanted && !isDiallingStopped && !foundBy.isEmpty() && !dialling) {
        if (refusal.isPresent()) {
          redial.incompatible();
        } else if (isAnswered) {
          redial.ended(false, lastedNanos);
        } else {
          redial.failed();
        }
      }
      notifyIfChanged();
    }

    PoolPeer.State state() {
      if (connected) {
        return links.link(peer).map(ConnectionState::poolState).orElse(PoolPeer.State.CONNECTED);
      }
      if (dialling) {
        return PoolPeer.State.DIALLING;
      }
      return redial.isWaiting() ? PoolPeer.State.WAITING : PoolPeer.State.FOUND;
    }

    PoolPeer status() {
      return new PoolPeer(peer, state(), isPresent(), failures, Optional.ofNullable(lastError));
    }

    void notifyIfChanged() {
      PoolPeer now = status();
      if (!now.equals(lastReported)) {
        lastReported = now;
        listeners.notifyEach(listener -> listener.changed(now));
        checkSync();
      }
    }
  }
}
