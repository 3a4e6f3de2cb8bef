package dev.pleach.replica.internal.engine;

import dev.pleach.crdt.DataType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.sync.ScopeView;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Changes;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.Conviction;
import dev.pleach.replica.Direction;
import dev.pleach.replica.DocumentListener;
import dev.pleach.replica.MemberRule;
import dev.pleach.replica.Position;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ReplicaRoots;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.internal.access.Access;
import dev.pleach.replica.internal.access.LiveLog;
import dev.pleach.replica.internal.access.MemberLogs;
import dev.pleach.replica.internal.chunk.ChunkFetches;
import dev.pleach.replica.internal.chunk.ChunkTable;
import dev.pleach.replica.internal.commit.Committer;
import dev.pleach.replica.internal.commit.DataTypes;
import dev.pleach.replica.internal.commit.HotDocuments;
import dev.pleach.replica.internal.commit.LocalCommits;
import dev.pleach.replica.internal.commit.LocalEdit;
import dev.pleach.replica.internal.commit.OwnAuthor;
import dev.pleach.replica.internal.commit.Rehearsal;
import dev.pleach.replica.internal.commit.Subscriptions;
import dev.pleach.replica.internal.erasure.ErasureLists;
import dev.pleach.replica.internal.intake.AwaitingParents;
import dev.pleach.replica.internal.intake.AwaitingSignature;
import dev.pleach.replica.internal.intake.DeliveryIntake;
import dev.pleach.replica.internal.intake.KnownInvalid;
import dev.pleach.replica.internal.intake.Quotas;
import dev.pleach.replica.internal.ledger.Collector;
import dev.pleach.replica.internal.migration.FormerStates;
import dev.pleach.replica.internal.pack.RestingDocuments;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.peers.Replicators;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.scope.Selection;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.MovedDocuments;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.turns.EngineExecutor;
import dev.pleach.replica.internal.turns.JobRunner;
import dev.pleach.replica.internal.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the rooms of the replica together. For the engine's lane alone. */
public final class Engine {
  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

  private final ReplicaPorts ports;
  private final EngineExecutor lane;
  private final JobRunner jobs;
  private final Scopes scopes;
  private final Subscriptions subscriptions = new Subscriptions();
  private final HotDocuments documents;
  private final StoredReplica stored;
  private final Committer committer;
  private final LocalCommits commits;
  private final AwaitingParents awaitingParents;
  private final Replicators replicators;
  private final PeerLinks links;
  private final DeliveryIntake intake;
  private final Quotas quotas;
  private final ChunkTable chunks;
  private final ChunkFetches fetches;
  private final ChangeReaders changes;
  private final Views views;
  private final RestingDocuments resting;
  private final DocumentReader reader;
  private final Roots roots;
  private final Recount recount;
  private final MemberChanges members;
  private final ErasureLists erasures;
  private Optional<Collector> collector = Optional.empty();

  public Engine(ReplicaPorts ports, EngineExecutor lane, ReplicaOptions options) {
    this.ports = ports;
    this.lane = lane;
    jobs = new JobRunner(lane, ports.ticker());
    OwnAuthor author = new OwnAuthor(ports.keys(), ports.store());
    stored = new StoredReplica(ports.store());
    scopes = new Scopes(new MemberLogs(ports, author::id, stored.blocks()));
    documents =
        new HotDocuments(author::id, ports.entropy(), ports.ticker(), options, stored.blocks());
    committer = new Committer(ports.store(), scopes, documents, subscriptions, stored, author);
    commits = new LocalCommits(lane, options, documents, committer);
    awaitingParents = new AwaitingParents(options);
    AwaitingSignature awaitingSignature = new AwaitingSignature(options, stored.blocks()::contains);
    KnownInvalid knownInvalid = new KnownInvalid(options.rejectedMax());
    intake = new DeliveryIntake(committer, awaitingParents, awaitingSignature, knownInvalid);
    replicators = new Replicators(ports, options, this::isLinked);
    chunks = new ChunkTable(ports.store());
    fetches = new ChunkFetches(ports.scheduler(), chunks);
    quotas = new Quotas(committer, intake);
    links = new PeerLinks(ports, lane, jobs, stored, quotas, replicators, intake::forget, fetches);
    ReplicaEvents events = stored.events();
    events.listen(links);
    events.listen(quotas);
    documents.timeBy(links.clock());
    changes = new ChangeReaders(scopes, new MovedDocuments(ports.store().indexes()));
    events.listen(changes);
    resting = new RestingDocuments(lane, jobs, ports.ticker(), committer);
    reader = new DocumentReader(documents, resting, committer.holds(), stored.erased());
    views = new Views(ports.store(), ports.scheduler(), jobs, committer, reader::visible);
    committer.follow(views);
    events.listen(views);
    events.listen(new Comparisons(ports.scheduler(), links));
    events.listen(resting);
    roots = new Roots(jobs, committer, documents, resting);
    stored.offerBy((scope, peer) -> scopes.access(scope).isOffered(peer));
    recount = new Recount(jobs, committer, this::mergeAgain);
    committer.whenOthersCount(document -> mergeAgain(List.of(document)));
    members =
        new MemberChanges(
            ports.scheduler(),
            ports.entropy(),
            scopes,
            recount,
            commits,
            this::join,
            links::offerAgain);
    events.listen(members);
    erasures =
        new ErasureLists(lane, jobs, committer, commits, ports.wallClock(), this::leaveAndDrop);
    committer.forgetShownBy(resting::forget);
    events.listen(erasures);
  }

