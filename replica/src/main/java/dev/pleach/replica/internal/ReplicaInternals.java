package dev.pleach.replica.internal;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.member.internal.Founding;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.PeerUrl;
import dev.pleach.port.Topic;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.Problem;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ReplicationPool;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.SyncResult;
import dev.pleach.replica.internal.diagnosis.ProblemDispatcher;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.engine.ScopeCommitNotifier;
import dev.pleach.replica.internal.feature.remote.StorageWorker;
import dev.pleach.replica.internal.kernel.commit.LocalEdit;
import dev.pleach.replica.internal.kernel.commit.SteppedEdits;
import dev.pleach.replica.internal.kernel.event.SyncTarget;
import dev.pleach.replica.internal.kernel.pool.DatabaseRooms;
import dev.pleach.replica.internal.kernel.pool.PeerPool;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.state.SyncStateService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The operations of a {@link Replica} that only the other modules of Pleach use. The rules of that
 * class for threads and results apply. Method names call the engine thread the "lane".
 */
public final class ReplicaInternals {
  final ReplicaPorts ports;
  final EngineExecutor executor;
  final Engine engine;
  private final Thresholds thresholds;
  private final ProblemDispatcher problems;
  private final List<StorageWorker> storages;
  private final BiFunction<Topic, PeerPool, ReplicationPool> poolStarter;

  public ReplicaInternals(
      ReplicaPorts ports,
      EngineExecutor executor,
      Engine engine,
      Thresholds thresholds,
      ProblemDispatcher problems,
      List<StorageWorker> storages,
      BiFunction<Topic, PeerPool, ReplicationPool> poolStarter) {
    this.ports = ports;
    this.executor = executor;
    this.engine = engine;
    this.thresholds = thresholds;
    this.problems = problems;
    this.storages = storages;
    this.poolStarter = poolStarter;
  }

  /** Returns the API that purges former values from the histories of documents on all devices. */
  public Purges purges() {
    return new Purges(executor, engine.purges());
  }

  /** Returns the operations that leave a scope after its changes are sent. */
  public Leaves leaves() {
    return new Leaves(executor, engine.leaves(), engine.scopes(), syncStates()::hasWorkingStorage);
  }

  /** Returns the change feeds of collections. */
  public Feeds feeds() {
    return new Feeds(executor, engine.feedReader(), engine.feedWriter());
  }

  /** Returns the operations on the sync state. */
  public SyncStates syncStates() {
    return new SyncStates(
        executor,
        engine.syncState(),
        engine.scopes(),
        engine.events(),
        engine.commits(),
        engine.network().links(),
        engine.replicators(),
        engine.hostedChunks(),
        this::newMembersHandle,
        problems,
        storages);
  }

  /** Returns the operations that sync only some documents of a scope. */
  public PartialSync partialSync() {
    return new PartialSync(executor, engine.partial());
  }

  /**
   * Returns a 16-byte digest that changes whenever a document of the scope changes, and that is
   * stable across restarts. The digest is zero if the scope has no documents or is not joined. Must
   * be called only on the engine thread.
   */
  public Sum128 digestOnLane(ScopeId scope) {
    return engine.statistics().digest(scope);
  }

  /**
   * Registers a listener that receives the scope of every later commit, on the engine thread, until
   * this replica closes. Unlike a subscription, the listener does not cause any document to be
   * merged.
   */
  public void watchScopes(Consumer<ScopeMembership> listener) {
    engine.events().addObserver(new ScopeCommitNotifier(engine.scopes(), listener));
  }

  /**
   * Applies edits like {@link Replica#edit(List)}, but returns only the commits of each edit. Use
   * this method for bulk writes, because the documents need not stay in memory until all of them
   * are written.
   */
  public CompletionStage<List<List<Cid>>> editMany(List<DocumentEdit> edits) {
    return engine.commits().submit(edits.stream().map(LocalEdit::withCommitsOnly).toList());
  }

