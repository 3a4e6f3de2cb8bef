package dev.pleach.replica;

import dev.pleach.crdt.DataType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.port.Batch;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Topic;
import dev.pleach.port.TransportException;
import dev.pleach.replica.internal.commit.LocalEdit;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.engine.Problems;
import dev.pleach.replica.internal.engine.ScopeWatch;
import dev.pleach.replica.internal.migration.LeftOutBlocks;
import dev.pleach.replica.internal.peers.Pool;
import dev.pleach.replica.internal.remote.StorageWorker;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.scope.Selection;
import dev.pleach.replica.internal.turns.EngineExecutor;
import dev.pleach.replica.internal.turns.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A replica: documents of the scopes it has joined, kept durable, merged, and in agreement with its
 * peers.
 *
 * <p>The engine runs on one lane, the {@link dev.pleach.port.Scheduler} it was given; it owns no
 * thread and no clock. All methods here may be called from any thread and return at once; results
 * complete on the lane, so whoever continues there must not block. A change is reported only once
 * it is durable.
 */
public final class Replica implements AutoCloseable {
  final ReplicaPorts ports;
  final EngineExecutor lane;
  final Engine engine;
  private final Problems problems = new Problems();

  private final List<StorageWorker> storages = new CopyOnWriteArrayList<>();

  private Replica(ReplicaPorts given, ReplicaOptions options) {
    this.lane = new EngineExecutor(given.scheduler(), given.ticker());
    this.ports = given.with(problems.watched(given.store()), lane);
    this.engine = new Engine(ports, lane, options);
    engine.events().listen(problems);
    lane.failure().thenAccept(this::stop);
  }

  private void stop(Throwable cause) {
    lane.close();
    engine.commits().stop(cause);
    engine.close();
  }

  /**
   * Opens a replica on its store, takes up scopes and replicators, and begins to listen.
   *
   * @throws dev.pleach.port.StoreException if store or keys cannot be read
   * @throws TransportException if a listen address cannot be had
   */
  public static Replica open(ReplicaPorts ports, ReplicaOptions options) {
    LeftOutBlocks.bringBack(ports.store());
    Replica replica = new Replica(ports, options);
    replica.engine.resume();
    replica.engine.links().start();

    replica.ports.scheduler().run(replica.engine.replicators()::start);
    return replica;
  }

  /**
   * Completes, on the lane, if an {@link Error} such as one of memory ends the replica: it then
   * takes no more calls, and what it had acknowledged is in the store. Never completes otherwise.
   */
  public CompletionStage<Throwable> failure() {
    return lane.failure();
  }

  /**
   * Returns the scheduler of the engine. Its tasks may call {@link #readOnLane} and {@link
   * #historyOnLane}, and must not block.
   */
  public Scheduler scheduler() {
    return ports.scheduler();
  }

  /** Returns who we are on the network. */
  public PeerId peerId() {
    return new PeerId(ports.keys().peerKey().publicKey());
  }

  /** Returns who signs our blocks at present; see {@link ReplicaStatus#formerAuthors}. */
  public AuthorId authorId() {
    return engine.author().id();
  }

  /** Returns where others can dial us. */
  public List<PeerAddress> listenAddresses() {
    return ports.transports().stream().flatMap(t -> t.listenAddresses().stream()).toList();
  }

  /**
   * Joins a scope, durably; joining again does nothing. Fails with {@link IllegalArgumentException}
   * if this release does not know the policy, since it could not read the membership again.
   */
  public CompletionStage<ScopeId> join(ScopeMembership membership) {
    return lane.call(() -> engine.join(membership));
  }

  /** Leaves a scope, durably: its documents stay in the store and are offered to nobody. */
  public CompletionStage<Void> leave(ScopeId scope) {
    return run(() -> engine.leave(scope));
  }

  /**
   * Leaves a scope and deletes its documents and views here, with changes that no peer has;
   * completes when they are gone, and goes on after a crash. Joined again, it comes from peers.
   */
  public CompletionStage<Void> discard(ScopeId scope) {
    return lane.call(() -> engine.discard(scope)).thenCompose(done -> done);
  }

  /** Returns what takes documents away for good, everywhere. */
  public Erasures erasures() {
    return new Erasures(lane, engine);
  }

  /** Returns the scopes joined. */
  public CompletionStage<Set<ScopeId>> scopes() {
    return lane.call(() -> Set.copyOf(engine.scopes().all().keySet()));
  }

