package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.access.CollectionAccess;
import dev.pleach.docdb.internal.catalog.LocalCollection;
import dev.pleach.docdb.internal.filter.Distinct;
import dev.pleach.docdb.internal.filter.Projection;
import dev.pleach.docdb.internal.query.PlannedQuery;
import dev.pleach.docdb.internal.value.Counts;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.watch.ResultWindow;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A query over a collection, which runs each time a result is requested. Sort, skip, limit and
 * projection are always applied in this order, regardless of the order in which they are specified.
 *
 * <p>A query reads the store on the calling thread, which may be any thread, including the engine
 * thread. The query uses the suitable indexes of the collection (see {@link #explain}), and needs
 * memory only for the documents that it returns or sorts.
 *
 * <p>A query that runs concurrently with a commit sees each document in its state either before or
 * after the commit. {@link #toList}, {@link #first} and {@link #count} see each transaction
 * completely or not at all, whereas {@link #stream} may see part of a transaction.
 *
 * <p>Immutable and thread-safe.
 */
public final class Find {
  private final LocalCollection collection;
  private final CollectionAccess access;
  private final Filter filter;
  private final Sort sort;
  private final long skip;
  private final long limit;
  private final Projection projection;

  private Find(
      LocalCollection collection,
      CollectionAccess access,
      Filter filter,
      Sort sort,
      long skip,
      long limit,
      Projection projection) {
    this.collection = collection;
    this.access = access;
    this.filter = filter;
    this.sort = sort;
    this.skip = skip;
    this.limit = limit;
    this.projection = projection;
  }

  static Find in(LocalCollection collection, CollectionAccess access, Filter filter) {
    return new Find(
        collection,
        access,
        collection.indexes().bindTextSearch(filter),
        Sort.BY_ID,
        0,
        Long.MAX_VALUE,
        Projection.ALL);
  }

  /**
   * Returns a copy of this query with the given sort order. By default, documents are returned in
   * {@code _id} order.
   */
  public Find sort(Sort order) {
    return new Find(collection, access, filter, order, skip, limit, projection);
  }

  /** Returns a copy of this query that skips the given number of documents. */
  public Find skip(long count) {
    return new Find(
        collection, access, filter, sort, requireCount("skip", count), limit, projection);
  }

  /**
   * Returns a copy of this query that returns at most the given number of documents. As in MongoDB,
   * 0 means no limit.
   */
  public Find limit(long count) {
    return new Find(collection, access, filter, sort, skip, toLimit(count), projection);
  }

  static long toLimit(long count) {
    return requireCount("limit", count) == 0 ? Long.MAX_VALUE : count;
  }

  /**
   * Returns a copy of this query that includes only the given paths and the {@code _id} in each
   * document.
   */
  public Find only(String... paths) {
    return project(projection.only(paths));
  }

  /**
   * Returns a copy of this query that omits the given paths from each document. The paths may
   * include {@code _id}.
   */
  public Find without(String... paths) {
    return project(projection.without(paths));
  }

  /**
   * Returns a copy of this query with a projection in MongoDB syntax, such as {@code {"title": 1,
   * "_id": 0}} or {@code {"notes": 0}}. See {@link #only} and {@link #without}.
   */
  public Find projection(Document paths) {
    return project(Projection.parse(paths));
  }

  private Find project(Projection parts) {
    return new Find(collection, access, filter, sort, skip, limit, parts);
  }

  static long requireCount(String parameterName, long count) {
    if (count < 0) {
      throw new InvalidQueryException(parameterName + " must be at least 0, got " + count);
    }
    return count;
  }

  /** Runs the query and returns all resulting documents. */
  public List<Document> toList() {
    return readConsistently(() -> stream().toList());
  }

  /** Runs the query and returns the first document, or empty if there is none. */
  public Optional<Document> first() {
    Find firstOnly = limit(Math.min(limit, 1));
    return readConsistently(() -> firstOnly.stream().findFirst());
  }

  /** Returns the distinct values at a path. */
  List<Value> distinct(FieldPath path) {
    return readConsistently(() -> Distinct.of(path, stream()));
  }

  /** Runs a query in isolation from transactions. A read of one document is always consistent. */
  <T> T readConsistently(Supplier<T> query) {
    return filter.requiredId().isPresent() ? query.get() : access.readConsistently(query);
  }

  /**
   * Runs the query and returns the documents as a stream. Without a sort, each document is returned
   * as soon as it is found.
   */
  public Stream<Document> stream() {
    return access.recordReads(matching()).map(projection::apply);
  }

  /** Runs the query and returns the number of resulting documents. */
  public long count() {
    return access.readConsistently(this::countOnce);
  }

  private long countOnce() {
    boolean isUnrestricted = skip == 0 && limit == Long.MAX_VALUE && filter.requiredId().isEmpty();
    return isUnrestricted ? access.count(filter) : matching().count();
  }

  /**
   * Delivers the result of this query to a listener, initially and again whenever a local or remote
   * commit changes the result, until the watch is closed. This method returns immediately and may
   * be called on any thread. The first call of the listener delivers the initial result, even if
   * that result is empty.
   *
   * <p>Each delivered list is the result at a point between two commits, so the changes of a
   * transaction arrive in one call. Commits that happen while the listener is busy are coalesced
   * into the next call.
   *
   * <p>The watch keeps the documents up to the limit in memory, including the skipped documents,
   * and a reserve of the same size, but of at least 32 documents. The query runs again only when
   * the reserve is exhausted.
   *
   * @throws IllegalStateException if the query belongs to a transaction
   * @throws UnknownCollectionException if the collection was evicted or dropped
   */
  public Watch watch(ResultListener listener) {
    return watch(document -> true, listener);
  }

  /**
   * Watches the result of this query among the documents that a predicate accepts.
   *
   * @param isIncluded runs on the listener thread
   */
  Watch watch(Predicate<Document> isIncluded, ResultListener listener) {
    if (access.isTransactional()) {
      throw new IllegalStateException(
          "a watch outlives a transaction: get its collection from the database instead");
    }
    return collection
        .observers()
        .watchResult(
            filter,
            count ->
                new Find(collection, access, filter, sort, 0, count, Projection.ALL)
                    .stream().toList(),
            new ResultWindow(isIncluded, sort, skip, limit, projection),
            listener);
  }

  /**
   * Returns all matching documents in any order, without projection. This avoids the memory that
   * sorting may need.
   */
  Stream<Document> inAnyOrder() {
    return filter.requiredId().isEmpty()
        ? access.recordReads(access.findUnordered(filter))
        : stream();
  }

  private Stream<Document> matching() {
    Optional<Value> id = filter.requiredId();
    Stream<Document> found =
        id.isPresent()
            ? access.read(id.get()).filter(filter::matches).stream()
            : access.find(filter, sort, documentsNeeded());
    return skipAndLimit(found, skip, limit);
  }

  static <T> Stream<T> skipAndLimit(Stream<T> found, long skip, long limit) {
    Stream<T> rest = skip == 0 ? found : found.skip(skip);
    return limit == Long.MAX_VALUE
        ? rest
        : rest.limit(limit); // In a browser, streams count with an int.
  }

  private long documentsNeeded() {
    return Counts.saturatedAdd(skip, limit);
  }

  /**
   * Returns the query plan, which states the index that the query uses and whether the query has to
   * sort.
   */
  public QueryPlan explain() {
    return PlannedQuery.create(
            collection.scope(), collection.indexes(), filter, sort, documentsNeeded())
        .plan();
  }
}
