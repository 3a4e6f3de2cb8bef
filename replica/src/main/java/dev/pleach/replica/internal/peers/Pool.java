package dev.pleach.replica.internal.peers;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.replica.PoolCancelledException;
import dev.pleach.replica.PoolListener;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.PoolPeer;
import dev.pleach.replica.PoolStatus;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ReplicationPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements a {@link ReplicationPool}: discovers the peers of a topic, connects to them and tracks
 * their state. Must be used only on the engine thread.
 */
public final class Pool {
  /** The discovery index for the fixed addresses in the pool's options. */
  private static final int FIXED = -1;

  /**
   * The time to wait for a peer that was discovered through a hint to dial this peer. The other
   * peer may be unable to dial.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private final ReplicaPorts ports;
  private final Topic topic;
  private final PoolOptions options;

  /**
   * True if the pool was started automatically. Such a pool disconnects only the peers that it has
   * dialled itself.
   */
  private final boolean isBackground;

  private final PeerId self;
  private final PoolLinks links;
  private final Map<PeerId, Member> members = new LinkedHashMap<>();
  private final List<PeerDiscovery.Gathering> gatherings = new ArrayList<>();
  private final List<Fixed> fixed = new ArrayList<>();
  private final Map<Integer, String> unreachable = new LinkedHashMap<>();
  private final PeerFilter filter;
  private final PoolListeners listeners = new PoolListeners();
  private final List<CompletableFuture<PeerId>> awaitFirst = new ArrayList<>();
  private final SyncWaits awaitSync = new SyncWaits();

  /** The number of discovery mechanisms that find all peers. */
  private int places;

  /** Incremented at each pause, so that late events from earlier discoveries are ignored. */
  private int round;

  /**
   * True if no discovery mechanism finds all peers of the topic. Every connected peer is then
   * treated as a member.
   */
  private boolean isOpenHouse;

  private boolean paused;
  private boolean cancelled;

  Pool(
      ReplicaPorts ports, Topic topic, PoolOptions options, boolean isBackground, PoolLinks links) {
    this.ports = ports;
    this.topic = topic;
    this.options = options;
    this.filter = new PeerFilter(options.isPeerValid());
    this.isBackground = isBackground;
    this.links = links;
    this.self = new PeerId(ports.keys().peerKey().publicKey());
  }

  // ---- discovery

  void gather() {
    unreachable.clear();
    List<PeerDiscovery> ways = links.ways(this);
    places = (int) ways.stream().filter(PeerDiscovery::findsAll).count();
    isOpenHouse = !isBackground && places == 0;
    if (isOpenHouse) {
      links.linked().forEach(this::connected);
    }
    for (int way = 0; way < ways.size(); way++) {
      boolean findsAll = ways.get(way).findsAll();
      if (findsAll) {
        unreachable.put(way, "not connected yet");
      }
      gatherings.add(ways.get(way).join(topic, new PoolEar(this, round, way, !findsAll)));
    }
    options.fixed().forEach(address -> fixed.add(new Fixed(address)));
    fixed.forEach(Fixed::dial);
  }

  /** A fixed address from the options. The peer at the address is known once it has answered. */
  private final class Fixed {
    private final PeerAddress address;
    private final Redial redial =
        new Redial(ports, options.redialFirst(), options.redialMax(), this::dial);

    Fixed(PeerAddress address) {
      this.address = address;
    }

    void dial() {
      int now = round;
      Dial.begin(ports, List.of(address), (peer, where) -> {})
          .whenComplete((peer, failure) -> dialled(now, peer, failure));
    }

    private void dialled(int then, @Nullable PeerId peer, @Nullable Throwable failure) {
      if (then != round || cancelled) {
        if (peer != null && !wants(peer)) {
          links.release(Pool.this, peer);
        }
      } else if (peer != null && filter.accepts(peer)) {
        found(FIXED, false, peer, List.of(address));
      } else {
        if (peer != null) {
          links.release(Pool.this, peer);
        }
        listeners.fail(
            Optional.empty(),
            peer == null
                ? Replicators.messageOf(failure)
                : "not valid: " + peer + " at " + address);
        if (Dial.transportFor(ports, address).isPresent()) {
          redial.failed();
        }
      }
    }
  }