  /** Returns true if a scope is joined; reads the store, on the caller's thread. */
  public boolean hasJoined(ScopeId scope) {
    return Scopes.isJoined(ports.store(), scope);
  }

  /**
   * Returns 16 bytes that change whenever a document of a scope does, and stay over restarts; zeros
   * if it has none or is not joined. Only for tasks of the scheduler that this replica was given.
   */
  public Sum128 digestOnLane(ScopeId scope) {
    return engine.digest(scope);
  }

  /**
   * Tells a listener, on the lane, of the scope of every commit from now on, until this replica
   * closes. In contrast to a subscription it has no document merged.
   */
  public void watchScopes(Consumer<ScopeMembership> listener) {
    engine.events().listen(new ScopeWatch(engine.scopes(), listener));
  }

  /**
   * Makes edits, all or none, in one atomic batch; completes when they are durable.
   *
   * @return one result per edit, in order; fails with what an edit threw, with {@link
   *     UnknownScopeException}, or with {@link dev.pleach.port.StoreException}
   */
  public CompletionStage<List<EditResult>> edit(List<DocumentEdit> edits) {
    return engine.submit(edits.stream().map(LocalEdit::of).toList());
  }

  /**
   * Makes edits as {@link #edit(List)} does, and tells no more than the commits of each: for many
   * documents, which then need not stay in memory until all are written.
   */
  public CompletionStage<List<List<Cid>>> editMany(List<DocumentEdit> edits) {
    return engine.submit(edits.stream().map(LocalEdit::untold).toList());
  }

  /** Begins edits that peers show together. */
  public Transaction transaction() {
    return new Transaction(lane, engine.rehearsal());
  }

  /**
   * Returns, at once, a number that changes with each transaction that is shown, and is negative
   * while one is being written. Whoever gets the same other number before and after reading views
   * has seen none in part.
   */
  public long transactionStamp() {
    return engine.holds().stamp().get();
  }

  /** Makes one edit; as {@link #edit(List)}. */
  public CompletionStage<EditResult> edit(DocumentName name, DocumentEdit.Edit edit) {
    return edit(List.of(new DocumentEdit(name, edit))).thenApply(results -> results.get(0));
  }

  /**
   * Returns a document of any data type, to edit, read and watch it. It need not be there yet.
   *
   * <p>Peers that do not know the type keep the document and pass it on.
   *
   * @param scope the scope it is in; {@link #join} that, too
   * @param id the document's id; documents of other types may have the same
   * @param type what it is made of
   * @throws IllegalArgumentException if this replica was given another type with that number
   */
  public <V, O> DocumentHandle<V, O> document(
      ScopeMembership scope, String id, DataType<?, V, O> type) {
    engine.types().add(type);
    Digest idHash = scope.secret().idHash(DagCbor.encode(Value.of(id)));
    DocumentName name = new DocumentName(scope.scopeId(), type.number(), idHash);
    return new DocumentHandle<>(lane, engine, name, type);
  }

  /**
   * Founds a closed database, durably, with this device as the first of its owner.
   *
   * @param name what the owner is called
   */
  public CompletionStage<MembersHandle> foundDatabase(String name) {
    return foundDatabase(name, false);
  }

  /** As above; with a key per collection, readers can be limited to some ({@link ReadAccess}). */
  public CompletionStage<MembersHandle> foundDatabase(String name, boolean hasKeyPerCollection) {
    return lane.call(() -> MembersHandle.founding(ports, authorId(), name, hasKeyPerCollection))
        .thenCompose(first -> MembersHandle.begin(this::members, first));
  }

  /**
   * Returns the members of a closed database, whose member log is synced from now on, durably.
   *
   * @param database a closed one: its id follows from the log's first entry
   */
  public CompletionStage<MembersHandle> members(DatabaseId database) {
    return lane.call(() -> engine.join(ScopeMembership.memberLog(database)))
        .thenApply(scope -> new MembersHandle(lane, engine, database));
  }

  /**
   * Sets the rule by which writes count in a scope of a closed database; to be set after each
   * start, before anything of the scope is read.
   */
  public CompletionStage<Void> rule(ScopeId scope, MemberRule rule) {
    return run(() -> engine.rule(scope, rule));
  }

  /** Leaves all scopes of a closed database, as {@link #leave} does with one. */
  public CompletionStage<Void> leaveClosed(DatabaseId database) {
    return run(() -> engine.scopes().of(database).forEach(engine::leave));
  }