  /** Other blocks of these documents count now: they have moved, for whoever shows them. */
  private void mergeAgain(List<DocumentId> again) {
    List<IndexRow> rows = new ArrayList<>();
    rows.addAll(new MovedDocuments(ports.store().indexes()).again(again));
    again.forEach(document -> rows.addAll(resting.forget(document)));
    ports.store().commit(new Batch(List.of(), List.of(), rows, List.of()));
    roots.forget();
    for (DocumentId document : again) {
      committer.again(document);
    }
    // Whoever follows takes in all that has moved, so all of it has to be merged anew before.
    for (DocumentId document : again) {
      committer
          .rows()
          .entry(document)
          .ifPresent(
              entry -> {
                changes.mended(entry.name().scope(), document);
                views.mended(entry.name().scope(), document);
                erasures.recount(entry.name().scope(), document);
                collector.ifPresent(one -> one.mended(entry.name().scope(), document));
              });
    }
    documents.trim();
  }

  /** What is in memory was merged without the rule. */
  public void rule(ScopeId scope, MemberRule rule) {
    scopes.require(scope);
    scopes.access(scope).rule(rule);
    documents.evictAll();
  }

  public MemberChanges members() {
    return members;
  }

  /**
   * Accepts an invite to a closed database. If nobody has taken an earlier join of this device,
   * that is forgotten: nothing of anybody's stands on it.
   */
  public void accept(DatabaseId database, byte[] invite, String name) {
    LiveLog log = memberLog(database);
    if (log.role().isPresent() && !log.isJoined()) {
      committer.forget(log.name());
      roots.forget();
      log.beginAnew();
    }
    log.accept(invite, name);
    members.moved(database);
  }

  /** Returns the member log of a closed database. */
  public LiveLog memberLog(DatabaseId database) {
    return scopes.logs().log(database);
  }

  /** Writes entries into a member log, from any thread. */
  public CompletionStage<List<Boolean>> writeMembers(
      DatabaseId database, Function<LiveLog, List<byte[]>> entries) {
    return lane.call(() -> MemberEntry.of(memberLog(database), entries))
        .thenCompose(edit -> submit(List.of(edit)));
  }

  /** Returns the newest blocks that are here of a member, by scope. */
  public Map<ScopeId, List<Cid>> seenOfMember(LiveLog log, Cid member) {
    return recount.seen(log, one -> one.id().equals(member), device -> true);
  }

  /** As above, of a device. */
  public Map<ScopeId, List<Cid>> seenOfDevice(LiveLog log, PublicKey key) {
    return recount.seen(log, member -> true, device -> device.key().equals(key));
  }

  private boolean isLinked(PeerId peer) {
    return links.isLinked(peer);
  }

  public Committer committer() {
    return committer;
  }

  public LocalCommits commits() {
    return commits;
  }

  public Rehearsal rehearsal() {
    return new Rehearsal(documents, committer, commits, ports.entropy());
  }

  /** Takes edits from any thread. */
  public <R> CompletionStage<List<R>> submit(List<LocalEdit<R>> edits) {
    return lane.isOpen()
        ? commits.submit(edits)
        : CompletableFuture.failedFuture(new ReplicaClosedException());
  }

  public DeliveryIntake intake() {
    return intake;
  }

