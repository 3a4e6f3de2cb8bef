package dev.pleach.replica.internal.engine;

import dev.pleach.crdt.DataType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Extension;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.sync.ScopeView;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.WallClock;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.Changes;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.Conviction;
import dev.pleach.replica.Direction;
import dev.pleach.replica.DocumentListener;
import dev.pleach.replica.MemberRule;
import dev.pleach.replica.Position;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ReplicaRoots;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.internal.access.LocalMemberLog;
import dev.pleach.replica.internal.access.MemberLogs;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.archive.ArchiveImporter;
import dev.pleach.replica.internal.archive.ArchiveSnapshot;
import dev.pleach.replica.internal.attachment.AttachmentGc;
import dev.pleach.replica.internal.chunk.ChunkFetcher;
import dev.pleach.replica.internal.chunk.ChunkTable;
import dev.pleach.replica.internal.commit.ChangePublisher;
import dev.pleach.replica.internal.commit.CheckpointBuilder;
import dev.pleach.replica.internal.commit.CommitPipeline;
import dev.pleach.replica.internal.commit.Committer;
import dev.pleach.replica.internal.commit.DataTypeRegistry;
import dev.pleach.replica.internal.commit.DerivedRows;
import dev.pleach.replica.internal.commit.DocumentCache;
import dev.pleach.replica.internal.commit.DocumentListeners;
import dev.pleach.replica.internal.commit.DocumentRemoval;
import dev.pleach.replica.internal.commit.ForkTracker;
import dev.pleach.replica.internal.commit.LocalAuthor;
import dev.pleach.replica.internal.commit.LocalCommitQueue;
import dev.pleach.replica.internal.commit.LocalEdit;
import dev.pleach.replica.internal.commit.PinnedDocuments;
import dev.pleach.replica.internal.commit.Reevaluator;
import dev.pleach.replica.internal.commit.TransactionCutoff;
import dev.pleach.replica.internal.commit.TransactionGate;
import dev.pleach.replica.internal.commit.TransactionReleaser;
import dev.pleach.replica.internal.commit.TransactionWorkspace;
import dev.pleach.replica.internal.erasure.ErasureApplier;
import dev.pleach.replica.internal.erasure.ErasureWriter;
import dev.pleach.replica.internal.erasure.LocalEditRebaser;
import dev.pleach.replica.internal.erasure.ScopeRebase;
import dev.pleach.replica.internal.erasure.UnseenEditFinder;
import dev.pleach.replica.internal.feed.FeedReader;
import dev.pleach.replica.internal.feed.FeedWriter;
import dev.pleach.replica.internal.hosting.AttachmentHost;
import dev.pleach.replica.internal.hosting.HostedChunks;
import dev.pleach.replica.internal.ingest.BlockReceiver;
import dev.pleach.replica.internal.ingest.OrphanBuffer;
import dev.pleach.replica.internal.ingest.QuotaEnforcer;
import dev.pleach.replica.internal.ingest.RejectionCache;
import dev.pleach.replica.internal.ingest.UnsignedBlockBuffer;
import dev.pleach.replica.internal.legacy.GenerationApplier;
import dev.pleach.replica.internal.migration.OldStatesCleanup;
import dev.pleach.replica.internal.pack.HistoryCompactor;
import dev.pleach.replica.internal.partial.DetachedWrites;
import dev.pleach.replica.internal.partial.DocumentDiscarder;
import dev.pleach.replica.internal.partial.PartialSyncService;
import dev.pleach.replica.internal.peers.PeerClocks;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.peers.Replicators;
import dev.pleach.replica.internal.purge.PurgeService;
import dev.pleach.replica.internal.remote.BlockingEngineCalls;
import dev.pleach.replica.internal.remote.StorageWorker;
import dev.pleach.replica.internal.scheduling.EngineExecutor;
import dev.pleach.replica.internal.scheduling.JobRunner;
import dev.pleach.replica.internal.scope.BlockOpener;
import dev.pleach.replica.internal.scope.HistoryReader;
import dev.pleach.replica.internal.scope.PeerCopy;
import dev.pleach.replica.internal.scope.ScopeCompleteness;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.scope.Selection;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.state.SyncStateService;
import dev.pleach.replica.internal.store.ChangeLog;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.PackStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.store.SmallDocumentConverter;
import dev.pleach.replica.internal.view.ViewManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and connects the components of a replica, and implements the operations that involve
 * several components. Must be used only on the engine thread, unless a method states otherwise.
 */
