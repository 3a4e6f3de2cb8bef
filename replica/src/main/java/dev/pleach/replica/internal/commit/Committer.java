package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.internal.access.Access;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.BlockReader;
import dev.pleach.replica.internal.store.Damage;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.Erased;
import dev.pleach.replica.internal.store.KeptVouchers;
import dev.pleach.replica.internal.store.MovedDocuments;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.store.StoreTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges a unit, writes it with what follows from it in one durable batch, then tells subscribers
 * and peers; what cannot be written is forgotten again. Local and remote updates meet here. For the
 * engine's lane alone.
 */
public final class Committer {
  private static final Logger LOG = LoggerFactory.getLogger(Committer.class);
  private static final Batch NOTHING = Batch.ofStates(List.of());

  /** Has something to write along with documents that move. */
  public interface Follower {
    boolean follows(ScopeId scope);

    /** Returns what belongs into the batch that brings these documents about. */
    Batch follow(List<Upcoming> documents);

    /** Returns what belongs into the batch by which these documents leave the store. */
    List<IndexRow> forget(Collection<DocumentName> documents);
  }

  /**
   * A document as a batch will leave it.
   *
   * @param isNew whether nothing was stored of it so far
   */
  public record Upcoming(
      ScopeId scope,
      DocumentId document,
      boolean isNew,
      DocumentSnapshot state,
      Supplier<List<Block>> history) {}

  /** Documents whose states are held at a time to find out what follows from them. */
  private static final int FOLLOWED_AT_A_TIME = 256;

  private final Store store;
  private final DocumentRows rows;
  private final Scopes scopes;
  private final HotDocuments documents;
  private final Subscriptions subscriptions;
  private final StoredReplica replica;
  private final OwnAuthor author;
  private final KeptVouchers vouchers;
  private final Forks forks;
  private final Damage damage;
  private final Pins pins;
  private final Holds holds;
  private final ReplicaEvents events;
  private Optional<Follower> follower = Optional.empty();
  private Consumer<DocumentId> whenOthersCount = this::again;
  private Function<DocumentId, List<IndexRow>> writtenDown = document -> List.of();

  /** What may be in the store although it failed: its server had gone before it could answer. */
  private final Deque<WriteUnit.Draft> unsure = new ArrayDeque<>();

  /** The same of removals: each looks whether it is there. */
  private final Deque<Runnable> unsureRemovals = new ArrayDeque<>();

  private Runnable whenUnsure = () -> {};

  public Committer(
      Store store,
      Scopes scopes,
      HotDocuments documents,
      Subscriptions subscriptions,
      StoredReplica replica,
      OwnAuthor author) {
    this.store = store;
    this.rows = replica.rows();
    this.scopes = scopes;
    this.documents = documents;
    this.subscriptions = subscriptions;
    this.replica = replica;
    this.author = author;
    this.vouchers = replica.vouchers();
    this.forks = new Forks(rows);
    this.damage = replica.damage();
    this.pins = new Pins(store);
    documents.pin(pins.ids());
    documents.accessBy(scopes::access);
    events = replica.events();
    events.listen(new Mended());
    replica.unsureWhile(() -> !isSure());
    holds = new Holds(this, documents, subscriptions);
    events.listen(holds);
  }

  public Damage damage() {
    return damage;
  }

  public Erased erased() {
    return replica.erased();
  }

  public Pins pins() {
    return pins;
  }

  public Holds holds() {
    return holds;
  }

  public Store store() {
    return store;
  }

  public DocumentRows rows() {
    return rows;
  }

  public BlockReader blocks() {
    return replica.blocks();
  }

  public KeptVouchers vouchers() {
    return vouchers;
  }

  public Forks forks() {
    return forks;
  }

  public Scopes scopes() {
    return scopes;
  }

  public OwnAuthor author() {
    return author;
  }

  public ReplicaEvents events() {
    return events;
  }

  /** Says what to do with a document once a block came by which others of it count. */
  public void whenOthersCount(Consumer<DocumentId> merger) {
    whenOthersCount = merger;
  }

  /**
   * Says what to do once a commit has failed: {@link #takeIn} is to be called until it succeeds.
   */
  void whenUnsure(Runnable later) {
    whenUnsure = later;
  }

  /** Says what deletes all that is written down of what a document shows. */
  public void forgetShownBy(Function<DocumentId, List<IndexRow>> deletions) {
    writtenDown = deletions;
  }

  public void follow(Follower own) {
    follower = Optional.of(own);
  }