  public Quotas quotas() {
    return quotas;
  }

  public Replicators replicators() {
    return replicators;
  }

  public PeerLinks links() {
    return links;
  }

  /** Takes up what the store remembers, before anything else runs. */
  public void resume() {
    scopes.resume(ports.store());
    stored.resume();
    scopes.all().forEach(stored::join);
    intake.resume(new PeerId(ports.keys().peerKey().publicKey()));
    replicators.resume();
    stored.damage().start(ports.scheduler()::run);
    committer.pins().resume();
    committer.pins().all().forEach(this::load);
    views.resume();
    resting.resume();
    committer.holds().resume(ports.scheduler(), ports.wallClock(), links::mayBring);
    erasures.resume();
    members.resume();
    FormerStates.delete(ports.store(), jobs);
  }

  public Changes changes(ScopeId scope, Position after, int max) {
    return changes.read(scope, after, max);
  }

  public void awaitChanges(
      ScopeId scope, Position after, int max, CompletableFuture<Changes> result) {
    changes.await(scope, after, max, result);
  }

  public Views views() {
    return views;
  }

  public ChunkTable chunks() {
    return chunks;
  }

  /** Begins to look after the chunks that documents name. */
  public Collector collect(ChunkSet.Finder finder, OptionalLong limit) {
    if (collector.isPresent()) {
      throw new IllegalStateException("the sets of chunks are open already");
    }
    Collector made = new Collector(ports, jobs, committer, this::readLatest, finder, limit);
    collector = Optional.of(made);
    stored.events().listen(made);
    return made;
  }

  public ChunkFetches fetches() {
    return fetches;
  }

  public void pin(DocumentName name) {
    scopes.require(name.scope());
    committer.pins().add(name);
    load(name);
  }

  public boolean unpin(DocumentId document) {
    boolean was = committer.pins().remove(document);
    documents.trim();
    return was;
  }

  public ScopeId join(ScopeMembership membership) {
    ScopeId id = membership.scopeId();
    if (scopes.find(id).isEmpty() && !stored.erased().isWhole(id)) {
      write(Scopes.record(membership));
      scopes.add(membership);
      stored.join(membership);
      membership.closedDatabase().ifPresent(members::moved);
      links.scopeChanged(id);
      stored.events().tell(any -> any.joined(id));
    }
    return id;
  }

  public void leave(ScopeId scope) {
    if (scopes.find(scope).isPresent()) {
      write(Scopes.removal(scope));
      scopes.remove(scope);
      stored.leave(scope);
      committer.holds().lookAgain();
      links.scopeChanged(scope);
    }
  }

  private void leaveAndDrop(ScopeId scope) {
    members.scopeErased();
    leave(scope);
    var unused = views.dropAll(scope); // it goes on after the next start, whatever happens
  }

  /** Completes once a scope is left, and its documents and views are out of the store. */
  public CompletionStage<Void> discard(ScopeId scope) {
    erasures.discard(scope);
    return views.dropAll(scope).thenCompose(dropped -> erasures.done());
  }

  public ErasureLists erasures() {
    return erasures;
  }

  public void addReplicator(
      PeerAddress address, Selection selection, Optional<Direction> direction) {
    replicators.keep(address, selection, direction);
    links.reselect();
  }

  public boolean removeReplicator(PeerAddress address) {
    Optional<Optional<PeerId>> removed = replicators.remove(address);
    removed.flatMap(peer -> peer).ifPresent(links::disconnect);
    return removed.isPresent();
  }

  public boolean pauseReplicator(PeerAddress address, boolean isPaused) {
    boolean isThere = replicators.pause(address, isPaused);
    links.reselect();
    return isThere;
  }