  /** Returns a document's merged state, or empty if it has no block here. */
  public CompletionStage<Optional<DocumentSnapshot>> read(DocumentId document) {
    return lane.call(() -> engine.read(document));
  }

  /**
   * As {@link #read}, at once: for code that runs on the lane, such as listeners.
   *
   * @throws IllegalStateException on another thread
   */
  public Optional<DocumentSnapshot> readOnLane(DocumentId document) {
    lane.assertOnEngineThread();
    return engine.readDuringCommit(document);
  }

  /**
   * As {@link #history}, at once: for code that runs on the lane, such as listeners.
   *
   * @throws IllegalStateException on another thread
   */
  public List<Block> historyOnLane(DocumentId document) {
    lane.assertOnEngineThread();
    return engine.history(document);
  }

  /** Returns the documents of a scope that have blocks, in the order of their ids. */
  public CompletionStage<List<DocumentId>> documents(ScopeId scope) {
    return lane.call(() -> engine.localStore().documentsOf(scope));
  }

  /**
   * Returns the number of documents of a scope that have blocks, deleted ones too, without looking
   * at them; 0 if it is not joined.
   */
  public CompletionStage<Long> documentCount(ScopeId scope) {
    return lane.call(() -> engine.documentCount(scope));
  }

  /**
   * Subscribes to a scope and reads it, with nothing in between: every later change reaches the
   * listener and none that the visit has shown.
   *
   * @param visit called on the lane for each document there is
   * @return completes once all documents were visited
   */
  public CompletionStage<Subscription> subscribe(
      ScopeId scope, DocumentVisitor visit, DocumentListener listener) {
    return lane.call(() -> engine.subscribe(scope, visit::visit, listener));
  }

  /** Subscribes to what happens to the documents of a scope from now on. */
  public CompletionStage<Subscription> subscribe(ScopeId scope, DocumentListener listener) {
    return lane.call(() -> engine.subscribe(scope, listener));
  }

  /**
   * Returns which documents of a scope have moved since a position: at {@link Position#START} all
   * that there are. Each comes once, whatever happened to it meanwhile, so the cost follows the
   * number of documents that have moved. What moves while they are dealt with comes again; so does
   * everything if this store has not come as far as the position yet. Whoever goes on from {@link
   * Changes#next} misses none, over restarts and crashes.
   *
   * @param max how many at most, from 1 to {@link Changes#DOCUMENTS_MAX}
   */
  public CompletionStage<Changes> changes(ScopeId scope, Position after, int max) {
    return lane.call(() -> engine.changes(scope, after, max));
  }

  /**
   * As {@link #changes}, and completes only once there is something. To give up waiting, complete
   * or cancel the result.
   */
  public CompletionStage<Changes> awaitChanges(ScopeId scope, Position after, int max) {
    return lane.callWithFuture(result -> engine.awaitChanges(scope, after, max, result));
  }

  /**
   * Opens a view of a scope: rows that follow from its documents. Completes once the view has
   * caught up with them; from then on it is never behind. The first time, and with another version,
   * that takes a look at every document; later only at those that moved while the view was not
   * open. Others go on working meanwhile.
   *
   * @param name of the view within the scope, 1 to 256 characters
   * @param version of the function: with another one the view is made anew
   * @param function says which rows follow from a document
   * @return fails with {@link IllegalStateException} if the view is open
   */
  public CompletionStage<View> openView(
      ScopeId scope, String name, int version, ViewFunction function) {
    return lane.call(() -> engine.views().open(scope, name, version, function))
        .thenCompose(opened -> opened)
        .thenApply(opened -> new View(lane, opened));
  }

  /**
   * Closes a view, if it is open: its rows stay and fall behind, until it is opened again. It must
   * not be read meanwhile.
   */
  public CompletionStage<Void> closeView(ScopeId scope, String name) {
    return run(() -> engine.views().close(scope, name));
  }

  /** Deletes a view, open or not, with all its rows; completes when they are gone. */
  public CompletionStage<Void> dropView(ScopeId scope, String name) {
    return lane.call(() -> engine.views().drop(scope, name)).thenCompose(dropped -> dropped);
  }

  /**
   * Syncs through a storage from now on, with whoever else does: nobody has to be online at the
   * same time. What is written here goes there some seconds later, and when this replica closes.
   *
   * <p>Whoever can see the storage and does not know the scopes learns how much is written, and
   * when.
   *
   * @param storage stays the caller's to close, after this replica
   */
  public StorageSync via(RemoteStorage storage) {
    return via(storage, false);
  }