  public WriteUnit newUnit() {
    return new WriteUnit(store, rows, vouchers, damage);
  }

  /**
   * Begins a batch that takes documents out of the store.
   *
   * @param isErasure false if a scope is discarded
   */
  public Removal newRemoval(boolean isErasure) {
    return new Removal(this, documents, subscriptions, replica, isErasure);
  }

  /** A removal has failed, and may be in the store all the same. */
  void unsure(Runnable look) {
    unsureRemovals.add(look);
    whenUnsure.run();
  }

  /**
   * Makes a unit durable, then merges and tells. If that fails its documents are read again: what
   * is in memory of them is neither ahead of the store nor behind.
   *
   * @param from who sent the blocks; empty if this replica's author made them
   * @throws RuntimeException if the store fails; nothing was merged or told then
   */
  public void commit(WriteUnit unit, Optional<PeerId> from) {
    try {
      prepare(unit);
      write(List.of(unit), from);
      settle(unit, from);
    } finally {
      trim();
    }
  }

  /** The first step of a commit: completes a unit. */
  public void prepare(WriteUnit unit) {
    orReadAgain(
        List.of(unit),
        () -> {
          unit.keepVouchers();
          unit.drafts().forEach(this::readIfWatched);
        });
  }

  /** The second: makes units durable that no document has a part in two of, in one batch. */
  public void write(List<WriteUnit> units, Optional<PeerId> from) {
    List<WriteUnit> full = units.stream().filter(unit -> !unit.isEmpty()).toList();
    if (!full.isEmpty()) {
      orReadAgain(
          full,
          () -> {
            takeIn();
            replica.takeUnwritten().forEach(full.get(0)::put);
            author.unwritten().ifPresent(full.get(0)::put);
            StoreTime time = StoreTime.read(store.indexes()).next();
            List<Batch> parts = new ArrayList<>();
            full.forEach(unit -> parts.add(unit.toBatch(time)));
            Holds.Change change = holds.plan(full, from);
            follower.ifPresent(one -> parts.addAll(following(full, one, from.isPresent())));
            if (!change.records().isEmpty()) {
              parts.add(holds.batch(change, full));
            }
            commit(full, Batch.of(parts));
            author.written();
            full.forEach(this::noteMoves);
            replica.allMoved();
            holds.written(change);
          });
    }
  }

  /** Peers are compared with what is in the store, so this comes before anybody is told. */
  private void noteMoves(WriteUnit unit) {
    unit.drafts()
        .forEach(
            (id, draft) -> replica.moved(draft.name().scope(), id, draft.before(), draft.heads()));
  }

  private void commit(List<WriteUnit> units, Batch batch) {
    try {
      require(store.commit(batch));
    } catch (StoreException e) {
      units.forEach(unit -> unsure.addAll(unit.drafts().values()));
      whenUnsure.run();
      throw e;
    }
  }

  /** False while the store may hold a batch that has failed, and is not tallied. */
  public boolean isSure() {
    return unsure.isEmpty() && unsureRemovals.isEmpty();
  }

  /**
   * Tells of what a failed commit has written all the same.
   *
   * @throws StoreException if the store takes nothing yet
   */
  void takeIn() {
    if (!unsure.isEmpty() || !unsureRemovals.isEmpty()) {
      CommitResult unused = store.commit(NOTHING); // what is not there now never will be
      holds.failed();
    }
    while (!unsureRemovals.isEmpty()) {
      unsureRemovals.element().run();
      unsureRemovals.remove();
    }
    while (!unsure.isEmpty()) {
      WriteUnit.Draft draft = unsure.element();
      DocumentId id = draft.name().documentId();
      boolean isWritten = store.heads().heads(id).equals(draft.heads());
      unsure.remove();
      if (isWritten) {
        replica.moved(draft.name().scope(), id, draft.before(), draft.heads());
        tell(id, draft, Optional.empty());
        again(id);
      }
    }
  }

  /** What cannot be read has nothing that follows; it moves again once it is whole. */
  private List<Batch> following(List<WriteUnit> units, Follower one, boolean isRemote) {
    List<Batch> batches = new ArrayList<>();
    List<Upcoming> found = new ArrayList<>();
    Map<ScopeId, Boolean> followed = new HashMap<>();
    for (WriteUnit unit : units) {
      unit.drafts()
          .forEach(
              (id, draft) -> {
                if (followed.computeIfAbsent(draft.name().scope(), one::follows)
                    && !damage.isDamaged(id)
                    && !holds.contains(id)) {
                  upcoming(draft, isRemote).ifPresent(found::add);
                }
                if (found.size() == FOLLOWED_AT_A_TIME) {
                  batches.add(one.follow(found));
                  found.clear();
                }
                documents.trimBytes();
              });
    }
    if (!found.isEmpty()) {
      batches.add(one.follow(found));
    }
    return batches;
  }

