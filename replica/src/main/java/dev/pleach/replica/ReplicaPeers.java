package dev.pleach.replica;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.TransportException;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.engine.Problems;
import dev.pleach.replica.internal.peers.Pool;
import dev.pleach.replica.internal.scope.Selection;
import dev.pleach.replica.internal.turns.EngineExecutor;
import dev.pleach.replica.internal.turns.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** The calls of a {@link Replica} that are about its peers, and the engine that all calls reach. */
abstract class ReplicaPeers {
  final ReplicaPorts ports;
  final EngineExecutor lane;
  final Engine engine;
  private final Problems problems = new Problems();

  ReplicaPeers(ReplicaPorts given, ReplicaOptions options) {
    this.lane = new EngineExecutor(given.scheduler(), given.ticker());
    this.ports = given.with(problems.watched(given.store()), lane);
    this.engine = new Engine(ports, lane, options);
    engine.events().listen(problems);
  }

  /** Returns true if some transport dials addresses of this form. */
  public boolean canDial(PeerAddress address) {
    return engine.replicators().transportFor(address).isPresent();
  }

  /**
   * Dials a peer once, and again if the connection ends within ten seconds: where there was one
   * already, the other side may have just closed it.
   */
  public CompletionStage<PeerId> connect(PeerAddress address) {
    return engine
        .replicators()
        .transportFor(address)
        .map(transport -> transport.dial(address).thenApply(peer -> remember(peer, address)))
        .orElseGet(
            () ->
                CompletableFuture.failedFuture(
                    new TransportException("no transport dials '" + address + "'")));
  }

  private PeerId remember(PeerId peer, PeerAddress address) {
    var unused = run(() -> engine.links().pools().dialledOnce(peer, address));
    return peer;
  }

  /** Ends the connection to a peer; completes with false if there is none. */
  public CompletionStage<Boolean> disconnect(PeerId peer) {
    return lane.call(() -> engine.links().disconnect(peer));
  }

  /**
   * Adds a replicator: keeps a peer up to date with everything, for ever and over restarts.
   *
   * <p>Replicators decide what is exchanged with the peers they are about, whoever dialled and
   * whatever topic is shared; with all others it is everything that both have joined.
   */
  public CompletionStage<Void> addReplicator(PeerAddress address) {
    return run(() -> engine.addReplicator(address, Selection.ALL, Optional.empty()));
  }

  /**
   * As {@link #addReplicator(PeerAddress)}, and sets which way documents go, whichever side dials
   * and whatever release the peer is; calls without a direction leave it as it is. With {@link
   * Direction#PULL} the peer gets no block, with {@link Direction#PUSH} none of its blocks is taken
   * in. Member logs go both ways all the same. The two are in sync when the one that receives has
   * all that the other has.
   */
  public CompletionStage<Void> addReplicator(PeerAddress address, Direction direction) {
    return run(() -> engine.addReplicator(address, Selection.ALL, Optional.of(direction)));
  }

  /**
   * As {@link #addReplicator(PeerAddress)}, with some scopes alone. Repeating adds further ones.
   * Fails with an {@link IllegalArgumentException} if none is named, or if everything is replicated
   * by that address already.
   *
   * @param scopes joined or not: one that is joined later is replicated from then on
   */
  public CompletionStage<Void> addReplicator(PeerAddress address, Set<ScopeId> scopes) {
    return addReplicator(address, scopes, Optional.empty());
  }

  /** As {@link #addReplicator(PeerAddress, Set)}, and sets the direction for all of its scopes. */
  public CompletionStage<Void> addReplicator(
      PeerAddress address, Set<ScopeId> scopes, Direction direction) {
    return addReplicator(address, scopes, Optional.of(direction));
  }

