package dev.pleach.docdb.internal.subscription;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.limit.QuerySnapshot;
import dev.pleach.docdb.internal.query.CollectionIndexes;
import dev.pleach.docdb.internal.query.PlannedQuery;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.FilterEvaluator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Evaluates filters on an open collection. Must be used only on the engine thread. */
public final class CollectionEvaluator implements FilterEvaluator {
  /**
   * The processor time for compiling one filter, and for testing one document with all filters of a
   * peer.
   */
  private static final Duration TIME_LIMIT = Duration.ofSeconds(1);

  private final CollectionScope scope;
  private final CollectionIndexes indexes;
  private final Replica replica;
  private final EngineInvoker engine;
  private final BooleanSupplier hasAllDocuments;
  private final Runnable onClose;
  private final FilterIndex<Compiled> filters = new FilterIndex<>();

  public CollectionEvaluator(
      CollectionScope scope,
      CollectionIndexes indexes,
      Replica replica,
      EngineInvoker engine,
      BooleanSupplier hasAllDocuments,
      Runnable onClose) {
    this.scope = scope;
    this.indexes = indexes;
    this.replica = replica;
    this.engine = engine;
    this.hasAllDocuments = hasAllDocuments;
    this.onClose = onClose;
  }

  @Override
  public Optional<CompiledFilter> add(Value.ByteString filter) {
    return parse(filter).map(this::register);
  }

  @Override
  public CompletionStage<Optional<CompiledFilter>> addAsync(Value.ByteString filter) {
    Optional<Optional<Filter>> parsed = withinBudget(() -> parse(filter));
    return (parsed.isPresent()
            ? CompletableFuture.completedFuture(parsed.get())
            : onWorker(() -> parse(filter)))
        .thenApply(valid -> valid.map(this::register));
  }

  private static Optional<Filter> parse(Value.ByteString filter) {
    try {
      return Optional.of(EncodedFilter.parse(filter));
    } catch (InvalidQueryException | InvalidDocumentException _) {
      return Optional.empty();
    }
  }

  private CompiledFilter register(Filter filter) {
    Compiled compiled = new Compiled(filter);
    filters.add(ApiBridge.condition(filter), compiled);
    return compiled;
  }

  /**
   * Starts no evaluation after the end of the budget, because peers also choose the number of
   * filters.
   */
  private <T> Optional<T> withinBudget(Supplier<T> evaluation) {
    return engine.budget().isExhausted()
        ? Optional.empty()
        : engine.budget().tryEvaluate(evaluation);
  }

  private <T> CompletionStage<T> onWorker(Supplier<T> evaluation) {
    return engine
        .workers()
        .evaluateForPeer(TIME_LIMIT, evaluation)
        .thenApply(result -> result.orElseThrow(() -> new TooExpensiveException(TIME_LIMIT)));
  }

  @Override
  public CompletionStage<List<CompiledFilter>> matchAsync(
      List<CompiledFilter> tested, DocumentId id, DocumentSnapshot state) {
    Optional<Document> document = materialize(id, state);
    return onWorker(
        () ->
            tested.stream()
                .filter(one -> document.filter(((Compiled) one)::test).isPresent())
                .toList());
  }

  @Override
  public List<CompiledFilter> matching(DocumentId id, DocumentSnapshot state) {
    List<CompiledFilter> found = new ArrayList<>();
    materialize(id, state)
        .ifPresent(
            document ->
                filters.candidates(document.toValue()).stream()
                    .filter(one -> withinBudget(() -> one.test(document)).orElse(true))
                    .forEach(found::add));
    return found;
  }

  private Optional<Document> materialize(DocumentId id, DocumentSnapshot state) {
    return scope.materializer().find(id, state, () -> replica.internal().historyOnLane(id));
  }

  @Override
  public boolean lacksId(DocumentId id, DocumentSnapshot state) {
    return state.exists()
        && DocumentIdMapper.idOfErased(state).isPresent()
        && scope.idMapper().findIdInState(id, state).isEmpty();
  }

  @Override
  public boolean hasAllDocuments() {
    return hasAllDocuments.getAsBoolean();
  }

  @Override
  public boolean isOutdated() {
    return scope.isClosed();
  }

  @Override
  public void close() {
    onClose.run();
  }

  private final class Compiled implements CompiledFilter {
    private final Filter filter;

    Compiled(Filter filter) {
      this.filter = filter;
    }

    /** A document on which an expression fails counts as matching, so that none is missed. */
    boolean test(Document document) {
      try {
        return filter.matches(document);
      } catch (InvalidQueryException _) {
        return true;
      }
    }

    @Override
    public boolean matches(DocumentId id, DocumentSnapshot state) {
      return materialize(id, state).filter(document -> testNow(document, () -> id)).isPresent();
    }

    private boolean testNow(Document document, Supplier<DocumentId> id) {
      return withinBudget(() -> test(document)).orElseThrow(() -> new UndecidedException(id.get()));
    }

    @Override
    public Iterator<Optional<DocumentId>> search() {

      Iterator<Document> candidates =
          PlannedQuery.create(scope, indexes, filter, Sort.BY_ID, Long.MAX_VALUE).candidates();
      return new Iterator<>() {
        @Override
        public boolean hasNext() {
          // The engine tracks the documents that change during a search, so each step may read
          // another snapshot. The snapshot throws if the index was dropped.
          scope.requireOpen();
          try (QuerySnapshot snapshot = scope.snapshots().openForStream()) {
            return snapshot.run(candidates::hasNext);
          }
        }

        @Override
        public Optional<DocumentId> next() {
          Document document = candidates.next();
          Supplier<DocumentId> id =
              () -> scope.idMapper().currentName(document.id().orElseThrow()).documentId();
          return testNow(document, id) ? Optional.of(id.get()) : Optional.empty();
        }
      };
    }

    @Override
    public void remove() {
      filters.remove(this);
    }
  }
}