  /** Returns what follows if some documents leave, and others are shown in their place. */
  Batch following(Collection<DocumentName> gone, Collection<DocumentName> shown) {
    List<IndexRow> forgotten = new ArrayList<>();
    List<Upcoming> found = new ArrayList<>();
    gone.forEach(name -> forgotten.addAll(writtenDown.apply(name.documentId())));
    if (follower.isPresent()) {
      forgotten.addAll(follower.get().forget(gone));
      shown.stream()
          .filter(name -> follower.orElseThrow().follows(name.scope()))
          .forEach(name -> upcoming(name, List.of()).ifPresent(found::add));
    }
    Batch own = new Batch(List.of(), List.of(), forgotten, List.of());
    return found.isEmpty() ? own : Batch.of(List.of(own, follower.orElseThrow().follow(found)));
  }

  private Optional<Upcoming> upcoming(WriteUnit.Draft draft, boolean isRemote) {
    DocumentName name = draft.name();
    if (!draft.isNew()) {
      return upcoming(name, draft.blocks());
    }
    DocumentSnapshot state = draft.state().orElseGet(() -> mergeNew(draft, isRemote));
    DocumentId id = name.documentId();
    return Optional.of(
        new Upcoming(name.scope(), id, true, state, () -> history(id, draft.blocks())));
  }

  private DocumentSnapshot mergeNew(WriteUnit.Draft draft, boolean isRemote) {
    HotDocument document = documents.openNew(draft.name());
    document.merge(draft.blocks());
    if (isRemote) {
      documents.pass(document).ifPresent(draft::state);
    }
    return draft.state().orElseGet(document::snapshot);
  }