public final class Engine {
  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

  private final ReplicaPorts ports;
  private final EngineExecutor executor;
  private final JobRunner jobs;
  private final ReplicaEvents events = new ReplicaEvents();
  private final LocalStore local;
  private final LocalAuthor author;
  private final PinnedDocuments pins;
  private final ForkTracker forks;
  private final Scopes scopes;
  private final HistoryReader histories;
  private final CommitPipeline pipeline;
  private final TransactionGate gate;
  private final TransactionReleaser releaser;
  private final DocumentListeners documentListeners = new DocumentListeners();
  private final DocumentCache documents;
  private final StoredReplica stored;
  private final Committer committer;
  private final LocalCommitQueue commits;
  private final OrphanBuffer orphans;
  private final Replicators replicators;
  private final PeerLinks links;
  private final UnconfirmedScopes unconfirmed;
  private final BlockReceiver receiver;
  private final QuotaEnforcer quotas;
  private final ChunkTable chunks;
  private final ChunkFetcher fetches;
  private final HostedChunks hostedChunks;
  private final AttachmentHost attachmentHost;
  private final ChangeLogReader changes;
  private final FeedWriter feedWriter;
  private final FeedReader feedReader;
  private final ViewManager views;
  private final HistoryCompactor compactor;
  private final DocumentReader reader;
  private final RootHashCalculator roots;
  private final AuthorizationReevaluator authorization;
  private final MembershipChangeHandler members;
  private final RuleChangeHandler rules;
  private final ErasureApplier erasures;
  private final PurgeService purges;
  private final DeferredLeaves leaves;
  private final SyncStateService syncState;
  private final PartialSyncService partial;
  private Optional<AttachmentGc> attachmentGc = Optional.empty();

  public Engine(ReplicaPorts ports, EngineExecutor executor, ReplicaOptions options) {
    this.ports = ports;
    this.executor = executor;
    jobs = new JobRunner(executor, ports.ticker());
    Store store = ports.store();
    PeerClocks clocks = new PeerClocks(ports.wallClock(), ports.ticker());

    // The stored documents and the read path.
    local = new LocalStore(store, events);
    author = new LocalAuthor(ports.keys(), store);
    pins = new PinnedDocuments(store);
    forks = new ForkTracker(local.rows());
    scopes =
        new Scopes(
            new MemberLogs(ports, author::id, local, BlockOpener.views(local.purges()), events));
    histories = new HistoryReader(local, scopes);
    documents = newDocumentCache(options, clocks);
    gate =
        new TransactionGate(local, scopes, histories, documents, ports.wallClock(), this::maySync);
    compactor = newCompactor();
    reader = new DocumentReader(documents, compactor, gate, local.tombstones());
    views =
        new ViewManager(
            local.store(), executor, jobs, scopes, histories, documents, reader::visible);
    roots = new RootHashCalculator(jobs, local, scopes, documents, compactor);
    changes = new ChangeLogReader(scopes, new ChangeLog(store.indexes()), local.hidden());

    // The commit pipeline.
    pipeline = new CommitPipeline(local.store(), jobs);
    stored = new StoredReplica(local, scopes, events, ports.wallClock(), pipeline::isInDoubt);
    feedWriter = new FeedWriter(local, pipeline, jobs, ports.wallClock());
    feedReader = new FeedReader(local, scopes, feedWriter, pipeline, documents, ports.entropy());
    var derived = newDerivedRows();
    var publisher =
        new ChangePublisher(local, histories, documents, pins, gate, documentListeners, events);
    var reevaluator = new Reevaluator(local, documents, gate, pipeline, derived, publisher);
    releaser = new TransactionReleaser(local, gate, pipeline, derived, publisher, jobs);
    committer = newCommitter(derived, publisher, reevaluator);
    commits = new LocalCommitQueue(executor, options, documents, local, scopes, author, committer);

    // Peers.
    orphans = new OrphanBuffer(options);
    receiver = newBlockReceiver(options);
    quotas = new QuotaEnforcer(local, scopes, gate, events, receiver);
    replicators = new Replicators(ports, options, events, this::isLinked);
    chunks = new ChunkTable(store);
    hostedChunks = new HostedChunks(store, scopes);
    fetches = new ChunkFetcher(executor, chunks, hostedChunks::findFor);
    partial = newPartialSync();
    links = newPeerLinks(clocks);
    unconfirmed = newUnconfirmedScopes();
    syncState = newSyncState();
    attachmentHost = newAttachmentHost();

    // Members, erasure and purging.
    purges = newPurgeService();
    authorization =
        new AuthorizationReevaluator(jobs, local, scopes, events, reevaluator, purges::reauthorize);
    members = newMembershipChangeHandler();
    rules = new RuleChangeHandler(jobs, local, scopes, events, reevaluator::reevaluate);
    erasures = newErasureApplier();
    leaves = newDeferredLeaves();

    addListeners(publisher);
  }

