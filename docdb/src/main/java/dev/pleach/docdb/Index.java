package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;
import dev.pleach.dag.JsonConvertible;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.ArrayList;
import java.util.HashSet;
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
 * <p>Add further paths with the methods whose names begin with {@code then}. Java compiles {@code
 * Index.ascending("a").descending("b")}, but discards the first path, because the method is static.
 *
 * <p>Immutable.
 */
public final class Index implements JsonConvertible {
  /** The maximum number of paths in one index. */
  public static final int PATHS_MAX = 8;

  private final List<FieldPath> paths;
  private final boolean isText;

  private final Collation collation;

  private Index(List<FieldPath> paths, boolean isText, Collation collation) {
    this.collation = collation;
    this.isText = isText;
    this.paths = List.copyOf(paths);
    if (paths.size() > PATHS_MAX) {
      throw new InvalidQueryException("an index has at most " + PATHS_MAX + " paths");
    }
    if (new HashSet<>(paths).size() < paths.size()) {
      throw new InvalidQueryException("an index names each path once, got " + this);
    }
    if (!isText && paths.get(0).equals(FieldPath.parse(Document.ID))) {
      throw new InvalidQueryException("there is always an index on _id; leave it out");
    }
  }

  /** Returns an index on one path. */
  @CheckReturnValue
  public static Index ascending(String path) {
    return new Index(List.of(FieldPath.parse(path)), false, Collation.SIMPLE);
  }

  /**
   * Returns the same index as {@link #ascending}, because every path can be read in both
   * directions.
   */
  @CheckReturnValue
  public static Index descending(String path) {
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
  public static Index text(String... paths) {
    return of(List.of(paths), true);
  }

  /**
   * Returns a copy of this index with one more path. The new path orders the documents that are
   * equal on the previous paths. A text index also indexes the words at the new path.
   */
  @CheckReturnValue
  public Index then(String path) {
    List<FieldPath> longer = new ArrayList<>(paths);
    longer.add(FieldPath.parse(path));
    return new Index(longer, isText, collation);
  }

  /** Returns the same index as {@link #then}, because every path can be read in both directions. */
  @CheckReturnValue
  public Index thenDescending(String path) {
    return then(path);
  }

  /**
   * Returns a copy of this index that orders strings by a collation. Sorts and conditions on
   * strings use the index only if they have an equal collation, from {@link Find#collation} or
   * {@link Sort#in}.
   *
   * @throws InvalidQueryException if this is a text index
   */
  @CheckReturnValue
  public Index withCollation(Collation rules) {
    if (isText && rules.strings().isPresent()) {
      throw new InvalidQueryException(
          "a text index ignores case and accents; remove the collation " + rules);
    }
    return new Index(paths, isText, rules);
  }

  /** Returns the collation, which is {@link Collation#SIMPLE} by default. */
  public Collation collation() {
    return collation;
  }

  /**
   * Returns a compound index on the given paths.
   *
   * @throws InvalidQueryException if there are no paths or too many paths, if a path is invalid or
   *     repeated, or if the first path is {@code _id}
   */
  @CheckReturnValue
  public static Index of(List<String> paths) {
    return of(paths, false);
  }

  private static Index of(List<String> paths, boolean isText) {
    if (paths.isEmpty()) {
      throw new InvalidQueryException("an index needs a path, such as 'city'");
    }
    return new Index(paths.stream().map(FieldPath::parse).toList(), isText, Collation.SIMPLE);
  }

  /** Returns the indexed paths, in order. */
  public List<String> paths() {
    return paths.stream().map(FieldPath::toString).toList();
  }

  /** Returns true if this is a {@linkplain #text full-text index}. */
  public boolean isText() {
    return isText;
  }

  List<FieldPath> fieldPaths() {
    return paths;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Index that
        && paths.equals(that.paths)
        && isText == that.isText
        && collation.equals(that.collation);
  }

  @Override
  public int hashCode() {
    return paths.hashCode();
  }

  /**
   * Returns a description of the indexed paths, such as {@code city, age} or {@code the words of
   * title, notes}.
   */
  @Override
  public String toString() {
    return (isText ? "the words of " : "")
        + String.join(", ", paths())
        + (collation.strings().isPresent() ? " in " + collation : "");
  }

  /** Returns a map with the keys {@code paths}, {@code isText} and {@code collation}. */
  @Override
  public Object toJsonValue() {
    return Document.of("paths", paths(), "isText", isText, "collation", collation.toDocument())
        .toJsonMap();
  }
}
