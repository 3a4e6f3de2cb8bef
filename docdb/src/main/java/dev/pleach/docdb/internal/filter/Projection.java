package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Selects the fields of a document that a query returns. A projection includes all fields or only
 * some paths, and can also exclude paths. Immutable.
 */
public final class Projection {
  public static final Projection ALL = new Projection(List.of(), List.of());

  private static final List<String> ID = List.of(Document.ID);

  /** The included paths, or an empty list if all fields are included. */
  private final List<List<String>> included;

  private final List<List<String>> excluded;

  private Projection(List<List<String>> included, List<List<String>> excluded) {
    this.included = included;
    this.excluded = excluded;
    if (included.size() + excluded.size() > Update.PATHS_MAX) {
      throw new InvalidQueryException("a projection has at most " + Update.PATHS_MAX + " paths");
    }
  }

  /**
   * Returns a copy that includes only the given paths and {@code _id}. The paths replace the
   * previously included paths.
   */
  public Projection only(String... paths) {
    List<List<String>> parsed = new ArrayList<>(List.of(ID));
    parsed.addAll(parse(paths));
    return new Projection(parsed, excluded);
  }

  public Projection without(String... paths) {
    List<List<String>> extended = new ArrayList<>(excluded);
    extended.addAll(parse(paths));
    return new Projection(included, extended);
  }

  private static List<List<String>> parse(String... paths) {
    return Arrays.stream(paths).map(path -> FieldPath.parse(path).parts()).toList();
  }

  /** Parses a document that maps paths to 1 (include) or 0 (exclude). */
  public static Projection parse(Document document) {
    List<String> includedPaths = new ArrayList<>();
    List<String> excludedPaths = new ArrayList<>();
    document
        .fields()
        .forEach(
            (path, value) -> (isIncluded(path, value) ? includedPaths : excludedPaths).add(path));
    boolean isMixed = !includedPaths.isEmpty() && !excludedPaths.isEmpty();
    if (isMixed && !excludedPaths.equals(ID) && !includedPaths.equals(ID)) {
      throw new InvalidQueryException(
          "a projection cannot mix included and excluded fields, except for _id; got both "
              + includedPaths
              + " and "
              + excludedPaths);
    }
    Projection all = ALL.without(excludedPaths.toArray(String[]::new));
    return includedPaths.isEmpty() || (isMixed && includedPaths.equals(ID))
        ? all
        : all.only(includedPaths.toArray(String[]::new));
  }

  private static boolean isIncluded(String path, Value value) {
    if (value instanceof Value.Bool bool) {
      return bool.value();
    }
    if (value instanceof Value.Int number) {
      return number.big().signum() != 0;
    }
    throw new InvalidQueryException(
        "at '" + path + "': a projection takes 1 or 0, got " + JsonText.abbreviated(value));
  }

  public Document apply(Document document) {
    if (included.isEmpty() && excluded.isEmpty()) {
      return document;
    }
    Value value = exclude(document.toValue(), excluded);
    Optional<Value> rest = included.isEmpty() ? Optional.of(value) : include(value, included);
    return rest.map(map -> ApiBridge.mergedDocument((Value.MapValue) map)).orElse(Document.EMPTY);
  }

  /** Removes the values at the given paths. In a list, the paths are removed from each map. */
  private static Value exclude(Value value, List<List<String>> paths) {
    if (paths.isEmpty()) {
      return value;
    }
    if (value instanceof Value.ListValue list) {
      return Value.of(list.values().stream().map(item -> exclude(item, paths)).toList());
    }
    if (!(value instanceof Value.MapValue map) || TypedValue.isTyped(value)) {
      return value;
    }
    Map<String, Value> rest = new LinkedHashMap<>();
    map.entries()
        .forEach(
            (key, part) -> {
              List<List<String>> subPaths = subPaths(key, paths);
              if (subPaths.stream().noneMatch(List::isEmpty)) {
                rest.put(key, exclude(part, subPaths));
              }
            });
    return Value.of(rest);
  }

  /** Retains only the values at the given paths. In a list, the paths are applied to each map. */
  private static Optional<Value> include(Value value, List<List<String>> paths) {
    if (paths.stream().anyMatch(List::isEmpty)) {
      return Optional.of(value);
    }
    if (value instanceof Value.ListValue list) {
      return Optional.of(
          Value.of(list.values().stream().flatMap(item -> include(item, paths).stream()).toList()));
    }
    return value instanceof Value.MapValue map && !TypedValue.isTyped(value)
        ? Optional.of(includeFields(map, paths))
        : Optional.empty();
  }

  private static Value includeFields(Value.MapValue map, List<List<String>> paths) {
    Map<String, Value> included = new LinkedHashMap<>();
    map.entries()
        .forEach(
            (key, value) -> {
              List<List<String>> subPaths = subPaths(key, paths);
              if (!subPaths.isEmpty()) {
                include(value, subPaths).ifPresent(part -> included.put(key, part));
              }
            });
    return Value.of(included);
  }

  private static List<List<String>> subPaths(String key, List<List<String>> paths) {
    return paths.stream()
        .filter(path -> path.get(0).equals(key))
        .map(path -> path.subList(1, path.size()))
        .toList();
  }
}
