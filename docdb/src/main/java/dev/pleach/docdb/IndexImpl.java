package dev.pleach.docdb;

import dev.pleach.docdb.internal.value.FieldPath;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** Implements {@link Index}. Immutable and thread-safe. */
final class IndexImpl implements Index {
  private final List<FieldPath> paths;

  private final boolean isText;

  private final Collation collation;

  IndexImpl(List<FieldPath> paths, boolean isText, Collation collation) {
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

  @Override
  public Index then(String path) {
    List<FieldPath> longer = new ArrayList<>(paths);
    longer.add(FieldPath.parse(path));
    return new IndexImpl(longer, isText, collation);
  }

  @Override
  public Index thenDescending(String path) {
    return then(path);
  }

  @Override
  public Index withCollation(Collation rules) {
    if (isText && rules.strings().isPresent()) {
      throw new InvalidQueryException(
          "a text index ignores case and accents; remove the collation " + rules);
    }
    return new IndexImpl(paths, isText, rules);
  }

  @Override
  public Collation collation() {
    return collation;
  }

  static Index of(List<String> paths, boolean isText) {
    if (paths.isEmpty()) {
      throw new InvalidQueryException("an index needs a path, such as 'city'");
    }
    return new IndexImpl(paths.stream().map(FieldPath::parse).toList(), isText, Collation.SIMPLE);
  }

  @Override
  public List<String> paths() {
    return paths.stream().map(FieldPath::toString).toList();
  }

  @Override
  public boolean isText() {
    return isText;
  }

  static List<FieldPath> fieldPathsOf(Index index) {
    return switch (index) {
      case IndexImpl one -> one.paths;
    };
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof IndexImpl that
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
}
