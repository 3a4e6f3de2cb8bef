package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.mapping.OperandConverter;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Resolves the positional operators in the paths of an update to list indexes. {@code $} is the
 * element that the filter matched, {@code $[]} is every element, and {@code $[name]} is every
 * element that an array filter matches.
 */
public final class PositionalResolver {
  static final String MATCHED = "$";
  static final String ALL = "$[]";
  public static final PositionalResolver NONE = new PositionalResolver(Filter.all(), Map.of());

  private final Filter filter;
  private final Map<String, Filter> filtersByName;

  private PositionalResolver(Filter filter, Map<String, Filter> filtersByName) {
    this.filter = filter;
    this.filtersByName = filtersByName;
  }

  /**
   * Creates a resolver from the filter and the array filters of an update call.
   *
   * @param names the identifiers that occur as {@code $[name]} in the paths of the update
   * @throws InvalidQueryException if an identifier has no array filter or more than one, or if an
   *     array filter uses none of the identifiers
   */
  public static PositionalResolver of(Filter filter, List<Filter> arrayFilters, Set<String> names) {
    Map<String, Filter> filtersByName = new LinkedHashMap<>();
    for (Filter one : arrayFilters) {
      String name = name(one);
      if (!names.contains(name)) {
        throw new InvalidQueryException(
            "no path of the update has $[" + name + "], which an array filter refers to");
      }
      if (filtersByName.put(name, one) != null) {
        throw new InvalidQueryException(
            "two array filters refer to '" + name + "'; combine both conditions into one filter");
      }
    }
    Set<String> missing = new TreeSet<>(names);
    missing.removeAll(filtersByName.keySet());
    if (!missing.isEmpty()) {
      String name = missing.iterator().next();
      throw new InvalidQueryException(
          "$["
              + name
              + "] needs an array filter in 'arrayFilters'; in Java:"
              + " UpdateOptions.defaults().withArrayFilters(Filter.gt(\""
              + name
              + ".FIELD\", 1))");
    }
    return new PositionalResolver(filter, filtersByName);
  }

  private static String name(Filter arrayFilter) {
    if (ApiBridge.fields(arrayFilter).size() != 1) {
      throw new InvalidQueryException(
          "an array filter must refer to exactly one name, as in $[name] in the update; got "
              + ApiBridge.fields(arrayFilter));
    }
    return ApiBridge.fields(arrayFilter).iterator().next();
  }

  /** Returns the array filter identifier in a path part, or empty if the part has none. */
  public static Optional<String> name(String part) {
    return part.startsWith("$[") && !part.equals(ALL)
        ? Optional.of(part.substring(2, part.length() - 1))
        : Optional.empty();
  }

  /**
   * Expands a path with positional operators into the concrete paths that it matches in a document.
   */
  public List<FieldPath> resolve(FieldPath path, DocumentSnapshot snapshot, Value document) {
    if (!path.hasPositions()) {
      return List.of(path);
    }
    List<List<String>> prefixes = List.of(List.of());
    for (String part : path.parts()) {
      List<List<String>> next = new ArrayList<>();
      for (List<String> prefix : prefixes) {
        QueryCancellation.check();
        if (!FieldPath.isPosition(part)) {
          next.add(append(prefix, part));
        } else {
          List<Value> elements = elements(path, prefix, snapshot, document);
          matchingIndexes(path, part, prefix, elements)
              .forEach(i -> next.add(append(prefix, Integer.toString(i))));
        }
      }
      prefixes = next;
    }
    return prefixes.stream().map(FieldPath::new).toList();
  }

  private static List<String> append(List<String> parts, String part) {
    List<String> extended = new ArrayList<>(parts);
    extended.add(part);
    return extended;
  }

  private static List<Value> elements(
      FieldPath path, List<String> list, DocumentSnapshot snapshot, Value document) {
    Optional<Value> value = new FieldPath(list).valueIn(document);
    boolean isTree = snapshot.type(new Path(list)).equals(Optional.of(ContainerType.TREE));
    if (value.isPresent() && value.get() instanceof Value.ListValue elements && !isTree) {
      return elements.values();
    }
    String actual =
        isTree
            ? "a tree, whose nodes are addressed by id"
            : value.map(JsonText::abbreviated).orElse("nothing");
    throw new InvalidQueryException(
        "at '" + path + "': '" + String.join(".", list) + "' must be a list, found " + actual);
  }

  private List<Integer> matchingIndexes(
      FieldPath path, String part, List<String> list, List<Value> elements) {
    if (part.equals(MATCHED)) {
      return List.of(firstMatchingIndex(path, new FieldPath(list), elements));
    }
    Optional<String> name = name(part);
    List<Integer> indexes = new ArrayList<>();
    for (int i = 0; i < elements.size(); i++) {
      if (name.isEmpty() || matches(name.get(), elements.get(i))) {
        indexes.add(i);
      }
    }
    return Collections.unmodifiableList(indexes);
  }

  private boolean matches(String name, Value element) {
    return ApiBridge.condition(filtersByName.getOrDefault(name, Filter.all()))
        .matches(Value.of(Map.of(name, element)));
  }

  /**
   * Returns the index of the first element that satisfies all of the filter's conditions on the
   * elements of the list.
   */
  private int firstMatchingIndex(FieldPath path, FieldPath list, List<Value> elements) {
    List<Condition.ElementCondition> conditions =
        ApiBridge.condition(filter).elementConditions().stream()
            .filter(condition -> condition.appliesToElementsOf(list))
            .toList();
    for (int i = 0; i < elements.size() && !conditions.isEmpty(); i++) {
      Value singleton = Value.of(List.of(elements.get(i)));
      if (conditions.stream()
          .allMatch(condition -> condition.matchesReplacement(list, singleton))) {
        return i;
      }
    }
    throw new InvalidQueryException(
        "at '"
            + path
            + "': $ is the element that the filter matched, but the filter matches no element of '"
            + list
            + "'"
            + (conditions.isEmpty() ? "" : " individually; combine the conditions with $elemMatch")
            + "; use $[] for every element");
  }

  /**
   * Translates a path of an array filter. For example, {@code step.hours} becomes {@code
   * steps.$[step].hours} if the update has a path below {@code steps.$[step]}.
   */
  public static String pathInDocument(Update update, String elementPath) {
    int dot = elementPath.indexOf('.');
    String name = dot < 0 ? elementPath : elementPath.substring(0, dot);
    for (UpdateStep step : ApiBridge.steps(update)) {
      List<String> parts = step.path().parts();
      int position = parts.indexOf("$[" + name + "]");
      if (position >= 0) {
        return String.join(".", parts.subList(0, position + 1))
            + elementPath.substring(name.length());
      }
    }
    return OperandConverter.NO_PATH;
  }
}