  /**
   * Runs the handler of a discovery event on the engine thread, unless the event's round has ended
   * by then. Thread-safe.
   */
  void heardIn(int then, Runnable task) {
    ports
        .scheduler()
        .run(
            () -> {
              if (then == round && !cancelled) {
                task.run();
              }
            });
  }

  void reachable(int way, boolean isHint, boolean isReachable, String reason) {
    if (isReachable) {
      unreachable.remove(way);
    } else if (isHint || !reason.equals(unreachable.put(way, reason))) {
      listeners.fail(Optional.empty(), reason);
    }
  }

  void found(int way, boolean isHint, PeerId peer, List<PeerAddress> addresses) {
    links.seen(peer);
    boolean isFull = !members.containsKey(peer) && members.size() >= options.membersMax();
    if (peer.equals(self) || isFull || !filter.accepts(peer)) {
      return;
    }
    Member member = members.computeIfAbsent(peer, Member::new);
    member.foundBy.put(way, addresses);
    member.isByHint = isHint;
    member.redial.hasten();
    links.link(peer).ifPresent(link -> member.up());
    member.awaitOther();
    member.tell();
    arrange();
  }

  void lost(int way, PeerId peer) {
    Member member = members.get(peer);
    if (member != null && member.foundBy.remove(way) != null && member.foundBy.isEmpty()) {
      member.redial.stop();
      dropIfGone(member);
      arrange();
    }
  }

  private void dropIfGone(Member member) {
    if (!member.isPresent() && !member.connected && !member.dialling) {
      members.remove(member.peer);
      listeners.tellAll(listener -> listener.gone(member.peer));
      checkSync();
    }
  }

  /**
   * Dials the peers that this peer should dial, and releases the peers that it dialled when the
   * topic had fewer members.
   */
  private void arrange() {
    if (paused || cancelled) {
      return;
    }
    List<PeerId> found = new ArrayList<>();
    members.values().stream()
        .filter(one -> !one.foundBy.isEmpty())
        .forEach(one -> found.add(one.peer));
    Set<PeerId> ahead = Mesh.toDial(self, found, options.neighboursMax());
    Set<PeerId> behind = Mesh.toAwait(self, found, options.neighboursMax());
    for (Member member : List.copyOf(members.values())) {
      boolean isNear =
          ahead.contains(member.peer) || (member.isOverdue && behind.contains(member.peer));
      member.wanted = member.isFixed() || (isNear && !member.isParted);
      if (member.isGuest()) {
        continue; // it connected without being discovered
      }
      if (member.wanted) {
        member.dialIfIdle();
      } else {
        member.redial.stop();
        boolean isNeighbour = behind.contains(member.peer);
        if (found.size() > options.neighboursMax() && !isNeighbour && member.isOurs()) {
          links.release(this, member.peer);
        }
      }
    }
  }

  // ---- link events

  void connected(PeerId peer) {
    Member member = members.get(peer);
    boolean isGuest = member == null && isOpenHouse && !paused && filter.accepts(peer);
    if (isGuest && members.size() < options.membersMax()) {
      member = new Member(peer);
      members.put(peer, member);
    }
    if (member != null) {
      member.up();
      member.tell();
    }
  }

  void part(PeerId peer) {
    Member member = members.get(peer);
    if (member != null) {
      member.isParted = true;
      member.redial.stop();
    }
  }

  void disconnected(PeerId peer, String reason) {
    Member member = members.get(peer);
    if (member != null) {
      member.down(reason, true);
      dropIfGone(member);
    }
  }

  boolean isWatched() {
    return !listeners.isEmpty() || !awaitSync.isEmpty();
  }

  /**
   * Reports the state of a peer after its link has run a step, which may have changed the state.
   */
  void moved(PeerId peer) {
    Member member = members.get(peer);
    if (member != null && member.connected) {
      member.tell();
      checkSync();
    }
  }