  /**
   * Applies edits like {@link #editMany}, but lets reads, syncing and the edits of other scopes run
   * until the final write. Edits of the same scopes wait.
   *
   * @return the commits of each edit. The result is empty, and nothing is written, if the members
   *     have changed meanwhile, or if one of the documents was erased or removed.
   */
  public CompletionStage<Optional<List<List<Cid>>>> editInSteps(List<DocumentEdit> edits) {
    List<LocalEdit<List<Cid>>> all = edits.stream().map(LocalEdit::withCommitsOnly).toList();
    // A short request shares its disk sync with other requests instead.
    return all.size() <= thresholds.editsPerStep()
        ? engine.commits().submit(all).thenApply(Optional::of)
        : engine.commits().submit(SteppedEdits.of(all));
  }

  /**
   * Takes a snapshot of the views, without waiting for a running commit.
   *
   * @param bytesMax the memory for the rows that later commits replace, above which the snapshot
   *     may expire
   * @param processBytes counts that memory for all replicas that share the limit
   */
  public ViewSnapshot snapshotViews(long bytesMax, AtomicLong processBytes) {
    return new ViewSnapshot(
        engine.localStore().store().viewVersions().open(bytesMax, processBytes));
  }

  /**
   * Creates a private database durably. This device becomes the first device of the database's
   * owner.
   *
   * @param name the name of the owner
   */
  public CompletionStage<MembersHandle> createPrivateDatabase(String name) {
    return createPrivateDatabase(name, false);
  }

  /**
   * Creates a private database like {@link #createPrivateDatabase(String)}. With a key per
   * collection, a reader can be limited to some of the collections ({@link ReadAccess}).
   */
  public CompletionStage<MembersHandle> createPrivateDatabase(
      String name, boolean hasKeyPerCollection) {
    return createPrivateDatabase(name, hasKeyPerCollection, Optional.empty());
  }

  /**
   * Creates a private database with a random secret for {@link MembersHandle#recover}, or else with
   * a one-time key for {@link MembersHandle#addRecoveryKey}.
   */
  public CompletionStage<MembersHandle> createPrivateDatabase(
      String name, boolean hasKeyPerCollection, Optional<InviteSecret> recovery) {
    return createGenesis(name, hasKeyPerCollection, recovery, recovery.isEmpty())
        .thenCompose(this::writeGenesisEntry);
  }

  /** Computes the first entry and the id of a database without a one-time key. Stores nothing. */
  public CompletionStage<Founding> createGenesisEntry(
      String name, boolean hasKeyPerCollection, Optional<InviteSecret> recovery) {
    return createGenesis(name, hasKeyPerCollection, recovery, false);
  }

  private CompletionStage<Founding> createGenesis(
      String name,
      boolean hasKeyPerCollection,
      Optional<InviteSecret> recovery,
      boolean hasOneTimeKey) {
    return executor.call(
        () ->
            Founding.create(
                ports.keys().peerKey(),
                engine.author().id(),
                name,
                hasKeyPerCollection,
                recovery.map(InviteSecret::bytes),
                hasOneTimeKey,
                ports.entropy()::fill));
  }

  /**
   * Creates a private database from an entry that this replica has computed under its current
   * author.
   */
  public CompletionStage<MembersHandle> writeGenesisEntry(Founding genesis) {
    return members(DatabaseId.closed(genesis.database().bytes()))
        .thenCompose(members -> members.writeGenesis(genesis));
  }

  /** Removes deleted data from the files of the store. Blocks, so not for the engine thread. */
  public void compactStore() {
    ports.store().compact();
  }

  /**
   * Returns a handle for the members of a private database. Also joins the database's member log
   * durably, so that the log is synced from now on.
   *
   * @param database the id of a private database, which is derived from the first entry of the
   *     member log
   */
  public CompletionStage<MembersHandle> members(DatabaseId database) {
    return executor
        .call(() -> engine.lifecycle().join(ScopeMembership.memberLog(database)))
        .thenApply(_ -> newMembersHandle(database));
  }

  private MembersHandle newMembersHandle(DatabaseId database) {
    return new MembersHandle(
        executor,
        engine.scopes().logs(),
        engine.memberWriter(),
        engine.members(),
        engine.revocations(),
        engine.decisionWriter(database),
        engine.resignations(),
        engine.commits(),
        engine.localStore().tombstones(),
        engine::newRevokedWriteScan,
        database);
  }

  /**
   * Sets the rule that decides which writes take effect in a scope of a private database. The rule
   * must be set after each start, before anything in the scope is read.
   */
  public CompletionStage<Void> rule(ScopeId scope, MemberRule rule) {
    return executor.callVoid(() -> engine.rules().setWriteRule(scope, rule));
  }

