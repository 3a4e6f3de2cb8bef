package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.SetLists;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Relates stored values to the values that an application reads from them. */
record MappedValues(SetLists sets) {
  /**
   * Returns the stored elements as the application reads them. The application's class may have
   * reordered the elements, so a mapped element replaces the stored element at the same index only
   * if the two are consistent.
   */
  List<Value> ofList(List<Value> stored, List<Value> mapped) {
    return mapped.size() != stored.size()
        ? stored
        : IntStream.range(0, stored.size())
            .mapToObj(
                i -> isConsistent(stored.get(i), mapped.get(i)) ? mapped.get(i) : stored.get(i))
            .toList();
  }

  /**
   * Returns the stored elements as members of a set, which may have another order and no
   * duplicates.
   */
  List<Value> ofSet(List<Value> stored, List<Value> mapped) {
    Map<Value, Value> members = new HashMap<>();
    mapped.forEach(member -> members.put(member, member));
    Set<Value> unchanged = new HashSet<>(stored);
    List<Value> converted = mapped.stream().filter(member -> !unchanged.contains(member)).toList();
    List<Value> byIndex = ofList(stored, mapped);
    List<Value> result = new ArrayList<>();
    for (int i = 0; i < stored.size(); i++) {
      Value element = stored.get(i);
      Value member = members.get(members.containsKey(element) ? element : byIndex.get(i));
      result.add(
          member != null
              ? member
              : Stream.concat(converted.stream(), mapped.stream())
                  .filter(one -> isConsistent(element, one))
                  .findFirst()
                  .orElse(element));
    }
    return result;
  }

  /** Returns true if a stored value has a field, at any depth, that the application ignores. */
  static boolean hasUnknownFields(Value stored, Value mapped) {
    if (stored instanceof Value.ListValue one && mapped instanceof Value.ListValue other) {
      // A set may have another order, so an element is compared with every mapped element.
      return !one.equals(other)
          && one.values().stream()
              .anyMatch(
                  item -> other.values().stream().allMatch(read -> hasUnknownFields(item, read)));
    }
    return PathValues.isObject(stored)
        && PathValues.isObject(mapped)
        && ((Value.MapValue) stored)
            .entries().entrySet().stream()
                .anyMatch(
                    field ->
                        FieldPath.child(mapped, field.getKey())
                            .map(known -> hasUnknownFields(field.getValue(), known))
                            .orElse(!field.getValue().equals(Value.NULL)));
  }

  /**
   * A stored null is consistent with any value, because a stored null is also read as a default
   * value.
   */
  private boolean isConsistent(Value stored, Value mapped) {
    if (PathValues.isObject(stored) && PathValues.isObject(mapped)) {
      Map<String, Value> fields = ((Value.MapValue) stored).entries();
      return ((Value.MapValue) mapped)
          .entries().entrySet().stream()
              .allMatch(
                  one ->
                      isConsistent(fields.getOrDefault(one.getKey(), Value.NULL), one.getValue()));
    }
    if (stored instanceof Value.ListValue one && mapped instanceof Value.ListValue other) {
      return sets.contains(other)
          ? new HashSet<>(ofSet(one.values(), other.values())).equals(new HashSet<>(other.values()))
          : ofList(one.values(), other.values()).equals(other.values());
    }
    return stored.equals(Value.NULL)
        || stored.equals(mapped)
        || TypedValue.printedNumber(stored)
            .flatMap(one -> TypedValue.printedNumber(mapped).map(one::compareTo))
            .equals(Optional.of(0));
  }
}
