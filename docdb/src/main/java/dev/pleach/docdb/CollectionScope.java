package dev.pleach.docdb;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.ViewFunction;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scope of one collection, or of the catalogue: its membership, what its documents show, and
 * who observes them.
 */
final class CollectionScope {
  private static final Logger LOG = LoggerFactory.getLogger(CollectionScope.class);
  private static final Duration REPORT_AFTER = Duration.ofSeconds(5);

  private final PleachParts engine;
  private final String name;
  private final ScopeMembership membership;
  private final Naming naming;
  private final ScopeId list;
  private final Shown shown;
  private final Documents documents;
  private final Indexes indexes;
  private final OrderedIds orderedIds = new OrderedIds();
  private final CollectionSchema schema;
  private final DirectAccess access;
  private final List<Observation> observations = new CopyOnWriteArrayList<>();
  private volatile @Nullable CollectionView view;
  private volatile boolean closed;

  CollectionScope(PleachParts engine, Secrets secrets, String name) {
    this.engine = engine;
    this.name = name;
    membership = secrets.membership(name);
    naming = new Naming(secrets.documents(name), membership.scopeId(), engine.replica().erasures());
    list = secrets.membership("").scopeId();
    shown = new Shown(naming);
    documents = new Documents(shown, engine, naming);
    indexes = new Indexes(this, shown);
    schema = new CollectionSchema(this, shown);
    access =
        new DirectAccess(
            this, indexes, engine.replica(), engine.transactions(), engine.undoManagers());
  }

  DirectAccess access() {
    return access;
  }

  Writer writer(CollectionAccess target) {
    return new Writer(this, target, indexes, schema, engine.entropy());
  }

  String name() {
    return name;
  }

  PleachParts engine() {
    return engine;
  }

  Naming naming() {
    return naming;
  }

  ScopeMembership membership() {
    return membership;
  }

  ScopeId id() {
    return membership.scopeId();
  }

  /** Returns the scope in whose list erasures are written: the catalogue's, which all have. */
  ScopeId erasureList() {
    return list;
  }

  OrderedIds orderedIds() {
    return orderedIds;
  }

  Indexes indexes() {
    return indexes;
  }

  CollectionSchema schema() {
    return schema;
  }

  /** Returns the documents in the order of their {@code _id}, for reading by any thread. */
  RowCursor.Rows rows() {
    return documents.rows(requireOpen());
  }

  /** Returns the document with an {@code _id}; for any thread. */
  Optional<Document> get(Value id) {
    return documents.get(requireOpen(), id);
  }

  /**
   * Returns the view of the documents.
   *
   * @throws UnknownCollectionException if the collection was dropped
   */
  CollectionView requireOpen() {
    CollectionView opened = view;
    if (closed || opened == null) {
      throw new UnknownCollectionException(name);
    }
    return opened;
  }

  /** Returns true once the collection is dropped. */
  boolean isClosed() {
    return closed;
  }

  /** Opens a view of the documents; completes once it has caught up. */
  CompletionStage<CollectionView> openView(String view, int version, ViewFunction function) {
    return engine
        .holdings()
        .openView(id(), view, version(version), function)
        .thenApply(opened -> new CollectionView(engine.lane(), opened));
  }

  /** Joins the scope, so that its documents are synced; the view is not needed for that. */
  CompletionStage<ScopeId> join() {
    CompletionStage<ScopeId> joined = engine.holdings().join(membership);
    return isRuled()
        ? joined.thenCompose(
            scope -> engine.replica().rule(scope, this::allows).thenApply(done -> scope))
        : joined;
  }

  private boolean isRuled() {
    return engine.rule().isPresent() && membership.closedDatabase().isPresent();
  }

  private boolean allows(Cid member, Role role, Payload written) {
    return engine
        .rule()
        .orElseThrow()
        .allows(WriteRule.Write.of(Members.id(member), role, name, written));
  }

  CompletionStage<Void> leave() {
    return engine.replica().leave(id());
  }

  /** Joins and opens the view; completes when every document there is can be found in it. */
  CompletionStage<CollectionScope> open() {
    CompletionStage<CollectionScope> opened = openAll();
    reportWhile(opened.toCompletableFuture());
    return opened;
  }

  /** The first opening reads every document, as one after an update may. */
  private void reportWhile(CompletableFuture<?> opening) {
    engine
        .lane()
        .runAfter(
            REPORT_AFTER,
            () -> {
              if (!opening.isDone() && !closed) {
                LOG.info(
                    "a collection is being laid out, which is done once: {} documents so far",
                    documents.derived());
                reportWhile(opening);
              }
            });
  }

  private CompletionStage<CollectionScope> openAll() {
    return join()
        .thenCompose(scope -> openView(Documents.VIEW, Documents.VERSION, documents))
        .thenCompose(
            opened -> {
              view = opened;
              return engine.holdings().subscribe(id(), this::changed);
            })
        .thenCompose(followed -> indexes.open())
        .thenCompose(nothing -> schema.open())
        .thenApply(nothing -> this);
  }

