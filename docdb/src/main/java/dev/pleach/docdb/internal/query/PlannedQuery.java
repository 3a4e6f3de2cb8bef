package dev.pleach.docdb.internal.query;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.QueryPlan;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.filter.WordSearch;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.RowCursor;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.SortBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Chooses an {@link AccessPath} for a query, and runs the query. The most selective access path is
 * preferred. If only a few documents are requested in a sort order, an access path that provides
 * this order is used instead. Thread-safe.
 */
public final class PlannedQuery {
  /**
   * An index that selects fewer rows than this is the best access path, regardless of the order of
   * the rows.
   */
  private static final int SELECTIVE_ROWS_MAX = 1_000;

  private final Filter filter;
  private final Sort sort;
  private final long limit;
  private final AccessPath accessPath;
  private final boolean isInOrder;
  private final Optional<TextCandidates> textCandidates;

  /**
   * The candidates that a text index has found, in the order of their {@code _id}. If present, the
   * candidates replace the access path.
   */
  private record TextCandidates(Index index, List<Value> ids, CollectionScope scope) {
    Stream<Document> documents() {
      return ids.stream().map(scope::get).filter(Optional::isPresent).map(Optional::get);
    }
  }

  private PlannedQuery(
      Filter filter,
      Sort sort,
      long limit,
      AccessPath accessPath,
      Optional<TextCandidates> textCandidates) {
    this.textCandidates = textCandidates;
    this.filter = filter;
    this.sort = sort;
    this.limit = limit;
    this.accessPath = accessPath;
    this.isInOrder =
        textCandidates.isPresent()
            ? ApiBridge.order(sort).isById()
            : accessPath.providesOrder(sort);
  }

  /**
   * Chooses the access path for a query.
   *
   * @param limit the maximum number of documents that the caller needs, in sort order
   */
  public static PlannedQuery create(
      CollectionScope scope, CollectionIndexes indexes, Filter filter, Sort sort, long limit) {
    Map<FieldPath, List<List<KeyRange>>> ranges = ApiBridge.condition(filter).ranges();
    List<AccessPath> accessPaths = new ArrayList<>(indexes.accessPaths(ranges));
    accessPaths.add(AccessPath.overDocuments(scope.rows(), ranges));
    Optional<AccessPath> mostSelective =
        accessPaths.stream()
            .filter(AccessPath::isSelective)
            .max(Comparator.comparing(AccessPath::fixedPathCount));
    AccessPath best =
        mostSelective
            .filter(
                accessPath ->
                    limit == Long.MAX_VALUE
                        || accessPath.providesOrder(sort)
                        || accessPath.rowCount(SELECTIVE_ROWS_MAX) < SELECTIVE_ROWS_MAX)
            .or(
                () ->
                    accessPaths.stream()
                        .filter(accessPath -> accessPath.providesOrder(sort))
                        .max(Comparator.comparing(AccessPath::fixedPathCount)))
            .or(() -> mostSelective)
            .orElse(accessPaths.get(accessPaths.size() - 1));
    return new PlannedQuery(
        filter, sort, limit, best, findTextCandidates(scope, indexes, filter, best));
  }

  /**
   * Returns the candidates from the text index. The text index is not used if the access path
   * selects few rows and every word has many rows.
   */
  private static Optional<TextCandidates> findTextCandidates(
      CollectionScope scope, CollectionIndexes indexes, Filter filter, AccessPath accessPath) {
    List<WordSearch> searches = ApiBridge.condition(filter).wordSearches();
    if (searches.isEmpty()) {
      return Optional.empty();
    }
    List<WordSearch.Term> terms =
        searches.stream().flatMap(search -> search.required().stream()).toList();
    long rowsMax =
        accessPath.isSelective() && accessPath.rowCount(SELECTIVE_ROWS_MAX) < SELECTIVE_ROWS_MAX
            ? SELECTIVE_ROWS_MAX
            : Long.MAX_VALUE;
    return indexes
        .textIndex(searches.get(0).paths())
        .flatMap(
            textIndex ->
                textIndex
                    .candidates(terms, rowsMax)
                    .map(ids -> new TextCandidates(textIndex.index(), ids, scope)));
  }

  /** Returns all documents of a collection in the order of their {@code _id}. */
  public static RowCursor scanAll(CollectionScope scope) {
    return RowCursor.ascending(
        scope.rows(), List.of(OrderedKey.ANY), ApiBridge.order(Sort.BY_ID).comparator());
  }

  public QueryPlan plan() {
    return new QueryPlan(
        textCandidates.map(TextCandidates::index).or(accessPath::index),
        textCandidates.isPresent() || accessPath.isSelective(),
        isInOrder);
  }

  /** Returns the matching documents in sort order. */
  public Stream<Document> run() {
    if (isInOrder) {
      return textCandidates.isPresent()
          ? inAnyOrder()
          : stream(accessPath.inOrder(sort, limit)).filter(filter::matches);
    }
    SortOrder order = ApiBridge.order(sort);
    SortBuffer<SortOrder.KeyedRow> buffer = order.buffer(limit);
    inAnyOrder()
        .forEach(
            document -> buffer.add(order.withKeys(order.metadata().apply(document.toValue()))));
    return buffer.sorted().stream().map(found -> found.row().toDocument());
  }

  /** Returns the matching documents in the order in which they are found. */
  public Stream<Document> inAnyOrder() {
    return stream(candidates()).filter(filter::matches);
  }

  /** Returns the documents that the query has to examine, including those that do not match. */
  public Iterator<Document> candidates() {
    return textCandidates
        .map(found -> found.documents().iterator())
        .orElseGet(accessPath::inAnyOrder);
  }

  /**
   * Returns the number of matching documents. The filter that matches all documents is counted
   * without reading the documents.
   */
  public static long count(CollectionScope scope, CollectionIndexes indexes, Filter filter) {
    if (filter == Filter.all()) {
      return AccessPath.overDocuments(scope.rows(), Map.of()).rowCount(Long.MAX_VALUE);
    }
    return create(scope, indexes, filter, Sort.BY_ID, Long.MAX_VALUE).inAnyOrder().count();
  }

  public static Stream<Document> stream(Iterator<Document> documents) {
    int characteristics = Spliterator.ORDERED | Spliterator.NONNULL;
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(documents, characteristics), false);
  }
}