  private CompletionStage<Void> addReplicator(
      PeerAddress address, Set<ScopeId> scopes, Optional<Direction> direction) {
    Selection selection = Selection.of(scopes);
    if (scopes.isEmpty()) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException("a replicator for '" + address + "' needs a scope"));
    }
    return run(() -> engine.addReplicator(address, selection, direction));
  }

  /**
   * Pauses a replicator, over restarts too: the peer is not dialled, and if it dials it is offered
   * nothing. Completes with false if there is no such replicator.
   */
  public CompletionStage<Boolean> pauseReplicator(PeerAddress address) {
    return lane.call(() -> engine.pauseReplicator(address, true));
  }

  /** Takes a paused replicator up again; completes with false if there is none. */
  public CompletionStage<Boolean> resumeReplicator(PeerAddress address) {
    return lane.call(() -> engine.pauseReplicator(address, false));
  }

  /** Removes a replicator and disconnects its peer; completes with false if there was none. */
  public CompletionStage<Boolean> removeReplicator(PeerAddress address) {
    return lane.call(() -> engine.removeReplicator(address));
  }

  /** Dials an address again and again while this replica is open, without remembering it. */
  public CompletionStage<Void> stayConnected(PeerAddress address) {
    return run(() -> engine.replicators().begin(address));
  }

  /**
   * Replicates with everybody under a topic, for as long as this replica is open or until the pool
   * is cancelled. Several pools, also of one topic, do not disturb each other.
   */
  public ReplicationPool replicate(Topic topic, PoolOptions options) {
    return begin(topic, engine.links().pools().make(topic, options));
  }

  /**
   * Finds peers under a topic in the background and keeps connected with a bounded number of them,
   * over the transports that carry messages ({@link dev.pleach.port.Transport#broadcaster}). In
   * contrast to {@link #replicate} it closes only connections that it opened; and it rests while
   * all pools that were asked for are paused or cancelled.
   *
   * @param topic what only these peers know, such as a hash of a secret: it is not sent
   */
  public ReplicationPool meet(Topic topic) {
    return begin(topic, engine.links().pools().makeBackground(topic));
  }

  private ReplicationPool begin(Topic topic, Pool pool) {
    var unused = lane.call(() -> engine.links().pools().begin(pool));
    return new ReplicationPool(topic, lane, pool);
  }

  /**
   * Completes once at least one connected peer is in sync, all that share something are, and no
   * replicator dials for the first time: what they had is here, and what was here is there, as far
   * as it is to go that way. Who cannot be reached, broke rules and has not agreed with us since,
   * or brings nothing about for a minute of waiting does not hold it up.
   */
  public CompletionStage<Void> awaitInSync() {
    return lane.call(() -> engine.links().inSync()).thenCompose(stage -> stage);
  }

  /**
   * Completes once a peer or a storage that has a scope has given all of it, and no connected peer
   * is known to have more. Fails with an {@link UnknownScopeException} if it is not joined, or
   * left.
   */
  public CompletionStage<Void> awaitInSync(ScopeId scope) {
    return lane.call(() -> engine.links().inSync(scope)).thenCompose(stage -> stage);
  }

  /** Returns what carries short questions between this program and those of its peers. */
  public Requests requests() {
    return new Requests(lane, engine);
  }

  /**
   * Limits what peers may bring from now on, in place of any limits before.
   *
   * @param quotas returns that of a scope, if it has one; called on the lane for each delivery and
   *     each commit
   */
  public CompletionStage<Void> limit(Function<ScopeMembership, Optional<Quota>> quotas) {
    return run(() -> engine.quotas().set(quotas));
  }

  /** Compares everything with every connected peer now. */
  public CompletionStage<Void> compareNow() {
    return run(() -> engine.links().compareAll());
  }

  /**
   * Completes with true once so many peers have each said that they hold these commits durably, and
   * never earlier. They need not be connected at one time, or now: agreements are remembered over
   * restarts. What is waited for is the commits' documents as they are here now, with later
   * changes. Storages do not count, nor do peers to which nothing is sent. To give up, complete or
   * cancel the result.
   *
   * @param commits if there are none, the result is true at once
   * @param peers at least 1, or it fails with an {@link IllegalArgumentException}
   * @param timeout zero to ask what is known already
   * @return false if the time is over first, or a commit is not here or is erased meanwhile; fails
   *     with a {@link ReplicaClosedException} if the replica closes
   */
  public CompletionStage<Boolean> awaitPeers(List<Cid> commits, int peers, Duration timeout) {
    List<Cid> all = List.copyOf(commits);
    return lane.callWithFuture(
        result -> engine.links().receipts().await(all, peers, timeout, result));
  }

  /** As {@link #awaitPeers(List, int, Duration)}, for all that is here of a document now. */
  public CompletionStage<Boolean> awaitPeers(DocumentId document, int peers, Duration timeout) {
    return lane.callWithFuture(
        result -> engine.links().receipts().await(document, peers, timeout, result));
  }

  /**
   * Tells a listener of each {@link Problem} from now on, in their order, on a daemon thread of its
   * own. It may be slow or throw: 1,024 problems wait for it, and further ones are counted as
   * {@link Problem.Kind#MISSED}.
   */
  public Subscription watchProblems(Consumer<Problem> listener) {
    return watchProblems(Workers.newWorker(ports.scheduler())::run, listener);
  }

  /** As above, by an executor, which must not run a slow listener in the calling thread. */
  public Subscription watchProblems(Executor executor, Consumer<Problem> listener) {
    return problems.watch(executor, listener);
  }

  CompletionStage<Void> run(Runnable task) {
    return lane.call(
            () -> {
              task.run();
              return true;
            })
        .thenAccept(done -> {});
  }
}
