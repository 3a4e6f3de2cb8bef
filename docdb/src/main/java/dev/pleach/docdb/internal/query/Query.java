package dev.pleach.docdb.internal.query;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.QueryPlan;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.filter.WordSearch;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.RowCursor;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.OrderedKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Chooses an {@link AccessPath} for a query, and runs the query. The most selective access path is
 * preferred. If only a few documents are requested in a sort order, an access path that provides
 * this order is used instead. Thread-safe.
 */
public final class Query {
  /**
   * An index that selects fewer rows than this is the best access path, regardless of the order of
   * the rows.
   */
  private static final int FEW = 1_000;

  /**
   * Up to this many results are selected with a heap during the scan. For more results, all
   * matching documents are sorted.
   */
  private static final int PICKED_MAX = 10_000;

  private final Filter filter;
  private final Sort sort;
  private final long wanted;
  private final AccessPath way;
  private final boolean isInOrder;
  private final Optional<ByWords> byWords;

  /**
   * The candidates that a text index has found, in the order of their {@code _id}. If present, the
   * candidates replace the access path.
   */
  private record ByWords(Index index, List<Value> ids, CollectionScope scope) {
    Stream<Document> documents() {
      return ids.stream().map(scope::get).filter(Optional::isPresent).map(Optional::get);
    }
  }

  private Query(Filter filter, Sort sort, long wanted, AccessPath way, Optional<ByWords> byWords) {
    this.byWords = byWords;
    this.filter = filter;
    this.sort = sort;
    this.wanted = wanted;
    this.way = way;
    this.isInOrder = byWords.isPresent() ? ApiBridge.order(sort).isById() : way.isIn(sort);
  }

  /**
   * Chooses the access path for a query.
   *
   * @param wanted the maximum number of documents that the caller needs, in sort order
   */
  public static Query in(
      CollectionScope scope, Indexes indexes, Filter filter, Sort sort, long wanted) {
    Map<FieldPath, List<List<KeyRange>>> ranges = ApiBridge.condition(filter).ranges();
    List<AccessPath> ways = new ArrayList<>(indexes.ways(ranges));
    ways.add(AccessPath.direct(scope.rows(), ranges));
    Optional<AccessPath> narrow =
        ways.stream().filter(AccessPath::isNarrow).max(Comparator.comparing(AccessPath::fixed));
    AccessPath best =
        narrow
            .filter(way -> wanted == Long.MAX_VALUE || way.isIn(sort) || way.rowCount(FEW) < FEW)
            .or(
                () ->
                    ways.stream()
                        .filter(way -> way.isIn(sort))
                        .max(Comparator.comparing(AccessPath::fixed)))
            .or(() -> narrow)
            .orElse(ways.get(ways.size() - 1));
    return new Query(filter, sort, wanted, best, byWords(scope, indexes, filter, best));
  }

  /**
   * Returns the candidates from the text index. The text index is not used if the access path
   * selects few rows and every word has many rows.
   */
  private static Optional<ByWords> byWords(
      CollectionScope scope, Indexes indexes, Filter filter, AccessPath way) {
    List<WordSearch> searches = ApiBridge.condition(filter).wordSearches();
    if (searches.isEmpty()) {
      return Optional.empty();
    }
    List<WordSearch.Term> terms =
        searches.stream().flatMap(one -> one.required().stream()).toList();
    long rowsMax = way.isNarrow() && way.rowCount(FEW) < FEW ? FEW : Long.MAX_VALUE;
    return indexes
        .words(searches.get(0).paths())
        .flatMap(
            words ->
                words
                    .candidates(terms, rowsMax)
                    .map(ids -> new ByWords(words.index(), ids, scope)));
  }

  /** Returns all documents of a collection in the order of their {@code _id}. */
  public static RowCursor all(CollectionScope scope) {
    return RowCursor.up(
        scope.rows(), List.of(OrderedKey.ANY), ApiBridge.order(Sort.BY_ID).comparator());
  }

  public QueryPlan plan() {
    return new QueryPlan(
        byWords.map(ByWords::index).or(way::index),
        byWords.isPresent() || way.isNarrow(),
        isInOrder);
  }

  /** Returns the matching documents in sort order. */
  public Stream<Document> run() {
    if (isInOrder) {
      return byWords.isPresent()
          ? inAnyOrder()
          : stream(way.inOrder(sort, wanted)).filter(filter::matches);
    }
    Stream<Document> found = inAnyOrder();
    return wanted <= PICKED_MAX
        ? first(found, (int) wanted, ApiBridge.order(sort).comparator()).stream()
        : found.sorted(ApiBridge.order(sort).comparator());
  }

  /** Returns the matching documents in the order in which they are found. */
  public Stream<Document> inAnyOrder() {
    return byWords
        .map(ByWords::documents)
        .orElseGet(() -> stream(way.inAnyOrder()))
        .filter(filter::matches);
  }

  /**
   * Returns the number of matching documents. The filter that matches all documents is counted
   * without reading the documents.
   */
  public static long count(CollectionScope scope, Indexes indexes, Filter filter) {
    if (filter == Filter.all()) {
      return AccessPath.direct(scope.rows(), Map.of()).rowCount(Long.MAX_VALUE);
    }
    return in(scope, indexes, filter, Sort.BY_ID, Long.MAX_VALUE).inAnyOrder().count();
  }

  private static List<Document> first(
      Stream<Document> found, int count, Comparator<Document> order) {
    PriorityQueue<Document> least = new PriorityQueue<>(order.reversed());
    found.forEach(
        document -> {
          if (least.size() < count) {
            least.add(document);
          } else if (count > 0 && order.compare(document, least.element()) < 0) {
            least.remove();
            least.add(document);
          }
        });
    List<Document> sorted = new ArrayList<>(least);
    sorted.sort(order);
    return sorted;
  }

  public static Stream<Document> stream(Iterator<Document> documents) {
    int traits = Spliterator.ORDERED | Spliterator.NONNULL;
    return StreamSupport.stream(Spliterators.spliteratorUnknownSize(documents, traits), false);
  }
}