  private void write(StateRecord record) {
    ports.store().commit(Batch.ofStates(List.of(record)));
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

  /** Returns the visible state of a document without evicting any document from the cache. */
  public Optional<DocumentSnapshot> readDuringCommit(DocumentId document) {
    return reader.visible(document);
  }

  private Optional<DocumentSnapshot> readLatest(DocumentId document) {
    documents.trim();
    return reader.latest(document);
  }

  /** Returns the types that documents can be made of. */
  public DataTypes types() {
    return documents.types();
  }

  public Subscription subscribe(
      ScopeId scope, BiConsumer<DocumentId, DocumentSnapshot> visit, DocumentListener listener) {
    scopes.require(scope);
    for (DocumentId document : committer.documentsOf(scope)) {
      readSound(document).ifPresent(state -> visit.accept(document, state));
    }
    return subscribe(scope, listener);
  }

  public Subscription subscribe(ScopeId scope, DocumentListener listener) {
    scopes.require(scope);
    subscriptions.ofScopes().add(scope, listener);
    return () -> lane.call(() -> unsubscribe(scope, listener));
  }

  /** Shows one document now and after each change. */
  public <V> Subscription watch(DocumentName name, DataType<?, V, ?> type, Consumer<V> watcher) {
    scopes.require(name.scope());
    watcher.accept(read(name, type));
    DocumentWatch watch =
        new DocumentWatch(
            subscriptions, stored.erased(), name, () -> watcher.accept(reader.visible(name, type)));
    return () -> lane.call(watch::end);
  }

  /** Brings a document into memory, merged: what it shows may be known without that. */
  private void load(DocumentName name) {
    try {
      committer.read(name.documentId());
    } catch (CorruptDataException e) {
      LOG.error("document {} is left out: {}", name.documentId(), e.getMessage());
    }
  }

  /** One document that cannot be read must not hide the others. */
  private Optional<DocumentSnapshot> readSound(DocumentId document) {
    try {
      return read(document);
    } catch (CorruptDataException e) {
      LOG.error("document {} is left out: {}", document, e.getMessage());
      return Optional.empty();
    }
  }

  private boolean unsubscribe(ScopeId scope, DocumentListener listener) {
    subscriptions.ofScopes().remove(scope, listener);
    return true;
  }

  /** Returns all blocks of a document, as far as this device can read them in clear. */
  public List<Block> history(DocumentId document) {
    return committer.history(document, List.of());
  }

  public Set<Cid> uncounted(DocumentId document) {
    return access(document).uncounted(stored.blocks().history(document));
  }

  /** Returns those with changes of this device that do not count, by collection. */
  public CompletionStage<Map<ScopeId, List<DocumentId>>> ownUncounted(DatabaseId database) {
    return OwnUncounted.in(jobs, committer, recount.scopes(memberLog(database)));
  }

  /** Returns the blocks of a document that are not shown here. */
  public Set<Cid> hidden(DocumentId document) {
    return access(document).hidden(stored.blocks().history(document));
  }

  private Access access(DocumentId document) {
    return committer
        .rows()
        .entry(document)
        .map(entry -> scopes.access(entry.name().scope()))
        .orElse(Access.OPEN);
  }

  public CompletionStage<ReplicaRoots> roots() {
    return roots.compute();
  }

  public List<Conviction> convictions() {
    return committer.forks().all();
  }

  public long documentCount(ScopeId scope) {
    return stored.scope(scope).map(ScopeView::documentCount).orElse(0L);
  }

  public Sum128 digest(ScopeId scope) {
    return stored.scope(scope).map(ScopeView::digest).orElse(Sum128.ZERO);
  }

  public ReplicaStatus status() {
    long count = stored.scopes().stream().mapToLong(scope -> scope.documentCount()).sum();
    return new ReplicaStatus(
        new PeerId(ports.keys().peerKey().publicKey()),
        committer.author().id(),
        scopes.all().size(),
        count,
        awaitingParents.blocks(),
        awaitingParents.bytes(),
        commits.queued(),
        documents.size(),
        committer.forks().count(),
        links.status(),
        replicators.list(links::behind),
        links.offenders(),
        stored.damage().list(),
        List.copyOf(committer.pins().ids()),
        committer.author().former());
  }

  /** Writes down what would make the next meeting with each peer cheaper, if that can be done. */
  private void remember() {
    write(stored::takeUnwritten);
  }

  /**
   * Writes down, once all is closed in good order, what spares the next start a look at every
   * document.
   */
  public void keepTallies() {
    if (committer.isSure()) {
      write(stored::tallies);
    }
  }

  private void write(Supplier<List<StateRecord>> all) {
    try {
      List<StateRecord> records = all.get();
      if (!records.isEmpty()) {
        ports.store().commit(Batch.ofStates(records));
      }
    } catch (StoreException e) {
      LOG.debug("cannot write down what would make the next start faster", e);
    }
  }

  public void close() {
    jobs.close();
    commits.close();
    committer.holds().close();
    replicators.close();
    links.close();
    fetches.close();
    collector.ifPresent(Collector::close);
    changes.close();

    members.close();

    views.close();
    remember();
    resting.close();
  }
}