  private DerivedRows newDerivedRows() {
    return new DerivedRows(
        documents,
        histories,
        gate,
        views,
        compactor::snapshotCacheDeletes,
        feedWriter::recordRemovals);
  }

  public FeedReader feedReader() {
    return feedReader;
  }

  public FeedWriter feedWriter() {
    return feedWriter;
  }

  private UnconfirmedScopes newUnconfirmedScopes() {
    return new UnconfirmedScopes(
        ports.ticker(), jobs, stored.completeness(), gate, releaser, links);
  }

  private AttachmentHost newAttachmentHost() {
    return new AttachmentHost(
        executor,
        jobs,
        local,
        scopes,
        stored,
        links,
        hostedChunks,
        quotas::attachmentQuota,
        bytes -> attachmentGc.map(gc -> gc.hasCapacityFor(bytes)).orElse(true));
  }

  /** Listeners are notified in this order. */
  private void addListeners(ChangePublisher publisher) {
    List.of(roots, publisher, releaser, links, partial, quotas, changes, views, feedReader)
        .forEach(events::addListener);
    List.of(new ResyncTrigger(executor, links), compactor, members, erasures)
        .forEach(events::addListener);
    purges.listeners().forEach(events::addListener);
    events.addListener(attachmentHost);
    events.addListener(leaves);
    events.addListener(unconfirmed);
    events.addListener(new AccountTasks(jobs, scopes, commits, revocations()));
    events.addListener(rules);
    events.addListener(new AdminTasks(ports, jobs, scopes, links, commits, revocations()));
    events.addListener(
        new TransactionPeerCheck(ports.ticker(), jobs, local, histories, gate, releaser, links));
    events.addListener(
        new OutsideParts(
            executor, ports.ticker(), jobs, local, histories, gate, releaser, links, partial));
  }

  private MembershipChangeHandler newMembershipChangeHandler() {
    return new MembershipChangeHandler(
        executor,
        ports.entropy(),
        scopes,
        authorization,
        commits,
        author,
        this::joinForMemberLog,
        links::readvertise);
  }

  private SyncStateService newSyncState() {
    return new SyncStateService(
        ports,
        executor,
        jobs,
        local,
        scopes,
        stored,
        author,
        links,
        replicators,
        partial,
        quotas,
        () -> attachmentGc,
        gate::scopes);
  }

  /** Returns the sync state. May be called from any thread. */
  public SyncStateService syncState() {
    return syncState;
  }

  private DeferredLeaves newDeferredLeaves() {
    return new DeferredLeaves(
        executor,
        jobs,
        local,
        scopes,
        stored,
        syncState,
        this::leave,
        this::discard,
        scope ->
            attachmentGc.ifPresent(gc -> gc.retainLocalOnlySets(() -> local.documentsOf(scope))));
  }

  private PartialSyncService newPartialSync() {
    var discarder =
        new DocumentDiscarder(
            local, scopes, stored, committer, releaser, author, new EvictionHost());
    // Subscriptions are matched during commits, when the cache must not be trimmed.
    JobRunner.Handle trim =
        jobs.register(
            JobRunner.Policy.CONTINUOUS,
            () -> {
              documents.trim();
              return false;
            });
    return new PartialSyncService(
        executor,
        ports.ticker(),
        jobs,
        local,
        scopes,
        stored,
        gate,
        document -> {
          trim.start();
          documents.trimBytes();
          return local.hidden().contains(document)
              ? reader.latest(document)
              : reader.visible(document);
        },
        discarder,
        new DetachedWrites(jobs, local, stored, author, gate, commits),
        author,
        scope -> syncState.policy().recordHandOver(scope));
  }

