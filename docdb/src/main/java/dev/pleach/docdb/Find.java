package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.access.CollectionAccess;
import dev.pleach.docdb.internal.catalog.LocalCollection;
import dev.pleach.docdb.internal.filter.Distinct;
import dev.pleach.docdb.internal.filter.Projection;
import dev.pleach.docdb.internal.query.Query;
import dev.pleach.docdb.internal.value.Counts;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.watch.ResultWindow;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A query over a collection, run each time its result is asked for. Sort, skip, limit and
 * projection apply in this order, whatever the order in which they are given.
 *
 * <p>An immutable value, safe to share between threads. It may be run anywhere, on the engine's
 * thread too, and reads the store there. It uses the indexes of the collection that serve it
 * ({@link #explain}), and memory for what it returns, or has to sort. A query that runs beside a
 * commit sees each document whole, either before or after it. {@link #toList}, {@link #first} and
 * {@link #count} see each transaction completely or not at all; a {@link #stream} may see a part.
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
        collection.indexes().bound(filter),
        Sort.BY_ID,
        0,
        Long.MAX_VALUE,
        Projection.ALL);
  }

  /**
   * Returns the query in an order; without one, documents come in the order of their {@code _id}.
   */
  public Find sort(Sort order) {
    return new Find(collection, access, filter, order, skip, limit, projection);
  }

  /** Returns the query without its first so many documents. */
  public Find skip(long count) {
    return new Find(
        collection, access, filter, sort, requireCount("skip", count), limit, projection);
  }

  /** Returns the query of at most so many documents; of all if it is 0, as in MongoDB. */
  public Find limit(long count) {
    long most = requireCount("limit", count) == 0 ? Long.MAX_VALUE : count;
    return new Find(collection, access, filter, sort, skip, most, projection);
  }

  /** Returns the query of these paths only; the {@code _id} comes with them. */
  public Find only(String... paths) {
    return project(projection.only(paths));
  }

  /** Returns the query without these paths, of each document; {@code _id} can be one of them. */
  public Find without(String... paths) {
    return project(projection.without(paths));
  }

  /**
   * As {@link #only} and {@link #without}, by the document form: {@code {"title": 1, "_id": 0}} or
   * {@code {"notes": 0}}.
   */
  public Find projection(Document paths) {
    return project(Projection.parse(paths));
  }

  private Find project(Projection parts) {
    return new Find(collection, access, filter, sort, skip, limit, parts);
  }

  private static long requireCount(String what, long count) {
    if (count < 0) {
      throw new InvalidQueryException(what + " takes a number from 0, got " + count);
    }
    return count;
  }

  /** Runs it and returns the documents. */
  public List<Document> toList() {
    return readConsistently(() -> stream().toList());
  }

  /** Runs it and returns the first document, or empty. */
  public Optional<Document> first() {
    Find one = limit(Math.min(limit, 1));
    return readConsistently(() -> one.stream().findFirst());
  }

  /** Returns the distinct values at a path. */
  List<Value> distinct(FieldPath path) {
    return readConsistently(() -> Distinct.of(path, stream()));
  }

  /** Runs a query in isolation from transactions. A read of one document is always consistent. */
  private <T> T readConsistently(Supplier<T> query) {
    return filter.requiredId().isPresent() ? query.get() : access.readConsistently(query);
  }

  /** Runs it and returns the documents one by one; without a sort, as they are found. */
  public Stream<Document> stream() {
    return access.recordReads(matching()).map(projection::of);
  }

  /** Runs it and returns how many documents there are. */
  public long count() {
    return access.readConsistently(this::countOnce);
  }

  private long countOnce() {
    boolean isWhole = skip == 0 && limit == Long.MAX_VALUE && filter.requiredId().isEmpty();
    return isWhole ? access.count(filter) : matching().count();
  }

  /**
   * Tells a listener the result, and again whenever local or remote commits change it, until the
   * watch is closed. Returns at once, on any thread; the first call has the first result, even an
   * empty one.
   *
   * <p>Each list is the result as it was between two commits, so the documents of a transaction
   * come in one call. Commits that are made while the listener is busy are joined into the next.
   * The watch holds the documents up to the limit, the skipped ones too, and as many to spare, at
   * least 32. The query is run again only when those are used up.
   *
   * @throws IllegalStateException if the query is of a transaction
   * @throws UnknownCollectionException if the collection was dropped
   */
  public Watch watch(ResultListener listener) {
    if (access.isTransactional()) {
      throw new IllegalStateException(
          "a watch outlives a transaction: take its collection from the database");
    }
    return collection
        .observers()
        .watchResult(
            filter,
            count ->
                new Find(collection, access, filter, sort, 0, count, Projection.ALL)
                    .stream().toList(),
            new ResultWindow(sort, skip, limit, projection),
            listener);
  }

  /** Returns all that matches, whole, and without the memory that an order may take. */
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
            : access.find(filter, sort, wanted());
    Stream<Document> rest = skip == 0 ? found : found.skip(skip);
    return limit == Long.MAX_VALUE
        ? rest
        : rest.limit(limit); // in a web page, streams count in int
  }

  private long wanted() {
    return Counts.saturatedAdd(skip, limit);
  }

  /** Returns how the query finds its documents: which index it uses, and whether it sorts. */
  public QueryPlan explain() {
    return Query.in(collection.scope(), collection.indexes(), filter, sort, wanted()).plan();
  }
}