  /**
   * As {@link #via(RemoteStorage)}, and for everybody's eyes: whoever can see the storage can read
   * all scopes of this replica, with any program that knows Vac's remote log.
   */
  public StorageSync viaPublic(RemoteStorage storage) {
    return via(storage, true);
  }

  private StorageSync via(RemoteStorage storage, boolean isPublic) {
    StorageWorker worker = new StorageWorker(storage, isPublic, ports, engine, lane);
    storages.add(worker);
    var unused = run(worker::start);
    return new StorageSync(ports.scheduler(), worker, () -> storages.remove(worker));
  }

  /** Returns the pieces of what is too long for documents. */
  public Chunks chunks() {
    return new Chunks(lane, engine, storages);
  }

  /** Is shown the documents there are when a subscription begins. */
  @FunctionalInterface
  public interface DocumentVisitor {
    /** Shows one document. */
    void visit(DocumentId document, DocumentSnapshot state);
  }

  /**
   * Keeps a document's merged state in memory from now on, over restarts too: it is read at the
   * start, merged as its blocks come, and never dropped for want of room. Fails with an {@link
   * UnknownScopeException} if its scope is not joined, and with an {@link IllegalStateException} if
   * 1,024 documents are pinned.
   */
  public CompletionStage<Void> pin(DocumentName document) {
    return run(() -> engine.pin(document));
  }

  /** Ends that; completes with false if the document was not pinned. */
  public CompletionStage<Boolean> unpin(DocumentId document) {
    return lane.call(() -> engine.unpin(document));
  }

  /** Returns a document's heads; empty if it has no block here. */
  public CompletionStage<Frontier> heads(DocumentId document) {
    return lane.call(() -> ports.store().heads().heads(document));
  }

  /**
   * Returns all blocks of a document in topological order; those of a closed database in clear, if
   * this device can read them.
   */
  public CompletionStage<List<Block>> history(DocumentId document) {
    return lane.call(() -> engine.history(document));
  }

  /**
   * Returns the blocks of a document that do not count now: their author may not write in the
   * closed database any more, and whoever decided that had not seen them.
   */
  public CompletionStage<Set<Cid>> uncounted(DocumentId document) {
    return lane.call(() -> engine.uncounted(document));
  }

  /** Returns those that this device does not show: all of these but its own. */
  public CompletionStage<Set<Cid>> hidden(DocumentId document) {
    return lane.call(() -> engine.hidden(document));
  }

  /** Writes a state record for what stands upon the replica, durably. */
  public CompletionStage<Void> putState(StateRecord record) {
    return run(() -> ports.store().commit(Batch.ofStates(List.of(record))));
  }

  /** Returns a state record, or empty. */
  public CompletionStage<Optional<byte[]>> state(String name) {
    return lane.call(() -> ports.store().states().get(name));
  }

  /**
   * Returns the authors that have forked their chains, document by document: a notice, as all their
   * blocks count.
   */
  public CompletionStage<List<Conviction>> convictions() {
    return lane.call(engine::convictions);
  }

  /**
   * Returns how things stand. While the store is away this waits for it, or fails; {@link
   * dev.pleach.port.Store#trouble} says so at once.
   */
  public CompletionStage<ReplicaStatus> status() {
    return lane.call(engine::status);
  }

  /**
   * Returns the documents that show an earlier state, because this replica has received only a part
   * of a transaction that changes them. The list is sorted.
   */
  public CompletionStage<List<DocumentId>> documentsAwaitingTransactions() {
    return lane.call(() -> engine.holds().documents());
  }

  /** Returns the hashes to compare replicas by; reads every document. */
  public CompletionStage<ReplicaRoots> roots() {
    return lane.call(engine::roots).thenCompose(roots -> roots);
  }

  /**
   * Closes connections and ends all duties; completes once nothing will be called or written any
   * more. Edits that were taken before are finished first.
   */
  public CompletionStage<Void> closeAsync() {
    return new Closing(ports.scheduler(), lane, engine, storages).begin();
  }

  /**
   * Closes and waits, 6 seconds at most: if the store does not answer by then, edits that wait for
   * it fail, now or as soon as it does. Not to be called on the lane.
   */
  @Override
  public void close() {
    Workers.awaitUninterruptibly(
        ports.scheduler(), closeAsync().toCompletableFuture(), Closing.TIMEOUT);
    engine.commits().refuse();
  }

  // ---- peers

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
