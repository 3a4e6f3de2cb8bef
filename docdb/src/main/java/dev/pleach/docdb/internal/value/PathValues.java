package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The values that a path matches in a document, and whether a key was missing along the path.
 *
 * <p>A list along the path is entered by index, and each map in the list is entered by key. Both
 * routes can reach the same value, so each value is visited only once. Otherwise a crafted document
 * would take exponential time.
 *
 * @param values the values at the end of the path
 * @param isMissing whether some map, or a scalar where a map was expected, had no value for the
 *     next part of the path
 */
public record PathValues(List<Value> values, boolean isMissing) {
  public static PathValues of(FieldPath path, Value root) {
    QueryCancellation.check();
    if (path.parts().size() == 1 && root instanceof Value.MapValue) { // Most paths have one part.
      Optional<Value> field = FieldPath.child(root, path.parts().get(0));
      return new PathValues(field.isPresent() ? List.of(field.get()) : List.of(), field.isEmpty());
    }
    List<Value> current = List.of(root);
    boolean isMissing = false;
    for (String part : path.parts()) {
      PathStep step = new PathStep(part);
      current.forEach(step::visit);
      isMissing |= step.isMissing;
      current = step.distinct();
    }
    return new PathValues(current, isMissing);
  }

  /**
   * Returns true if a value is an object with fields. A typed value such as a date is not an
   * object, although it is stored as a map.
   */
  public static boolean isObject(Value value) {
    return value instanceof Value.MapValue && !TypedValue.isTyped(value);
  }

  /** Applies one part of a path to all values that have been reached so far. */
  private static final class PathStep {
    private final String part;
    private final List<Value> next = new ArrayList<>();
    private boolean isMissing;

    PathStep(String part) {
      this.part = part;
    }

    void visit(Value value) {
      if (value instanceof Value.ListValue list) {
        FieldPath.child(list, part).ifPresent(next::add);
        list.values().stream().filter(PathValues::isObject).forEach(this::visitMap);
      } else {
        visitMap(value);
      }
    }

    private void visitMap(Value value) {
      FieldPath.child(value, part).ifPresentOrElse(next::add, () -> isMissing = true);
    }

    List<Value> distinct() {
      if (next.size() < 2) {
        return next;
      }
      Set<Value> seen = Collections.newSetFromMap(new IdentityHashMap<>());
      next.removeIf(value -> !seen.add(value));
      return next;
    }
  }

  /** Returns the values, with each list replaced by its elements. */
  public List<Value> elements() {
    List<Value> all = new ArrayList<>();
    for (Value value : values) {
      all.addAll(value instanceof Value.ListValue list ? list.values() : List.of(value));
    }
    return all;
  }
}
