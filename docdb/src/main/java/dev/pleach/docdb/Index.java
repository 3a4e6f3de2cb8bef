package dev.pleach.docdb;

import dev.pleach.docdb.internal.value.FieldPath;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/**
 * An index of a collection: its documents in the order of one or more paths, so that a query finds
 * those it wants without looking at all. It serves equality, {@code $in} and ranges on its first
 * paths, and sorting by what follows them, in either direction.
 *
 * <p>An index is this node's own: what another peer indexes is its own matter, and nothing of it is
 * sent. There is no unique index, since two peers that write concurrently could not keep it: what
 * has to be there once goes into the {@code _id}, where two inserts make one document.
 *
 * <p>An immutable value.
 */
public final class Index {
  /** Paths in one index. */
  public static final int PATHS_MAX = 8;

  private final List<FieldPath> paths;
  private final boolean isText;

  private Index(List<FieldPath> paths, boolean isText) {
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

  /** Returns the index by a path. */
  public static Index ascending(String path) {
    return new Index(List.of(FieldPath.parse(path)), false);
  }

  /**
   * Returns the index of the words in the texts at these paths, and in the lists and maps there. It
   * serves {@link Filter#text} alone, and says where that looks. A collection has at most one.
   *
   * @throws InvalidQueryException if there are no paths or too many, if one is none or stands there
   *     twice
   */
  public static Index text(String... paths) {
    return of(List.of(paths), true);
  }

  /**
   * Returns this index with what is equal so far ordered by another path; a text index with the
   * words there too.
   */
  public Index then(String path) {
    List<FieldPath> longer = new ArrayList<>(paths);
    longer.add(FieldPath.parse(path));
    return new Index(longer, isText);
  }

  /**
   * Returns the index by these paths.
   *
   * @throws InvalidQueryException if there are none or too many, if one is no path, stands there
   *     twice, or if the first is {@code _id}
   */
  public static Index of(List<String> paths) {
    return of(paths, false);
  }

  private static Index of(List<String> paths, boolean isText) {
    if (paths.isEmpty()) {
      throw new InvalidQueryException("an index needs a path, such as 'city'");
    }
    return new Index(paths.stream().map(FieldPath::parse).toList(), isText);
  }

  /** Returns the paths. */
  public List<String> paths() {
    return paths.stream().map(FieldPath::toString).toList();
  }

  /** Returns true if it is an index of {@linkplain #text words}. */
  public boolean isText() {
    return isText;
  }

  List<FieldPath> fieldPaths() {
    return paths;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Index that && paths.equals(that.paths) && isText == that.isText;
  }

  @Override
  public int hashCode() {
    return paths.hashCode();
  }

  /** Returns the paths, as {@code city, age} or {@code the words of title, notes}. */
  @Override
  public String toString() {
    return (isText ? "the words of " : "") + String.join(", ", paths());
  }
}