  boolean wants(PeerId peer) {
    Member member = members.get(peer);
    return !cancelled && !paused && member != null && (member.wanted || !member.isOurs());
  }

  boolean isPaused() {
    return paused;
  }

  boolean isBackground() {
    return isBackground;
  }

  // ---- operations of the public API

  public PoolStatus status() {
    return new PoolStatus(
        topic,
        paused,
        unreachable.size() < Math.max(1, places)
            ? Optional.empty()
            : unreachable.values().stream().findFirst(),
        members.values().stream().map(Member::view).toList());
  }

  public CompletableFuture<PeerId> firstPeer() {
    CompletableFuture<PeerId> result = new CompletableFuture<>();
    Optional<Member> there = members.values().stream().filter(one -> one.connected).findFirst();
    if (cancelled) {
      result.completeExceptionally(new PoolCancelledException(topic));
    } else if (there.isPresent()) {
      result.complete(there.get().peer);
    } else {
      awaitFirst.add(result);
    }
    return result;
  }

  public CompletableFuture<Void> inSync() {
    if (cancelled) {
      return CompletableFuture.failedFuture(new PoolCancelledException(topic));
    }
    CompletableFuture<Void> result = awaitSync.add(ports.ticker().nanos());
    links.watched(this);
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
      boolean isUnderWay = state == PoolPeer.State.CONNECTED && member.isWorthAwaiting(sinceNanos);
      if (isUnderWay || isFirstDial) {
        return false;
      }
      isAny |= state == PoolPeer.State.IN_SYNC;
    }
    return isAny;
  }

  public boolean add(PoolListener listener) {
    for (Member member : members.values()) {
      PoolPeer now = member.view();
      member.told = now;
      PoolListeners.tell(listener, it -> it.changed(now));
    }
    links.watched(this);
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
      scatter();
    } else {
      gather();
    }
    links.settle();
    return true;
  }

  private void scatter() {
    round++;
    gatherings.forEach(PeerDiscovery.Gathering::close);
    gatherings.clear();
    fixed.forEach(one -> one.redial.stop());
    fixed.clear();
    for (Member member : List.copyOf(members.values())) {
      member.redial.stop();
      if (member.dialling) {
        links.abandon(this, member.peer);
      }
      members.remove(member.peer);
      if (!isBackground || member.isOurs() || (paused && member.connected)) {
        links.release(this, member.peer);
      }
      listeners.tellAll(listener -> listener.gone(member.peer));
    }
  }

  public boolean cancel() {
    if (cancelled) {
      return false;
    }
    scatter();
    cancelled = true;
    listeners.clear();
    PoolCancelledException reason = new PoolCancelledException(topic);
    awaitFirst.forEach(one -> one.completeExceptionally(reason));
    awaitSync.fail(reason);
    awaitFirst.clear();
    links.forget(this);
    return true;
  }

  /** Immediately redials the peers that did not answer on the previous network. */
  void networkChanged() {
    redials().forEach(Redial::dialAnew);
  }

  /**
   * Dials absent peers sooner after a local write, including the peers that should normally dial
   * this peer.
   */
  void hasten() {
    redials().forEach(Redial::hasten);
    List<Member> awaited =
        members.values().stream().filter(one -> !one.connected && !one.isOverdue).toList();
    awaited.forEach(one -> one.isOverdue = true);
    if (!awaited.isEmpty()) {
      arrange();
    }
  }

  private List<Redial> redials() {
    return Stream.concat(
            members.values().stream().map(one -> one.redial), fixed.stream().map(one -> one.redial))
        .toList();
  }

  /** One peer of the topic. */
  private final class Member {
    private final PeerId peer;
    private final Redial redial =
        new Redial(ports, options.redialFirst(), options.redialMax(), this::dial);

    /** The addresses of the peer, by the index of the discovery mechanism that found them. */
    private final Map<Integer, List<PeerAddress>> foundBy = new TreeMap<>();

    private boolean isByHint;
    private boolean isOverdue;
    private boolean isDialledHere;
    private boolean isParted;
    private boolean wanted;
    private boolean connected;
    private boolean dialling;
    private long upNanos;
    private long failures;
    private @Nullable String lastError;
    private @Nullable PoolPeer told;

    Member(PeerId peer) {
      this.peer = peer;
    }

    /** Returns true if this pool dialled the current connection, and may therefore close it. */
    boolean isOurs() {
      return (isDialledHere || !isBackground)
          && links.link(peer).map(PeerLink::isDialler).orElse(false);
    }

    boolean isFixed() {
      return foundBy.containsKey(FIXED);
    }

    boolean isGuest() {
      return isOpenHouse && foundBy.isEmpty();
    }

    boolean isPresent() {
      return !foundBy.isEmpty() || (isOpenHouse && connected);
    }

    /** Gives the peer time to dial this peer, if the peer is the one that should dial. */
    void awaitOther() {
      if (isByHint && !connected && !isOverdue && !isParted) {
        int then = round;
        ports
            .scheduler()
            .runAfter(
                PATIENCE,
                () -> {
                  if (then == round && !cancelled && !connected && !foundBy.isEmpty()) {
                    isOverdue = true;
                    arrange();
                  }
                });
      }
    }

    boolean isWorthAwaiting(long sinceNanos) {
      return links.link(peer).map(link -> link.isWorthAwaiting(sinceNanos)).orElse(false);
    }

    void dialIfIdle() {
      if (!connected && !dialling && !redial.isWaiting()) {
        dial();
      }
    }

    private void dial() {
      dialling = true;
      tell();
      int then = round;
      List<PeerAddress> addresses =
          foundBy.values().stream().flatMap(List::stream).distinct().toList();
      Dial.begin(ports, addresses, links::answered)
          .whenComplete((p, failure) -> dialled(then, failure));
    }

    private void dialled(int then, @Nullable Throwable failure) {
      dialling = false;
      if (then != round || cancelled) {
        links.abandonedDialEnded(peer);
        return;
      }
      isDialledHere = failure == null;
      if (connected || members.get(peer) != this) {
        return;
      }
      if (links.link(peer).isPresent()) {
        up();
        tell();
      } else {
        boolean isAnswered = failure == null;
        down(
            isAnswered ? "the connection ended at once" : Replicators.messageOf(failure),
            isAnswered);
        dropIfGone(this);
      }
    }

    void up() {
      if (!connected) {
        connected = true;
        upNanos = ports.ticker().nanos();
      }
      isOverdue &= isOurs();
      isParted = false;
      failures = 0;
      lastError = null;
      redial.stop();
      // Deferred, because the link is still being set up and updating the connections may close it.
      ports.scheduler().run(Pool.this::arrange);
      awaitFirst.forEach(one -> one.complete(peer));
      awaitFirst.clear();
    }

    void down(String reason, boolean isAnswered) {
      failures += connected ? 0 : 1;
      long lastedNanos = connected ? ports.ticker().nanos() - upNanos : 0;
      connected = false;
      isDialledHere = false;
      lastError = reason;
      isParted |= isBackground && links.isCrowded(); // most peers are phones, which reconnect
      listeners.fail(Optional.of(peer), reason);
      awaitOther();
      if (wanted && !isParted && !foundBy.isEmpty() && !dialling) {
        if (isAnswered) {
          redial.ended(false, lastedNanos);
        } else {
          redial.failed();
        }
      }
      tell();
    }

    PoolPeer.State state() {
      if (connected) {
        return links.link(peer).map(PeerLink::poolState).orElse(PoolPeer.State.CONNECTED);
      }
      if (dialling) {
        return PoolPeer.State.DIALLING;
      }
      return redial.isWaiting() ? PoolPeer.State.WAITING : PoolPeer.State.FOUND;
    }

    PoolPeer view() {
      return new PoolPeer(peer, state(), isPresent(), failures, Optional.ofNullable(lastError));
    }

    void tell() {
      PoolPeer now = view();
      if (!now.equals(told)) {
        told = now;
        listeners.tellAll(listener -> listener.changed(now));
        checkSync();
      }
    }
  }
}