  private final class EvictionHost implements DocumentDiscarder.Host {
    @Override
    public PeerCopy.Inquirer inquirer() {
      return syncState.documents();
    }

    @Override
    public boolean isInUse(DocumentId document) {
      return pins.ids().contains(document) || gate.contains(document);
    }

    @Override
    public boolean isAwaited(DocumentId document) {
      return links.acks().isAwaited(document);
    }

    @Override
    public boolean exists(DocumentId document) {
      return readLatest(document).filter(DocumentSnapshot::exists).isPresent();
    }

    @Override
    public void retainAttachments(List<DocumentId> evicted) {
      attachmentGc.ifPresent(gc -> gc.retainLocalOnlySets(() -> evicted));
    }
  }

  /** Returns the service for partial sync. May be called from any thread. */
  public PartialSyncService partial() {
    return partial;
  }

  private PurgeService newPurgeService() {
    return new PurgeService(
        ports, executor, jobs, local, scopes, documents, gate, compactor, author, committer,
        commits, links);
  }

  private HistoryCompactor newCompactor() {
    return new HistoryCompactor(
        executor,
        jobs,
        ports.ticker(),
        local,
        scopes,
        documents,
        new CheckpointBuilder(histories, documents, gate));
  }

  private DocumentCache newDocumentCache(ReplicaOptions options, WallClock clocks) {
    return new DocumentCache(
        author::id, ports.entropy(), ports.ticker(), options, histories, clocks, pins.ids());
  }

  private Committer newCommitter(
      DerivedRows derived, ChangePublisher publisher, Reevaluator reevaluator) {
    return new Committer(
        local,
        scopes,
        stored,
        documents,
        author,
        forks,
        gate,
        pipeline,
        derived,
        publisher,
        releaser,
        reevaluator);
  }

  private ErasureApplier newErasureApplier() {
    var finder = new UnseenEditFinder(local, histories, author);
    var rebaser = new LocalEditRebaser(local, scopes, finder, commits);
    var generations = new GenerationApplier(executor, local, scopes, rebaser);
    return new ErasureApplier(
        jobs,
        local,
        scopes,
        committer,
        finder,
        rebaser,
        ports.wallClock(),
        generations,
        this::leaveAndDrop);
  }

  private PeerLinks newPeerLinks(PeerClocks clocks) {
    return new PeerLinks(
        ports,
        executor,
        jobs,
        stored,
        quotas,
        replicators,
        receiver::removePeer,
        fetches,
        clocks,
        partial,
        gate::scopes,
        local.thresholds());
  }

  private BlockReceiver newBlockReceiver(ReplicaOptions options) {
    return new BlockReceiver(
        local,
        scopes,
        events,
        committer,
        orphans,
        new UnsignedBlockBuffer(options, local.blocks()::contains),
        new RejectionCache(options.rejectedMax()));
  }

  /**
   * Sets the write rule of a scope. Clears the document cache, whose states were merged without the
   * rule.
   */
  public void setWriteRule(ScopeId scope, MemberRule rule) {
    scopes.require(scope);
    scopes.access(scope).setWriteRule(rule);
    documents.evictAll();
  }

  public RuleChangeHandler rules() {
    return rules;
  }

  public MembershipChangeHandler members() {
    return members;
  }

  /**
   * Accepts an invite to a private database. If no other member has received an earlier join of
   * this device, the earlier join is discarded, because no other entry depends on it.
   */
  public void acceptInvite(DatabaseId database, byte[] invite, String name) {
    LocalMemberLog log = memberLog(database);
    if (log.role().isPresent() && !log.isJoined()) {
      DocumentRemoval removal = committer.newRemoval(ChangeCause.DISCARDED);
      removal.remove(log.name());
      removal.commit(true);
      log.resetJoin();
    }
    log.acceptInvite(invite, name);
    members.onLogChanged(database);
  }

