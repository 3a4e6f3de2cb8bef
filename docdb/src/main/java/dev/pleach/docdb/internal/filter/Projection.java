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
  private final List<List<String>> kept;

  private final List<List<String>> dropped;

  private Projection(List<List<String>> kept, List<List<String>> dropped) {
    this.kept = kept;
    this.dropped = dropped;
    if (kept.size() + dropped.size() > Update.PATHS_MAX) {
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
    return new Projection(parsed, dropped);
  }

  public Projection without(String... paths) {
    List<List<String>> longer = new ArrayList<>(dropped);
    longer.addAll(parse(paths));
    return new Projection(kept, longer);
  }

  private static List<List<String>> parse(String... paths) {
    return Arrays.stream(paths).map(path -> FieldPath.parse(path).parts()).toList();
  }

  /** Parses a document that maps paths to 1 (include) or 0 (exclude). */
  public static Projection parse(Document document) {
    List<String> coming = new ArrayList<>();
    List<String> left = new ArrayList<>();
    document.fields().forEach((path, value) -> (comes(path, value) ? coming : left).add(path));
    boolean isMixed = !coming.isEmpty() && !left.isEmpty();
    if (isMixed && !left.equals(ID) && !coming.equals(ID)) {
      throw new InvalidQueryException(
          "a projection cannot mix included and excluded fields, except for _id; got both "
              + coming
              + " and "
              + left);
    }
    Projection all = ALL.without(left.toArray(String[]::new));
    return coming.isEmpty() || (isMixed && coming.equals(ID))
        ? all
        : all.only(coming.toArray(String[]::new));
  }

  private static boolean comes(String path, Value value) {
    if (value instanceof Value.Bool truth) {
      return truth.value();
    }
    if (value instanceof Value.Int number) {
      return number.big().signum() != 0;
    }
    throw new InvalidQueryException(
        "at '" + path + "': a projection takes 1 or 0, got " + JsonText.shown(value));
  }

  public Document of(Document document) {
    if (kept.isEmpty() && dropped.isEmpty()) {
      return document;
    }
    Value value = drop(document.toValue(), dropped);
    Optional<Value> rest = kept.isEmpty() ? Optional.of(value) : keep(value, kept);
    return rest.map(map -> ApiBridge.mergedDocument((Value.MapValue) map)).orElse(Document.EMPTY);
  }

  /** Removes the values at the given paths. In a list, the paths are removed from each map. */
  private static Value drop(Value value, List<List<String>> paths) {
    if (paths.isEmpty()) {
      return value;
    }
    if (value instanceof Value.ListValue list) {
      return Value.of(list.values().stream().map(item -> drop(item, paths)).toList());
    }
    if (!(value instanceof Value.MapValue map) || TypedValue.is(value)) {
      return value;
    }
    Map<String, Value> rest = new LinkedHashMap<>();
    map.entries()
        .forEach(
            (key, part) -> {
              List<List<String>> deeper = below(key, paths);
              if (deeper.stream().noneMatch(List::isEmpty)) {
                rest.put(key, drop(part, deeper));
              }
            });
    return Value.of(rest);
  }

  /** Retains only the values at the given paths. In a list, the paths are applied to each map. */
  private static Optional<Value> keep(Value value, List<List<String>> paths) {
    if (paths.stream().anyMatch(List::isEmpty)) {
      return Optional.of(value);
    }
    if (value instanceof Value.ListValue list) {
      return Optional.of(
          Value.of(list.values().stream().flatMap(item -> keep(item, paths).stream()).toList()));
    }
    return value instanceof Value.MapValue map && !TypedValue.is(value)
        ? Optional.of(keepFields(map, paths))
        : Optional.empty();
  }

  private static Value keepFields(Value.MapValue map, List<List<String>> paths) {
    Map<String, Value> kept = new LinkedHashMap<>();
    map.entries()
        .forEach(
            (key, value) -> {
              List<List<String>> deeper = below(key, paths);
              if (!deeper.isEmpty()) {
                keep(value, deeper).ifPresent(part -> kept.put(key, part));
              }
            });
    return Value.of(kept);
  }

  private static List<List<String>> below(String key, List<List<String>> paths) {
    return paths.stream()
        .filter(path -> path.get(0).equals(key))
        .map(path -> path.subList(1, path.size()))
        .toList();
  }
}