  /** Returns the stored rules of a private database. */
  public RulesHandle rules(DatabaseId database) {
    return new RulesHandle(
        executor, engine.scopes().logs(), engine.memberWriter(), engine.rules(), database);
  }

  /**
   * Returns the result of {@link Replica#read} synchronously, for code that runs on the engine
   * thread, such as listeners.
   *
   * @throws IllegalStateException if called on another thread
   */
  public Optional<DocumentSnapshot> readOnLane(DocumentId document) {
    executor.assertOnEngineThread();
    return engine.reader().visible(document);
  }

  /**
   * Merges a document up to earlier heads, with the current rights and without caching the result.
   * Returns empty if a head is not stored.
   *
   * @throws IllegalStateException if not called on the engine thread
   */
  public Optional<DocumentSnapshot> readOnLane(DocumentId document, Frontier heads) {
    executor.assertOnEngineThread();
    return engine.reader().at(document, heads);
  }

  /**
   * Enforces the limits of the document cache, which {@link #readOnLane(DocumentId)} does not do.
   * Must be called on the engine thread, and not during a commit.
   */
  public void trimCacheOnLane() {
    executor.assertOnEngineThread();
    engine.reader().trimCache();
  }

  /**
   * Returns the result of {@link Replica#history} synchronously, for code that runs on the engine
   * thread, such as listeners.
   *
   * @throws IllegalStateException if called on another thread
   */
  public List<Block> historyOnLane(DocumentId document) {
    executor.assertOnEngineThread();
    return engine.histories().read(document);
  }

  /**
   * Publishes the commits that were stored although their write failed, unless the store accepts no
   * writes yet. A listener calls this method between two commits, before the listener reads its
   * initial state. Otherwise the listener could later receive a change that the state contains.
   *
   * @throws IllegalStateException if not called on the engine thread
   */
  public void tryRecoverInDoubtCommits() {
    executor.assertOnEngineThread();
    engine.commits().tryRecoverInDoubtCommits();
  }

  /**
   * Returns true if opening a view with a version would replace the rows of another version. Must
   * be called on the engine thread.
   */
  public boolean isViewOutdatedOnEngineThread(ScopeId scope, String name, int version) {
    return engine.views().isOutdated(scope, name, version);
  }

  /** Returns the API for chunks, which store data that is too large for documents. */
  public Chunks chunks() {
    return new Chunks(
        executor,
        engine.chunks(),
        engine.fetches(),
        engine::startAttachmentGc,
        storages,
        engine.events());
  }

  /**
   * Returns the {@link Replica#history} without the blocks that wait for the rest of a transaction.
   */
  public CompletionStage<List<Block>> visibleHistory(DocumentId document) {
    return executor.call(() -> engine.transactionGate().visibleHistory(document));
  }

  /**
   * Finds the unsent, waiting and hidden writes in scopes, and lists at most {@code listedMax}
   * documents for each scope and cause.
   */
  public CompletionStage<List<WriteFinding>> inspectWrites(Set<ScopeId> scopes, int listedMax) {
    boolean hasStorage = syncStates().hasWorkingStorage();
    return executor.composeWait(
        () -> engine.newWriteInspector(listedMax).inspect(scopes, hasStorage));
  }

  /** Implements {@code Pleach.sync}. */
  public CompletionStage<SyncResult> syncOnce(Duration timeout) {
    return executor.startWait(
        result ->
            engine
                .syncState()
                .syncOnce(
                    SyncTarget.ALL,
                    storages,
                    engine.missingData()::list,
                    timeout,
                    timeout,
                    result));
  }

  /**
   * Like {@link #syncOnce(Duration)}, but waits for only one database, and describes only that
   * database. Of the replicators, the result needs only the hosts and relays of the database.
   *
   * @param commonScope the member log of a private database, or the catalogue of a public database
   * @param answerTimeout the time after which absent and silent peers are no longer awaited
   */
  public CompletionStage<SyncResult> syncOnce(
      ScopeId commonScope, Duration answerTimeout, Duration timeout) {
    return executor.startWait(
        result -> {
          SyncStateService syncState = engine.syncState();
          SyncTarget target = syncState.targetOf(commonScope);
          syncState.syncOnce(
              target, storages, engine.missingData()::list, answerTimeout, timeout, result);
        });
  }

