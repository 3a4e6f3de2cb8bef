package dev.pleach.docdb;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A query over a {@link TypedCollection}, which works like a {@link Find} but returns objects.
 * Documents that cannot be converted to the class are omitted; {@link
 * TypedCollection#schemaViolations} lists them.
 *
 * <p>Immutable and thread-safe.
 *
 * @param <T> the class of the objects
 */
public final class TypedFind<T> {
  private final Find find;
  private final Function<Document, Optional<T>> reader;

  TypedFind(Find find, Function<Document, Optional<T>> reader) {
    this.find = find;
    this.reader = reader;
  }

  /**
   * Returns a copy of this query with the given sort order. By default, objects are returned in id
   * order.
   */
  public TypedFind<T> sort(Sort order) {
    return new TypedFind<>(find.sort(order), reader);
  }

  /** Returns a copy of this query that skips the given number of results. */
  public TypedFind<T> skip(long count) {
    return new TypedFind<>(find.skip(count), reader);
  }

  /**
   * Returns a copy of this query that returns at most the given number of objects. Documents that
   * cannot be converted count toward the limit.
   */
  public TypedFind<T> limit(long count) {
    return new TypedFind<>(find.limit(count), reader);
  }

  /** Runs the query and returns all resulting objects. */
  public List<T> toList() {
    return find.toList().stream().flatMap(one -> reader.apply(one).stream()).toList();
  }

  /** Runs the query and returns the first object, or empty if there is none. */
  public Optional<T> first() {
    Optional<Document> first = find.first();
    return first.isEmpty()
        ? Optional.empty()
        : reader.apply(first.get()).or(() -> stream().findFirst());
  }

  /** Runs the query and returns the objects as a stream. */
  public Stream<T> stream() {
    return find.stream().flatMap(document -> reader.apply(document).stream());
  }

  /**
   * Delivers the resulting objects to a listener as an immutable list, initially and again whenever
   * their documents change. If the query fails, the watch ends and the failure is logged. See
   * {@link Find#watch}.
   */
  public Watch watch(Consumer<List<T>> listener) {
    return find.watch(
        (documents, changes) ->
            listener.accept(
                documents.stream().flatMap(one -> reader.apply(one).stream()).toList()));
  }

  /**
   * Runs the query and returns the number of matching documents, including documents that cannot be
   * converted to the class.
   */
  public long count() {
    return find.count();
  }
}