  /** Returns the member log of a private database. */
  public LocalMemberLog memberLog(DatabaseId database) {
    return scopes.logs().log(database);
  }

  /** Appends entries to a member log. May be called from any thread. */
  public CompletionStage<List<Boolean>> writeMembers(
      DatabaseId database, Function<LocalMemberLog, List<byte[]>> entries) {
    return executor
        .call(() -> MemberLogEdits.appendEntries(memberLog(database), entries))
        .thenCompose(this::commitMemberEntries);
  }

  /** Appends extensions to a member log. May be called from any thread. */
  public CompletionStage<List<Boolean>> writeExtensions(
      DatabaseId database, Extension.Type type, Function<LocalMemberLog, List<byte[]>> payloads) {
    return executor
        .call(() -> MemberLogEdits.appendExtensions(memberLog(database), type, payloads))
        .thenCompose(this::commitMemberEntries);
  }

  /**
   * The log is read from the store after a failure, so the documents must follow an in-doubt entry
   * at once.
   */
  private CompletionStage<List<Boolean>> commitMemberEntries(LocalEdit<Boolean> edit) {
    return commits
        .submit(List.of(edit))
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                executor.run(commits::tryRecoverInDoubtCommits);
              }
            });
  }

  public RevocationWriter revocations() {
    return new RevocationWriter(
        local, scopes, stored, links, () -> new TransactionCutoff(local, histories, gate));
  }

  private boolean isLinked(PeerId peer) {
    return links.isLinked(peer);
  }

  private boolean maySync(PeerId peer, ScopeId scope) {
    return links.mayReceiveFrom(peer, scope) || unconfirmed.awaitConfirmation(peer, scope);
  }

  public ReplicaEvents events() {
    return events;
  }

  public LocalStore localStore() {
    return local;
  }

  public Scopes scopes() {
    return scopes;
  }

  public LocalAuthor author() {
    return author;
  }

  public TransactionGate transactionGate() {
    return gate;
  }

  public ErasureWriter newEraser(ScopeId list, ScopeMembership scope) {
    return new ErasureWriter(local, scopes, commits, list, scope);
  }

  public StorageWorker newStorageWorker(RemoteStorage storage, boolean isPublic) {
    return new StorageWorker(
        storage,
        isPublic,
        ports,
        executor,
        local,
        scopes,
        author,
        events,
        erasures,
        purges.applier(),
        receiver,
        stored,
        syncState.attachments()::prepareUpload,
        members::scopeInSync);
  }

  public ArchiveSnapshot newSnapshot(BlockingEngineCalls calls) {
    return new ArchiveSnapshot(calls, local, scopes, events, ports.entropy());
  }

  public ArchiveImporter newArchiveImporter(BlockingEngineCalls calls, List<DatabaseId> databases) {
    PeerId self = new PeerId(ports.keys().peerKey().publicKey());
    return new ArchiveImporter(
        calls, local, scopes, events, committer, self, ports.entropy(), databases);
  }

  public LocalCommitQueue commits() {
    return commits;
  }

  public TransactionWorkspace newTransactionWorkspace() {
    return new TransactionWorkspace(
        documents, local, scopes, author, gate.sequenceLock(), committer, commits, ports.entropy());
  }

  public BlockReceiver blockReceiver() {
    return receiver;
  }

  public QuotaEnforcer quotas() {
    return quotas;
  }

  public MissingDataFinder missingData() {
    return new MissingDataFinder(orphans, gate);
  }

  public Replicators replicators() {
    return replicators;
  }

  public PeerLinks links() {
    return links;
  }

  /** Restores the persisted state of all components. Must be called before any other task runs. */
  public void resume() {
    PackStore packs = local.rows().packs();
    packs.setRebuildListener(
        jobs.register(JobRunner.Policy.THROTTLED, packs::storeRebuiltSummary)::start);
    scopes.resume(ports.store());
    leaves.resume();
    stored.resume();
    scopes.all().forEach(stored::join);
    partial.resume();
    receiver.resume(new PeerId(ports.keys().peerKey().publicKey()));
    replicators.resume();
    local.corruption().start(ports.scheduler()::run);
    pins.resume();
    pins.all().forEach(this::load);
    views.resume();
    feedWriter.resume();
    compactor.resume();
    releaser.releaseExpired();
    erasures.resume();
    purges.resume();
    members.resume();
    attachmentHost.resume();
    OldStatesCleanup.delete(ports.store(), jobs);
    var converter = new SmallDocumentConverter(local.store(), views::keyPrefixes);
    if (!converter.isDone()) {
      jobs.register(JobRunner.Policy.THROTTLED, converter::step)
          .startAfter(SmallDocumentConverter.START_DELAY);
    }
  }

  public Changes changes(ScopeId scope, Position after, int max) {
    return changes.read(scope, after, max);
  }

  public void awaitChanges(
      ScopeId scope, Position after, int max, CompletableFuture<Changes> result) {
    changes.await(scope, after, max, result);
  }

  public ViewManager views() {
    return views;
  }

  public ChunkTable chunks() {
    return chunks;
  }

  /** Starts the garbage collection of the chunks that documents refer to. */
  public AttachmentGc startAttachmentGc(ChunkSet.Finder finder, OptionalLong limit) {
    if (attachmentGc.isPresent()) {
      throw new IllegalStateException("the chunk sets are already open");
    }
    AttachmentGc created =
        new AttachmentGc(ports, jobs, local, scopes, histories, this::readLatest, finder, limit);
    attachmentGc = Optional.of(created);
    events.addListener(created);
    return created;
  }

  public HostedChunks hostedChunks() {
    return hostedChunks;
  }

  public ChunkFetcher fetches() {
    return fetches;
  }

  public void pin(DocumentName name) {
    scopes.require(name.scope());
    pins.add(name);
    load(name);
  }

  public boolean unpin(DocumentId document) {
    boolean wasPinned = pins.remove(document);
    documents.trim();
    return wasPinned;
  }

  /** Joins a scope that a member log lists, unless this device is leaving the scope or the log. */
  private void joinForMemberLog(ScopeMembership membership) {
    ScopeId log = ScopeMembership.memberLog(membership.closedDatabase().orElseThrow()).scopeId();
    if (!leaves.isLeaving(membership.scopeId())
        && !leaves.isLeaving(log)
        && scopes.find(log).isPresent()) {
      if (scopes.find(membership.scopeId()).isEmpty()) {
        StateRecord unused =
            stored
                .completeness()
                .initialize(membership.scopeId(), ScopeCompleteness.State.INCOMPLETE);
      }
      join(membership);
    }
  }

  public DeferredLeaves leaves() {
    return leaves;
  }

  public ScopeId join(ScopeMembership membership) {
    ScopeId id = membership.scopeId();
    leaves.cancel(id);
    if (scopes.find(id).isEmpty() && !local.tombstones().isScopeErased(id)) {
      List<StateRecord> records = new ArrayList<>(List.of(Scopes.record(membership)));
      if (!stored.completeness().isComplete(id)) {
        records.add(stored.completeness().initialize(id, ScopeCompleteness.State.INCOMPLETE));
      }
      ports.store().commit(Batch.ofStates(records));
      scopes.add(membership);
      if (membership.closedDatabase().isPresent()
          && !local.rows().pageOfScope(id, new byte[0], 1).isEmpty()) {
        documents.evictAll(); // A document that was read while its scope was left could not be
        // decrypted.
      }
      stored.join(membership);
      partial.update(id);
      membership.closedDatabase().ifPresent(members::onLogChanged);
      authorization.catchUp(id);
      links.scopeChanged(id);
      events.notifyListeners(listener -> listener.scopeJoined(id));
    }
    return id;
  }

  public void leave(ScopeId scope) {
    if (scopes.find(scope).isPresent()) {
      List<StateRecord> records = new ArrayList<>(DeferredLeaves.deletions(scope));
      records.add(Scopes.removal(scope));
      records.add(stored.completeness().initialize(scope, ScopeCompleteness.State.COMPLETE));
      records.addAll(partial.deletions(scope));
      authorization.recordAtLeave(scope).ifPresent(records::add);
      ports.store().commit(Batch.ofStates(records));
      scopes.remove(scope);
      stored.leave(scope);
      partial.onLeft(scope);
      releaser.releaseExpired();
      events.notifyListeners(listener -> listener.scopeLeft(scope));
      links.scopeChanged(scope);
      leaves.onLeft(scope);
    }
  }

  private void leaveAndDrop(ScopeId scope) {
    members.onScopeErased();
    if (!stored.isMemberLog(scope)) {
      stored.completeness().set(scope, ScopeCompleteness.State.INCOMPLETE);
    }
    leave(scope);
    var unused = views.dropAll(scope); // If interrupted, resumes at the next start.
  }

  /** Leaves a scope, and completes when its documents and views are deleted from the store. */
  public CompletionStage<Void> discard(ScopeId scope) {
    erasures.discard(scope);
    return views.dropAll(scope).thenCompose(dropped -> erasures.whenIdle());
  }

  /** Returns the purge service. May be called from any thread. */
  public PurgeService purges() {
    return purges;
  }

  /** Joins a hidden scope for the time that the rebase of its local edits takes. */
  public CompletionStage<Void> rebaseScope(ScopeMembership hidden, ScopeRebase rebase) {
    if (!rebase.isDue() || local.tombstones().isScopeErased(hidden.scopeId())) {
      return CompletableFuture.completedFuture(null);
    }
    if (hidden
        .closedDatabase()
        .filter(database -> memberLog(database).role().filter(Role::mayWrite).isEmpty())
        .isPresent()) {
      erasures.postponeRebase(
          hidden.scopeId(),
          () -> {
            var unused = rebaseScope(hidden, rebase);
          });
      return CompletableFuture.completedFuture(null);
    }
    join(hidden);
    return jobs.run(JobRunner.Policy.CONTINUOUS, rebase)
        .whenComplete((done, failure) -> leave(hidden.scopeId()));
  }

  public ErasureApplier erasures() {
    return erasures;
  }

  public void addReplicator(
      PeerAddress address, Selection selection, Optional<Direction> direction) {
    replicators.addPersistent(address, selection, direction);
    links.reconnectIfSelectionChanged();
  }

  public boolean removeReplicator(PeerAddress address) {
    Optional<Optional<PeerId>> removed = replicators.remove(address);
    removed.flatMap(peer -> peer).ifPresent(links::disconnect);
    return removed.isPresent();
  }

  public boolean pauseReplicator(PeerAddress address, boolean isPaused) {
    boolean exists = replicators.pause(address, isPaused);
    links.reconnectIfSelectionChanged();
    return exists;
  }

  /** Returns the visible state of a document. Must not be called during a commit. */
  public Optional<DocumentSnapshot> read(DocumentId document) {
    documents.trim();
    return reader.visible(document);
  }

  /** Returns the visible state of a typed document. Must not be called during a commit. */
  public <V> V read(DocumentName name, DataType<?, V, ?> type) {
    documents.trim();
    return reader.visible(name, type);
  }

  /** Returns the canonical bytes of the state that all stored blocks of a document give. */
  public byte[] canonicalState(DocumentName name) {
    documents.trim();
    return documents.open(name).canonicalState();
  }

  /** Returns the visible state of a document without evicting any document from the cache. */
  public Optional<DocumentSnapshot> readDuringCommit(DocumentId document) {
    return reader.visible(document);
  }

  private Optional<DocumentSnapshot> readLatest(DocumentId document) {
    documents.trim();
    return reader.latest(document);
  }

  /** Returns the registry of data types. */
  public DataTypeRegistry types() {
    return documents.types();
  }

  public Subscription subscribe(
      ScopeId scope, BiConsumer<DocumentId, DocumentSnapshot> visitor, DocumentListener listener) {
    scopes.require(scope);
    for (DocumentId document : local.documentsOf(scope)) {
      readIfIntact(document).ifPresent(state -> visitor.accept(document, state));
    }
    return subscribe(scope, listener);
  }

  public Subscription subscribe(ScopeId scope, DocumentListener listener) {
    scopes.require(scope);
    documentListeners.scopeListeners().add(scope, listener);
    return () -> executor.call(() -> unsubscribe(scope, listener));
  }

  /** Calls a watcher with a document's current value, and again after each change. */
  public <V> Subscription watch(DocumentName name, DataType<?, V, ?> type, Consumer<V> watcher) {
    scopes.require(name.scope());
    watcher.accept(read(name, type));
    DocumentWatcher watch =
        new DocumentWatcher(
            documentListeners,
            local.tombstones(),
            name,
            () -> watcher.accept(reader.visible(name, type)));
    return () -> executor.call(watch::stop);
  }

  /**
   * Loads a merged document into the cache. A read is not sufficient, because a read may use a
   * stored snapshot.
   */
  private void load(DocumentName name) {
    try {
      local.name(name.documentId()).ifPresent(documents::open);
    } catch (CorruptDataException e) {
      LOG.error("document {} is corrupt and is skipped: {}", name.documentId(), e.getMessage());
    }
  }

  /**
   * Returns the visible state, or empty for a corrupt document, so that the other documents can
   * still be read.
   */
  private Optional<DocumentSnapshot> readIfIntact(DocumentId document) {
    try {
      return read(document);
    } catch (CorruptDataException e) {
      LOG.error("document {} is corrupt and is skipped: {}", document, e.getMessage());
      return Optional.empty();
    }
  }

  private boolean unsubscribe(ScopeId scope, DocumentListener listener) {
    documentListeners.scopeListeners().remove(scope, listener);
    return true;
  }

  /** Returns all blocks of a document, decrypted where this device has the key. */
  public List<Block> history(DocumentId document) {
    return histories.read(document);
  }

  public Set<Cid> revokedBlocks(DocumentId document) {
    return histories.withRevokedStubs(document, ScopeAccess::revokedBlocks);
  }

  public RevokedWriteScan newRevokedWriteScan(DatabaseId database) {
    return new RevokedWriteScan(jobs, local, scopes, memberLog(database));
  }

  public HistoryReader histories() {
    return histories;
  }

  /** Returns the blocks that are excluded from a document on this device. */
  public Set<Cid> hiddenBlocks(DocumentId document) {
    return histories.withRevokedStubs(document, ScopeAccess::excludedBlocks);
  }

  public CompletionStage<ReplicaRoots> roots() {
    return roots.compute();
  }

  public List<Conviction> equivocations() {
    return forks.all();
  }

  public long documentCount(ScopeId scope) {
    return stored.scope(scope).map(this::documentCount).orElse(0L);
  }

  private long documentCount(ScopeView scope) {
    return Math.max(
        0,
        scope.documentCount()
            - purges.recordCount(scope.id())
            - local.hidden().in(scope.id()).size());
  }

  public Sum128 digest(ScopeId scope) {
    return stored.scope(scope).map(ScopeView::digest).orElse(Sum128.ZERO);
  }

  public ReplicaStatus status() {
    long count = stored.scopes().stream().mapToLong(this::documentCount).sum();
    return new ReplicaStatus(
        new PeerId(ports.keys().peerKey().publicKey()),
        author.id(),
        scopes.all().size(),
        count,
        orphans.blocks(),
        orphans.bytes(),
        commits.queued(),
        documents.size(),
        forks.count(),
        links.status(),
        replicators.list(links::unsyncedDocuments),
        links.offenders(),
        local.corruption().list(),
        List.copyOf(pins.ids()),
        author.copiedAuthors());
  }

  /** Stores the sync states, if possible, so that the next sync with each peer is cheaper. */
  private void storeSyncStates() {
    write(stored::drainUnwritten);
  }

  /**
   * Stores the scope summaries after a clean shutdown, so that the next start need not read every
   * document.
   */
  public void storeScopeSummaries() {
    if (!pipeline.isInDoubt()) {
      write(
          () ->
              Stream.concat(stored.summaryRecords().stream(), purges.shutdownRecords().stream())
                  .toList());
    }
  }

  private void write(Supplier<List<StateRecord>> all) {
    try {
      List<StateRecord> records = all.get();
      if (!records.isEmpty()) {
        ports.store().commit(Batch.ofStates(records));
      }
    } catch (StoreException e) {
      LOG.debug("cannot store the cached data that speeds up the next start", e);
    }
  }

  public void close() {
    jobs.close();

    replicators.close();
    links.close();
    syncState.close();
    partial.close();
    fetches.close();
    attachmentGc.ifPresent(AttachmentGc::close);
    changes.close();

    members.close();
    purges.close();

    views.close();
    storeSyncStates();
    compactor.close();
  }
}