  /**
   * What follows from a rule of the program is made anew at each start: the rule may be another.
   */
  int version(int own) {
    if (!isRuled()) {
      return own;
    }
    byte[] random = new byte[Integer.BYTES];
    engine.entropy().fill(random);
    return ByteBuffer.wrap(random).getInt();
  }

  /** Stops following the scope and deletes what follows from its documents. */
  CompletionStage<Void> forget() {
    closed = true;
    observations.forEach(Observation::gone);
    engine.holdings().forget(id());
    return indexes
        .forget()
        .thenCompose(done -> schema.forget())
        .thenCompose(done -> AttachmentKeeper.forget(this))
        .thenCompose(done -> engine.replica().dropView(id(), Documents.VIEW));
  }

  /** Tells nobody any more, and cannot be read; for the lane. */
  void unload() {
    closed = true;
    observations.clear();
  }

  boolean isObserved() {
    return !observations.isEmpty();
  }

  private void changed(DocumentChange change) {
    if (observations.isEmpty()) {
      return;
    }
    DocumentId document = change.document();
    if (change.heads().isEmpty()) {
      erased(change);
      return;
    }
    Optional<Document> after = shown(document, change.after());
    if (!change.added().isEmpty()) {
      tell(shown(document, change.before()), after, change.isLocal());
      return;
    }
    // Other blocks count than did. What was shown stands in the view until the view has followed;
    // nobody should hear of the change before that.
    Optional<Document> before =
        after
            .flatMap(Document::id)
            .or(() -> naming.inHistory(document, engine.replica().historyOnLane(document)))
            .flatMap(this::get);
    engine.lane().run(() -> tell(before, after, false));
  }

  /** If another document stands in its place, the change to that one is told instead. */
  private void erased(DocumentChange change) {
    Naming.ofErased(change.before())
        .filter(id -> get(id).isEmpty())
        .map(id -> Naming.shown(id, change.before()))
        .ifPresent(before -> tell(Optional.of(before), Optional.empty(), change.isLocal()));
  }

  private Optional<Document> shown(DocumentId document, DocumentSnapshot state) {
    return shown.find(document, state, () -> engine.replica().historyOnLane(document));
  }

  private void tell(Optional<Document> before, Optional<Document> after, boolean isLocal) {
    if (!before.equals(after)) {
      Value id = after.or(() -> before).flatMap(Document::id).orElseThrow();
      observations.forEach(one -> one.changed(id, before, after, isLocal));
    }
  }

  /** Begins to show changes, on the lane, between two commits. */
  private Observation observe(Observation.Observer observer) {
    Observation observation = new Observation(observer);
    observations.add(observation);
    return observation;
  }

  /**
   * Shows an observer all documents there are, and then each change. Completes when all were shown.
   */
  CompletionStage<Observation> observeAll(Observation.Observer observer) {
    return observe(List.of(OrderedKey.ANY), observer);
  }

  /** Ends an observation. */
  void end(Observation observation) {
    observations.remove(observation);
  }

  /** As {@link #observeAll}, but of the documents there are it shows those in some ranges alone. */
  CompletionStage<Observation> observe(List<KeyRange> ranges, Observation.Observer observer) {
    CompletableFuture<Observation> done = new CompletableFuture<>();
    engine
        .lane()
        .call(
            () -> {
              Observation observation = observe(observer);
              showNext(observation, RowCursor.up(rows(), ranges, Sort.BY_ID.comparator()), done);
              return observation;
            })
        .exceptionally(
            failure -> {
              done.completeExceptionally(failure);
              return null;
            });
    return done;
  }

  private void showNext(
      Observation observation, RowCursor walk, CompletableFuture<Observation> done) {
    try {
      List<Document> next = walk.nextPage();
      observation.show(next);
      if (walk.isOver()) { // in this task: a commit before the next would be neither read nor told
        observation.show(List.of());
        done.complete(observation);
      } else {
        engine.lane().run(() -> showNext(observation, walk, done));
      }
    } catch (CorruptDataException e) {
      requireOpen()
          .whole()
          .whenComplete(
              (whole, failure) -> {
                if (failure == null) {
                  engine.lane().run(() -> showNext(observation, walk, done));
                } else {
                  end(observation, done, failure);
                }
              });
    } catch (RuntimeException e) {
      end(observation, done, e);
    }
  }

  private void end(
      Observation observation, CompletableFuture<Observation> done, Throwable failure) {
    observations.remove(observation);
    done.completeExceptionally(failure);
  }

  /** Begins a watch between two commits. */
  CompletionStage<Watch> watch(Filter filter, WatchStart start, ChangeListener listener) {
    requireOpen();
    Watcher watcher = new Watcher(indexes.bound(filter), listener, engine.events());
    CompletionStage<Observation> begun =
        start == WatchStart.EXISTING
            ? observeAll(watcher::changed)
            : engine
                .lane()
                .call(
                    () -> {
                      Observation observation = observe(watcher::changed);
                      observation.show(List.of());
                      return observation;
                    });
    return begun.thenApply(
        observation ->
            () -> {
              watcher.close();
              observations.remove(observation);
            });
  }
}
