package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What stands for elements of lists in the paths of an update: {@code $} for the one that the
 * filter has found, {@code $[]} for all, {@code $[name]} for those that an array filter matches.
 */
public final class Positions {
  static final String FOUND = "$";
  static final String ALL = "$[]";
  public static final Positions NONE = new Positions(Filter.all(), Map.of());

  private final Filter filter;
  private final Map<String, Filter> named;

  private Positions(Filter filter, Map<String, Filter> named) {
    this.filter = filter;
    this.named = named;
  }

  /**
   * Reads what a call says about elements.
   *
   * @param names those that the paths of the update have
   * @throws InvalidQueryException if a name has no array filter, or more than one, or an array
   *     filter none of the names
   */
  public static Positions of(Filter filter, List<Filter> arrayFilters, Set<String> names) {
    Map<String, Filter> named = new LinkedHashMap<>();
    for (Filter one : arrayFilters) {
      String name = name(one);
      if (!names.contains(name)) {
        throw new InvalidQueryException(
            "no path of the update has $[" + name + "], of which an array filter speaks");
      }
      if (named.put(name, one) != null) {
        throw new InvalidQueryException(
            "two array filters speak of '" + name + "'; write both conditions into one");
      }
    }
    Set<String> missing = new TreeSet<>(names);
    missing.removeAll(named.keySet());
    if (!missing.isEmpty()) {
      String name = missing.iterator().next();
      throw new InvalidQueryException(
          "$["
              + name
              + "] needs an array filter: UpdateOptions.defaults().withArrayFilters(Filter.gt(\""
              + name
              + ".FIELD\", 1))");
    }
    return new Positions(filter, named);
  }

  private static String name(Filter arrayFilter) {
    if (ApiBridge.fields(arrayFilter).size() != 1) {
      throw new InvalidQueryException(
          "an array filter speaks of one name, as $[name] in the update does; got "
              + ApiBridge.fields(arrayFilter));
    }
    return ApiBridge.fields(arrayFilter).iterator().next();
  }

  /** Returns the name of an array filter, if a part has one. */
  public static Optional<String> name(String part) {
    return part.startsWith("$[") && !part.equals(ALL)
        ? Optional.of(part.substring(2, part.length() - 1))
        : Optional.empty();
  }

  /** Returns the places in a document that a path leads to. */
  List<FieldPath> resolve(FieldPath path, DocumentSnapshot now, Value seen) {
    if (!path.hasPositions()) {
      return List.of(path);
    }
    List<List<String>> ends = List.of(List.of());
    for (String part : path.parts()) {
      List<List<String>> next = new ArrayList<>();
      for (List<String> end : ends) {
        if (!FieldPath.isPosition(part)) {
          next.add(longer(end, part));
        } else {
          List<Value> elements = elements(path, end, now, seen);
          places(path, part, end, elements)
              .forEach(i -> next.add(longer(end, Integer.toString(i))));
        }
      }
      ends = next;
    }
    return ends.stream().map(FieldPath::new).toList();
  }

  private static List<String> longer(List<String> parts, String part) {
    List<String> longer = new ArrayList<>(parts);
    longer.add(part);
    return longer;
  }

  private static List<Value> elements(
      FieldPath path, List<String> list, DocumentSnapshot now, Value seen) {
    Optional<Value> value = new FieldPath(list).in(seen);
    boolean isTree = now.type(new Path(list)).equals(Optional.of(ContainerType.TREE));
    if (value.isPresent() && value.get() instanceof Value.ListValue elements && !isTree) {
      return elements.values();
    }
    String there =
        isTree ? "a tree, whose nodes have names" : value.map(JsonText::shown).orElse("nothing");
    throw new InvalidQueryException(
        "at '" + path + "': '" + String.join(".", list) + "' must be a list, there is " + there);
  }

  private List<Integer> places(
      FieldPath path, String part, List<String> list, List<Value> elements) {
    if (part.equals(FOUND)) {
      return List.of(found(path, new FieldPath(list), elements));
    }
    Optional<String> name = name(part);
    List<Integer> places = new ArrayList<>();
    for (int i = 0; i < elements.size(); i++) {
      if (name.isEmpty() || matches(name.get(), elements.get(i))) {
        places.add(i);
      }
    }
    return places;
  }

  private boolean matches(String name, Value element) {
    return ApiBridge.condition(named.getOrDefault(name, Filter.all()))
        .matches(Value.of(Map.of(name, element)));
  }

  /** Returns the first element that answers all that the filter asks of elements of this list. */
  private int found(FieldPath path, FieldPath list, List<Value> elements) {
    List<Condition.Search> searches =
        ApiBridge.condition(filter).searches().stream()
            .filter(search -> search.isIn(list))
            .toList();
    for (int i = 0; i < elements.size() && !searches.isEmpty(); i++) {
      Value alone = Value.of(List.of(elements.get(i)));
      if (searches.stream().allMatch(search -> search.finds(list, alone))) {
        return i;
      }
    }
    throw new InvalidQueryException(
        "at '"
            + path
            + "': $ is the element that the filter has found, and it asks for none in '"
            + list
            + "'"
            + (searches.isEmpty() ? "" : " by itself; join the conditions by $elemMatch")
            + "; $[] is every element");
  }
}
