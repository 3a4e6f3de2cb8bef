package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;
import dev.pleach.dag.JsonConvertible;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.List;

/**
 * The definition of a secondary index, which orders the documents of a collection by one or more
 * paths so that queries need not scan every document. An index supports conditions on its leading
 * paths, and sorting by the following paths in any combination of directions. Pass an index to
 * {@link Collection#createIndex} to build it.
 *
 * <p>Indexes are local to a node. Each peer chooses its own indexes, and no index data is sent.
 * There are no unique indexes, because peers that write concurrently could not enforce uniqueness.
 * Put a value that must be unique into the {@code _id}, so that two inserts of the value merge into
 * one document.
 *
 * <p>Add further paths with the methods whose names begin with {@code then}.
 *
 * <p>Immutable.
 */
public sealed interface Index extends JsonConvertible permits IndexImpl {
  /** The maximum number of paths in one index. */
  int PATHS_MAX = 8;

  /** Returns an index on one path. */
  @CheckReturnValue
  static Index ascending(String path) {
    return new IndexImpl(List.of(FieldPath.parse(path)), false, Collation.SIMPLE);
  }

  /**
   * Returns the same index as {@link #ascending}, because every path can be read in both
   * directions.
   */
  @CheckReturnValue
  static Index descending(String path) {
    return ascending(path);
  }

  /**
   * Returns a full-text index of the words in the strings at the given paths, including strings
   * inside lists and maps. The index is used only by {@link Filter#text}, and determines the paths
   * that the filter searches. A collection can have at most one text index.
   *
   * @throws InvalidQueryException if there are no paths or too many paths, or if a path is invalid
   *     or repeated
   */
  @CheckReturnValue
  static Index text(String... paths) {
    return IndexImpl.of(List.of(paths), true);
  }

  /**
   * Returns a copy of this index with one more path. The new path orders the documents that are
   * equal on the previous paths. A text index also indexes the words at the new path.
   */
  @CheckReturnValue
  Index then(String path);

  /** Returns the same index as {@link #then}, because every path can be read in both directions. */
  @CheckReturnValue
  Index thenDescending(String path);

  /**
   * Returns a copy of this index that orders strings by a collation. Sorts and conditions on
   * strings use the index only if they have an equal collation, from {@link Find#collation} or
   * {@link Sort#in}.
   *
   * @throws InvalidQueryException if this is a text index
   */
  @CheckReturnValue
  Index withCollation(Collation rules);

  /** Returns the collation, which is {@link Collation#SIMPLE} by default. */
  Collation collation();

  /**
   * Returns a compound index on the given paths.
   *
   * @throws InvalidQueryException if there are no paths or too many paths, if a path is invalid or
   *     repeated, or if the first path is {@code _id}
   */
  @CheckReturnValue
  static Index of(List<String> paths) {
    return IndexImpl.of(paths, false);
  }

  /** Returns the indexed paths, in order. */
  List<String> paths();

  /** Returns true if this is a {@linkplain #text full-text index}. */
  boolean isText();

  /** Returns a map with the keys {@code paths}, {@code isText} and {@code collation}. */
  @Override
  default Object toJsonValue() {
    return Document.of("paths", paths(), "isText", isText(), "collation", collation().toDocument())
        .toJsonMap();
  }
}
