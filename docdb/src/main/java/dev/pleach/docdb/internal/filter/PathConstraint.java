package dev.pleach.docdb.internal.filter;

import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRanges;
import dev.pleach.docdb.internal.value.PathKeys;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;

/** A condition on one path, in the form that an index can evaluate. Not thread-safe. */
public final class PathConstraint {
  private final FieldPath path;
  private final BiFunction<QueryOrder, PathKeys.Shape, KeyBounds> bounds;

  /** The bounds are computed on demand, because most paths have no index. */
  private final Map<Key, KeyBounds> cache = new HashMap<>();

  private record Key(QueryOrder order, PathKeys.Shape shape) {}

  PathConstraint(FieldPath path, BiFunction<QueryOrder, PathKeys.Shape, KeyBounds> bounds) {
    this.path = path;
    this.bounds = bounds;
  }

  public FieldPath path() {
    return path;
  }

  /**
   * Returns the bounds for the documents that have a shape at the path, in an index with the given
   * order.
   */
  public KeyBounds bounds(QueryOrder order, PathKeys.Shape shape) {
    return shape == PathKeys.Shape.OMITTED
        ? KeyBounds.UNKNOWN
        : cache.computeIfAbsent(new Key(order, shape), _ -> bounds.apply(order, shape));
  }

  PathConstraint negate() {
    return new PathConstraint(
        path,
        (order, shape) -> {
          KeyBounds positive = bounds(order, shape);
          // One element cannot prove that no other element matches.
          return new KeyBounds(
              positive.certain().complement(),
              shape.isMultikey() ? KeyRanges.NONE : positive.possible().complement());
        });
  }
}