  /**
   * Starts a wait on the calling thread, with a deadline on the {@link Replica#scheduler}. The
   * result fails with a {@link ReplicaClosedException} if this replica closes first.
   *
   * @param timeout any duration; a negative duration is treated as zero
   * @param wait receives the deadline, and must end at that deadline. The deadline completes when
   *     the timeout has elapsed or the result is done
   */
  public <T> CompletionStage<T> withDeadline(
      Duration timeout, Function<CompletionStage<Void>, CompletionStage<T>> wait) {
    return executor.waits().withDeadline(timeout, wait);
  }

  /**
   * Converts a URL to the multiaddr that is dialled and stored. Returns any other address
   * unchanged, and also a URL that a custom transport dials.
   */
  public PeerAddress resolve(PeerAddress address) {
    String converted = new PeerUrl(address.text()).toMultiaddrIfValid();
    return converted.equals(address.text())
            || converted.length() > PeerAddress.CHARS_MAX
            || engine.replicators().transportFor(address).isPresent()
        ? address
        : new PeerAddress(converted);
  }

  /**
   * Updates the connections after {@link ScopeDirectory#isBlocked} has changed for the database of
   * a member log or a public catalogue. Must be called on the engine thread.
   */
  public void applyUserBlock(ScopeId commonScope) {
    engine.applyUserBlock(commonScope);
  }

  /**
   * Discovers the peers of a database in its signalling room, in the background like {@link
   * Replica#discoverPeers(Topic)}. Returns empty if no transport has rooms for databases.
   *
   * @param owner the scope of the database whose sync state reports a refused token
   */
  public Optional<ReplicationPool> discoverPeersInRoom(Topic topic, ScopeId owner) {
    return DatabaseRooms.discoveries(ports.transports()).isEmpty()
        ? Optional.empty()
        : Optional.of(
            poolStarter.apply(topic, engine.network().pools().createInRoom(topic, owner)));
  }

  /** Returns those of the given scopes that are in sync with a peer, or are not joined. */
  public CompletionStage<Set<ScopeId>> syncedScopes(PeerId peer, Set<ScopeId> scopes) {
    return executor.call(
        () ->
            scopes.stream()
                .filter(
                    scope ->
                        engine.scopes().find(scope).isEmpty()
                            || engine.network().links().peersInSync(scope).contains(peer))
                .collect(Collectors.toSet()));
  }

  /**
   * Returns the API for short requests and responses between this application and the applications
   * of its peers.
   */
  public Requests requests() {
    return new Requests(executor, engine.network().requests());
  }

  /**
   * Sets the quotas for data from peers, replacing any previous quotas.
   *
   * @param quotas returns the quota of a scope, if the scope has one; called on the engine thread
   *     for each delivery of blocks and each commit
   */
  public CompletionStage<Void> limit(Function<ScopeMembership, Optional<Quota>> quotas) {
    return executor.callVoid(
        () -> {
          engine.quotas().set(quotas);
          engine.network().updater().markAsHost();
        });
  }

  /** Returns the steps with which a host moves databases. */
  public Moves moves() {
    return new Moves(engine.scopes(), engine.replicatorEditor(), engine.syncState());
  }

  /**
   * Completes with the documents that contain the commits, or with empty if a commit is not stored.
   * A commit that is not recent requires a scan of the store.
   */
  public CompletionStage<Optional<List<DocumentName>>> documentsOf(List<Cid> commits) {
    List<Cid> all = List.copyOf(commits);
    return executor
        .call(() -> engine.network().acks().documentsOf(all))
        .thenCompose(found -> found);
  }

  /** Passes a problem of another module to the listeners of {@link Replica#watchProblems}. */
  public void reportProblem(Problem problem) {
    problems.problem(problem);
  }

  /**
   * Registers a listener for the occurrences of lasting conditions that {@link
   * Replica#watchProblems} omits. The listener runs on the reporting thread, and must not block.
   */
  public void watchUnreportedOccurrences(Consumer<Problem> listener) {
    problems.watchUnreportedOccurrences(listener);
  }
}
