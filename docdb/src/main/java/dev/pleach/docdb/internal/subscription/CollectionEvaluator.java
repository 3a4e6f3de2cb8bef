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
import dev.pleach.docdb.internal.query.CollectionIndexes;
import dev.pleach.docdb.internal.query.PlannedQuery;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.replica.FilterEvaluator;
import dev.pleach.replica.Replica;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Evaluates filters on an open collection. Must be used only on the engine thread. */
public final class CollectionEvaluator implements FilterEvaluator {
  private final CollectionScope scope;
  private final CollectionIndexes indexes;
  private final Replica replica;
  private final BooleanSupplier hasAllDocuments;
  private final Runnable onClose;
  private final FilterIndex<Compiled> filters = new FilterIndex<>();

  public CollectionEvaluator(
      CollectionScope scope,
      CollectionIndexes indexes,
      Replica replica,
      BooleanSupplier hasAllDocuments,
      Runnable onClose) {
    this.scope = scope;
    this.indexes = indexes;
    this.replica = replica;
    this.hasAllDocuments = hasAllDocuments;
    this.onClose = onClose;
  }

  @Override
  public Optional<CompiledFilter> add(Value.ByteString filter) {
    try {
      Compiled compiled = new Compiled(EncodedFilter.parse(filter));
      filters.add(ApiBridge.condition(compiled.filter), compiled);
      return Optional.of(compiled);
    } catch (InvalidQueryException | InvalidDocumentException e) {
      return Optional.empty();
    }
  }

  @Override
  public List<CompiledFilter> matching(DocumentId id, DocumentSnapshot state) {
    List<CompiledFilter> found = new ArrayList<>();
    materialize(id, state)
        .ifPresent(
            document ->
                filters.candidates(document.toValue()).stream()
                    .filter(one -> one.test(document))
                    .forEach(found::add));
    return found;
  }

  private Optional<Document> materialize(DocumentId id, DocumentSnapshot state) {
    return scope.materializer().find(id, state, () -> replica.historyOnLane(id));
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
      } catch (InvalidQueryException e) {
        return true;
      }
    }

    @Override
    public boolean matches(DocumentId id, DocumentSnapshot state) {
      return materialize(id, state).filter(this::test).isPresent();
    }

    @Override
    public Iterator<Optional<DocumentId>> search() {
      long dropCount = indexes.dropCount();
      Iterator<Document> candidates =
          PlannedQuery.create(scope, indexes, filter, Sort.BY_ID, Long.MAX_VALUE).candidates();
      return new Iterator<>() {
        @Override
        public boolean hasNext() {
          if (scope.isClosed() || indexes.dropCount() != dropCount) {
            throw new IllegalStateException(
                "the collection or an index was removed during a search");
          }
          return candidates.hasNext();
        }

        @Override
        public Optional<DocumentId> next() {
          return Optional.of(candidates.next())
              .filter(Compiled.this::test)
              .flatMap(Document::id)
              .map(id -> scope.idMapper().currentName(id).documentId());
        }
      };
    }

    @Override
    public void remove() {
      filters.remove(this);
    }
  }
}
