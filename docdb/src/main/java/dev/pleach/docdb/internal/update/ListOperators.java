package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.filter.ElementOrder;
import dev.pleach.docdb.internal.filter.FilterParser;
import dev.pleach.docdb.internal.filter.OperandValidator;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Implements the update operators for lists. */
final class ListOperators {
  private static final Set<String> PUSH_MODIFIERS = Set.of("$each", "$position", "$slice", "$sort");
  private static final Set<String> ADD_MODIFIERS = Set.of("$each");
  private static final Set<String> MOVE_MODIFIERS = Set.of("$from", "$to");

  private ListOperators() {}

  static UpdateAction push(Value operand) {
    Map<String, Value> modifiers = modifiers("$push", operand, PUSH_MODIFIERS);
    List<Value> added = each(operand, modifiers);
    if (modifiers.size() < 2) {
      return place -> {
        place.list("$push");
        place.push(added);
      };
    }
    long position = whole("$position", modifiers, Long.MAX_VALUE);
    long slice = whole("$slice", modifiers, Long.MAX_VALUE);
    Value sort = modifiers.get("$sort");
    if (sort == null) {
      return place -> pushAt(place, added, position, slice);
    }
    Comparator<Value> order = ElementOrder.parse(sort);
    return place ->
        new SortedPush(place).add(added, from(position, place.list("$push").size()), order, slice);
  }

  private static int from(long position, int size) {
    return (int) (position < 0 ? Math.max(0, size + position) : Math.min(size, position));
  }

  /**
   * Inserts values, then retains only the first {@code slice} elements, or the last elements if
   * {@code slice} is negative.
   */
  private static void pushAt(UpdateTarget place, List<Value> added, long position, long slice) {
    int size = place.list("$push").size();
    place.insert(from(position, size), added);
    int grown = size + added.size();
    int kept = (int) Math.min(grown, slice < 0 ? -Math.max(slice, -Integer.MAX_VALUE) : slice);
    place.remove(slice < 0 ? 0 : kept, grown - kept);
  }

  static UpdateAction addToSet(Value operand) {
    List<Value> added = each(operand, modifiers("$addToSet", operand, ADD_MODIFIERS));
    return place -> {
      TreeSet<Value> there = new TreeSet<>(DocumentOrder.INSTANCE);
      there.addAll(place.list("$addToSet"));
      place.pushOnce(added.stream().filter(there::add).toList());
    };
  }

  /**
   * Parses {@code $move}, which moves one element. A negative index counts from the end of the
   * list. A destination beyond the end means the end.
   */
  static UpdateAction move(Value operand) {
    if (!(operand instanceof Value.MapValue map)
        || !map.entries().keySet().equals(MOVE_MODIFIERS)) {
      throw new InvalidQueryException(
          "$move takes {\"$from\": index, \"$to\": index}, got " + JsonText.shown(operand));
    }
    long from = whole("$from", map.entries(), 0);
    long to = whole("$to", map.entries(), 0);
    return place -> {
      int size = place.list("$move").size();
      long source = from < 0 ? size + from : from;
      if (source < 0 || source >= size) {
        throw place.wrong(
            "$move from " + from + " is out of range; the list has " + size + " elements");
      }
      long target = to < 0 ? Math.max(0, size + to) : Math.min(size - 1, to);
      place.move((int) source, (int) target);
    };
  }

  static UpdateAction pop(Value operand) {
    boolean isLast = operand.equals(Value.of(1L));
    if (!isLast && !operand.equals(Value.of(-1L))) {
      throw new InvalidQueryException(
          "$pop takes 1 (the last) or -1 (the first), got " + JsonText.shown(operand));
    }
    return place -> {
      int size = place.list("$pop").size();
      if (size > 0) {
        place.remove(isLast ? size - 1 : 0, 1);
      }
    };
  }

  static UpdateAction pull(Value operand) {
    Predicate<Value> test = FilterParser.elementTest(operand);
    return place -> removeAll(place, "$pull", test);
  }

  static UpdateAction pullAll(Value operand) {
    TreeSet<Value> values = new TreeSet<>(DocumentOrder.INSTANCE);
    values.addAll(FilterParser.list("$pullAll", OperandValidator.requireElement(operand)));
    return place -> removeAll(place, "$pullAll", values::contains);
  }

  /**
   * Removes the matching elements from the end of the list backwards, so that earlier indexes stay
   * valid.
   */
  private static void removeAll(UpdateTarget place, String operator, Predicate<Value> test) {
    List<Value> values = place.list(operator);
    for (int i = values.size() - 1; i >= 0; i--) {
      if (test.test(values.get(i))) {
        place.remove(i, 1);
      }
    }
  }

  /**
   * Returns the modifiers of an operand, or an empty map if the operand is a plain value to add.
   */
  private static Map<String, Value> modifiers(String operator, Value operand, Set<String> known) {
    if (!(operand instanceof Value.MapValue map) || !map.entries().containsKey("$each")) {
      return Map.of();
    }
    for (String key : map.entries().keySet()) {
      if (!known.contains(key)) {
        throw new InvalidQueryException(
            operator + " has no modifier " + key + "; it takes " + new TreeSet<>(known));
      }
    }
    return map.entries();
  }

  private static List<Value> each(Value operand, Map<String, Value> modifiers) {
    Value each = modifiers.get("$each");
    List<Value> added =
        each == null ? List.of(operand) : new ArrayList<>(FilterParser.list("$each", each));
    Stored.requireValue(Value.of(added));
    return List.copyOf(added);
  }

  private static long whole(String modifier, Map<String, Value> modifiers, long absent) {
    Value value = modifiers.get(modifier);
    if (value == null) {
      return absent;
    }
    if (value instanceof Value.Int number && number.isInt64()) {
      return number.int64();
    }
    throw new InvalidQueryException(modifier + " takes an integer, got " + JsonText.shown(value));
  }
}