  private Optional<Upcoming> upcoming(DocumentName name, List<Block> blocks) {
    DocumentId id = name.documentId();
    try {
      HotDocument document = documents.open(name);
      document.merge(blocks);
      return Optional.of(
          new Upcoming(name.scope(), id, false, document.snapshot(), () -> history(id, blocks)));
    } catch (CorruptDataException e) {
      LOG.error("document {} is left out of views: {}", id, e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Returns all blocks of a document, as far as this device can read them in clear.
   *
   * @param upcoming further ones that are not stored yet
   */
  public List<Block> history(DocumentId document, List<Block> upcoming) {
    Access access =
        rows.entry(document).map(entry -> scopes.access(entry.name().scope())).orElse(Access.OPEN);
    return Stream.concat(blocks().history(document).stream(), upcoming.stream())
        .map(access::opened)
        .toList();
  }

  /** Returns a document's state, or empty if it has no block here; {@link #trim} comes after. */
  public Optional<DocumentSnapshot> read(DocumentId document) {
    return rows.entry(document).map(entry -> documents.open(entry.name()).snapshot());
  }

  /** Returns a document's state if it is in memory. */
  public Optional<DocumentSnapshot> inMemory(DocumentId document) {
    return documents.ifHot(document).map(HotDocument::snapshot);
  }

  /** The third: merges and tells. */
  public void settle(WriteUnit unit, Optional<PeerId> from) {
    if (unit.isEmpty()) {
      return;
    }
    orReadAgain(
        List.of(unit),
        () -> {
          forks.found(unit.forks());
          unit.drafts()
              .forEach(
                  (id, draft) -> {
                    settle(id, draft, from);
                    documents.trimBytes();
                  });
        });
  }

  /** The last, once for all that are under way: documents leave memory if they are too many. */
  public void trim() {
    documents.trim();
  }

  /** If a step fails, what is in memory of its documents may be half done: it is read anew. */
  private void orReadAgain(List<WriteUnit> units, Runnable step) {
    boolean isDone = false;
    try {
      step.run();
      isDone = true;
    } finally {
      if (!isDone) {
        holds.failed();
        units.forEach(unit -> unit.drafts().keySet().forEach(documents::evict));
      }
    }
  }

  static void require(CommitResult result) {
    if (result instanceof CommitResult.HeadsMoved moved) {
      throw new IllegalStateException(
          "heads of "
              + moved.document()
              + " moved under the engine: is another one on this store?");
    }
  }

  /** Subscribers are told the state before, so it is read before the store moves on. */
  private void readIfWatched(DocumentId id, WriteUnit.Draft draft) {
    if (isShown(id, draft.name().scope())) {
      DocumentName name = draft.name();
      draft.shown(draft.isNew() ? documents.blank(name) : documents.open(name).told());
      documents.trimBytes();
    }
  }

  /** A damaged document that is not in memory is shown once it is whole again. */
  private boolean isShown(DocumentId id, ScopeId scope) {
    return subscriptions.isWatched(scope, id)
        && (!damage.isDamaged(id) || documents.ifHot(id).isPresent());
  }

  /** Documents that are whole again are shown to whoever watches. */
  private final class Mended implements ReplicaEvents.Listener {
    @Override
    public void mended(ScopeId scope, DocumentId document) {
      rows.entry(document)
          .map(DocumentRows.Entry::name)
          .filter(name -> isShown(document, scope) || pins.contains(document))
          .ifPresent(name -> show(name, documents.ifHot(document).map(HotDocument::snapshot)));
    }
  }

  /** Takes a document out of the store that nobody else has. */
  public void forget(DocumentName name) {
    DocumentId id = name.documentId();
    Frontier heads = store.heads().heads(id);
    List<Cid> dropped = rows.loose(id).stream().map(placed -> placed.tip().cid()).toList();
    store.commit(
        new Batch(
            List.of(),
            List.of(new HeadMove(id, heads, Frontier.EMPTY)),
            MovedDocuments.forget(rows, id),
            List.of(),
            dropped));
    rows.packs().changed(id);
    documents.evict(id);
    replica.moved(name.scope(), id, heads, Frontier.EMPTY);
  }

  /** Merges a document anew, since other blocks of it count, and shows it to whoever watches. */
  public void again(DocumentId document) {
    Optional<DocumentSnapshot> before = inMemory(document);
    documents.evict(document);
    rows.entry(document)
        .map(DocumentRows.Entry::name)
        .filter(name -> isShown(document, name.scope()) || pins.contains(document))
        .ifPresent(name -> show(name, before));
  }

  /** Shows a document as it stands; without a state before nothing was shown of it. */
  private void show(DocumentName name, Optional<DocumentSnapshot> known) {
    try {
      DocumentId id = name.documentId();
      DocumentSnapshot before = known.orElseGet(() -> documents.empty(name).snapshot());
      DocumentSnapshot now = documents.open(name).snapshot();
      DocumentSnapshot after = holds.shown(id).map(HotDocument::snapshot).orElse(now);
      Frontier heads = store.heads().heads(id);
      subscriptions.tell(
          new DocumentChange(name.scope(), id, false, before, after, heads, List.of()));
    } catch (StoreException e) {
      LOG.error("document {} cannot be shown: {}", name.documentId(), e.getMessage());
    }
  }

  private void settle(DocumentId id, WriteUnit.Draft draft, Optional<PeerId> from) {
    DocumentName name = draft.name();
    ScopeId scope = name.scope();
    if (draft.shown().isPresent()) {
      DocumentSnapshot before = draft.shown().get();
      documents.ifHot(id).ifPresent(document -> document.settle(draft.blocks()));
      DocumentSnapshot after = draft.state().orElseGet(() -> documents.open(name).told());
      subscriptions.tell(
          new DocumentChange(
              scope,
              id,
              from.isEmpty(),
              before,
              after,
              draft.heads(),
              opened(scopes.access(scope), draft.blocks())));
    } else if (pins.contains(id) && !damage.isDamaged(id)) {
      documents.open(name).settle(draft.blocks());
    } else {
      documents.ifHot(id).ifPresent(document -> document.settle(draft.blocks()));
    }
    if (from.isPresent()) {
      author.received(draft.blocks());
    }
    Access access = scopes.access(scope);
    if (access != Access.OPEN && draft.blocks().stream().anyMatch(access::changesOthers)) {
      whenOthersCount.accept(id);
    }
    tell(id, draft, from);
  }

  private static List<Block> opened(Access access, List<Block> blocks) {
    return access == Access.OPEN ? blocks : blocks.stream().map(access::opened).toList();
  }

  private void tell(DocumentId id, WriteUnit.Draft draft, Optional<PeerId> from) {
    ScopeId scope = draft.name().scope();
    List<SignedBlock> added = List.copyOf(draft.added());
    events.tell(any -> any.committed(scope, id, added, from));
  }

  public List<DocumentId> documentsOf(ScopeId scope) {
    List<DocumentId> found = new ArrayList<>();
    rows.forEachOfScope(scope, new byte[0], (document, value) -> found.add(document));
    return found;
  }
}
