package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Records which lists represent the sets of an application. A list is recognized by its identity,
 * so its position in a document may change. Not thread-safe.
 */
public final class SetLists {
  private final Map<Value, Value> lists = new IdentityHashMap<>();

  public void add(Value list) {
    lists.put(list, list);
  }

  public boolean contains(Value value) {
    return lists.containsKey(value);
  }

  /**
   * Adds the lists of a document that are sets in another form of that document. A list that has
   * moved to another path is recognized by its elements.
   */
  public void addMatching(Value document, Value other, SetLists otherSets) {
    if (!otherSets.lists.isEmpty()) {
      Set<Set<Value>> contents = new HashSet<>();
      otherSets
          .lists
          .keySet()
          .forEach(list -> contents.add(new HashSet<>(((Value.ListValue) list).values())));
      addMatching(document, Optional.of(other), otherSets, contents);
    }
  }

  private void addMatching(
      Value value, Optional<Value> other, SetLists otherSets, Set<Set<Value>> contents) {
    if (value instanceof Value.MapValue map) {
      map.entries()
          .forEach((name, field) -> addMatching(field, child(other, name), otherSets, contents));
    } else if (value instanceof Value.ListValue list) {
      if (other.isPresent()
          ? otherSets.contains(other.get())
          : contents.contains(new HashSet<>(list.values()))) {
        add(list);
      }
      for (int i = 0; i < list.values().size(); i++) {
        addMatching(list.values().get(i), child(other, Integer.toString(i)), otherSets, contents);
      }
    }
  }

  private static Optional<Value> child(Optional<Value> parent, String name) {
    return parent.flatMap(value -> FieldPath.child(value, name));
  }

  /** Sorts the sets within a value, so that a comparison ignores the order of their elements. */
  public Value sorted(Value value) {
    if (!lists.isEmpty() && value instanceof Value.MapValue map) {
      Map<String, Value> fields = new HashMap<>();
      map.entries().forEach((name, field) -> fields.put(name, sorted(field)));
      return Value.of(fields);
    }
    if (!lists.isEmpty() && value instanceof Value.ListValue list) {
      Stream<Value> elements = list.values().stream().map(this::sorted);
      return Value.of(
          (contains(list) ? elements.sorted(DocumentOrder.INSTANCE) : elements).toList());
    }
    return value;
  }

  /** Returns true if two values differ at most in the order of their sets. */
  public boolean areEqual(Optional<Value> one, Optional<Value> other) {
    return one.equals(other)
        || (!lists.isEmpty() && one.map(this::sorted).equals(other.map(this::sorted)));
  }
}
