package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.filter.SortReader;
import dev.pleach.docdb.internal.mapping.JsonReader;
import dev.pleach.docdb.internal.value.DocumentOrder;
import java.util.Comparator;
import java.util.Locale;

/**
 * A sort order for documents, by one or more paths.
 *
 * <p>A missing value sorts as null, and an empty list sorts before null. A list sorts by its
 * smallest element in ascending order, and by its largest element in descending order. Values of
 * different types sort in this order: null, numbers, strings, maps, lists, bytes, links, false,
 * true, UUIDs, ObjectIds, dates. Documents that are equal on all paths are ordered by {@code _id}.
 *
 * <p>Add further paths with the methods whose names begin with {@code then}.
 *
 * <p>Immutable.
 */
public sealed interface Sort permits SortImpl {
  /** The maximum number of paths in one sort order. */
  int PATHS_MAX = 32;

  /** The default order, which is ascending by {@code _id}. */
  Sort BY_ID = new SortImpl(SortOrder.BY_ID);

  /**
   * Returns the comparator that defines the order of values, for sorting values outside a query.
   */
  static Comparator<Value> ofValues() {
    return DocumentOrder.INSTANCE;
  }

  /** Returns the ascending order by a path. */
  @CheckReturnValue
  static Sort ascending(String path) {
    return BY_ID.thenAscending(path);
  }

  /** Returns the descending order by a path. */
  @CheckReturnValue
  static Sort descending(String path) {
    return BY_ID.thenDescending(path);
  }

  /** Returns a copy of this order that breaks ties by another path, ascending. */
  @CheckReturnValue
  Sort thenAscending(String path);

  /** Returns a copy of this order that breaks ties by another path, descending. */
  @CheckReturnValue
  Sort thenDescending(String path);

  /**
   * Returns the order by relevance in the {@linkplain Filter#text text search} of the query, best
   * first.
   */
  @CheckReturnValue
  static Sort byTextScore() {
    return BY_ID.thenByTextScore();
  }

  /** Returns a copy of this order that breaks ties {@linkplain #byTextScore by relevance}. */
  @CheckReturnValue
  Sort thenByTextScore();

  /**
   * Returns a copy of this order that compares the strings at all of its paths by the rules of a
   * language, using {@link java.text.Collator}. For example, German sorts Äpfel, Birnen, Zucker,
   * whereas Swedish sorts Äpfel last. By default, strings are compared by code point.
   *
   * <p>A language-specific order needs an index {@linkplain Index#withCollation with that
   * collation}, and does not affect filters, unlike {@link Find#collation}. The rules come from the
   * Java runtime, which falls back to its general rules for an unknown language.
   */
  @CheckReturnValue
  Sort in(Locale language);

  /**
   * Parses a JSON object that maps paths to 1 (ascending) or -1 (descending), such as {@code
   * {"age": -1, "name": 1}}. The paths apply in the order in which they are written. A list such as
   * {@code [{"age": -1}, {"name": 1}]} keeps its order in every JSON library.
   *
   * @throws InvalidJsonException if the string is not such an object or list
   * @throws InvalidQueryException if a path is invalid
   */
  static Sort parse(String json) {
    return JsonReader.read(json, SortReader::read);
  }

  /**
   * Parses a sort order, such as {@code Document.of("age", -1, "name", 1)}.
   *
   * @throws InvalidQueryException if a direction is invalid, or if the document has several paths
   *     and was copied from an unordered map
   */
  static Sort parse(Document order) {
    return new SortImpl(SortOrder.parse(order.toValue()));
  }
}
