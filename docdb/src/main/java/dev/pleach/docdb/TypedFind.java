package dev.pleach.docdb;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A query over a {@link TypedCollection}: a {@link Find} whose documents are read as objects.
 * Without those that are none of the class, which {@link TypedCollection#misfits} names. An
 * immutable value, safe to share between threads.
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

  /** Returns the query in an order; without one, objects come in the order of their ids. */
  public TypedFind<T> sort(Sort order) {
    return new TypedFind<>(find.sort(order), reader);
  }

  /** Returns the query without its first so many objects. */
  public TypedFind<T> skip(long count) {
    return new TypedFind<>(find.skip(count), reader);
  }

  /** Returns the query of at most so many objects; documents that are none count, too. */
  public TypedFind<T> limit(long count) {
    return new TypedFind<>(find.limit(count), reader);
  }

  /** Runs it and returns the objects. */
  public List<T> toList() {
    return find.toList().stream().flatMap(one -> reader.apply(one).stream()).toList();
  }

  /** Runs it and returns the first object, or empty. */
  public Optional<T> first() {
    Optional<Document> first = find.first();
    return first.isEmpty()
        ? Optional.empty()
        : reader.apply(first.get()).or(() -> stream().findFirst());
  }

  /** Runs it and returns the objects one by one. */
  public Stream<T> stream() {
    return find.stream().flatMap(document -> reader.apply(document).stream());
  }

  /**
   * Tells a listener the objects, and again whenever their documents change, as {@link Find#watch}
   * does; the list is immutable. A query that fails ends the watch, which is logged.
   */
  public Watch watch(Consumer<List<T>> listener) {
    return find.watch(
        (documents, changes) ->
            listener.accept(
                documents.stream().flatMap(one -> reader.apply(one).stream()).toList()));
  }

  /** Runs it and returns how many documents match, those that are no objects of the class too. */
  public long count() {
    return find.count();
  }
}
