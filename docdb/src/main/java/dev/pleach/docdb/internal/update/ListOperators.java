package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.filter.FilterParser;
import dev.pleach.docdb.internal.filter.OperandValidator;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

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
      return target -> {
        target.list("$push");
        target.push(added);
      };
    }
    long position = integerModifier("$position", modifiers, Long.MAX_VALUE);
    long slice = integerModifier("$slice", modifiers, Long.MAX_VALUE);
    Value sort = modifiers.get("$sort");
    if (sort == null) {
      return target -> pushAt(target, added, position, slice);
    }
    Comparator<Value> order = SortOrder.ofElements(sort, QueryOrder.SIMPLE);
    return target ->
        new SortedPush(target)
            .add(added, insertionIndex(position, target.list("$push").size()), order, slice);
  }

  private static int insertionIndex(long position, int size) {
    return (int) (position < 0 ? Math.max(0, size + position) : Math.min(size, position));
  }

  /**
   * Inserts values, then retains only the first {@code slice} elements, or the last elements if
   * {@code slice} is negative.
   */
  private static void pushAt(UpdateTarget target, List<Value> added, long position, long slice) {
    int size = target.list("$push").size();
    target.insert(insertionIndex(position, size), added);
    int newSize = size + added.size();
    int retained =
        (int) Math.min(newSize, slice < 0 ? -Math.max(slice, -Integer.MAX_VALUE) : slice);
    target.remove(slice < 0 ? 0 : retained, newSize - retained);
  }

  static UpdateAction addToSet(Value operand) {
    List<Value> added = each(operand, modifiers("$addToSet", operand, ADD_MODIFIERS));
    return new Union(added);
  }

  /** Adds the values that a list lacks. */
  private record Union(List<Value> added) implements UpdateAction {
    @Override
    public void apply(UpdateTarget target) {
      evaluate(target::current).apply(target);
    }

    @Override
    public UpdateAction evaluate(Supplier<Optional<Value>> current) {
      TreeSet<Value> members = new TreeSet<>(DocumentOrder.INSTANCE);
      if (current.get().orElse(Value.NULL) instanceof Value.ListValue list) {
        members.addAll(list.values());
      }
      List<Value> absent = added.stream().filter(members::add).toList();
      return target -> {
        target.list("$addToSet"); // Throws if the value is not a list.
        target.pushOnce(absent);
      };
    }
  }

  /**
   * Parses {@code $move}, which moves one element. A negative index counts from the end of the
   * list. A destination beyond the end means the end.
   */
  static UpdateAction move(Value operand) {
    if (!(operand instanceof Value.MapValue map)
        || !map.entries().keySet().equals(MOVE_MODIFIERS)) {
      throw new InvalidQueryException(
          "$move takes {\"$from\": index, \"$to\": index}, got " + JsonText.abbreviated(operand));
    }
    long from = integerModifier("$from", map.entries(), 0);
    long to = integerModifier("$to", map.entries(), 0);
    return target -> {
      int size = target.list("$move").size();
      long source = from < 0 ? size + from : from;
      if (source < 0 || source >= size) {
        throw target.invalidUpdate(
            "$move from " + from + " is out of range; the list has " + size + " elements");
      }
      long destination = to < 0 ? Math.max(0, size + to) : Math.min(size - 1, to);
      target.move((int) source, (int) destination);
    };
  }

  static UpdateAction pop(Value operand) {
    boolean isLast = operand.equals(Value.of(1L));
    if (!isLast && !operand.equals(Value.of(-1L))) {
      throw new InvalidQueryException(
          "$pop takes 1 (the last) or -1 (the first), got " + JsonText.abbreviated(operand));
    }
    return target -> {
      int size = target.list("$pop").size();
      if (size > 0) {
        target.remove(isLast ? size - 1 : 0, 1);
      }
    };
  }

  static UpdateAction pull(Value operand) {
    Predicate<Value> test = FilterParser.elementTest(operand, QueryContext.UNBOUND);
    return new Removal("$pull", test);
  }

  static UpdateAction pullAll(Value operand) {
    TreeSet<Value> values = new TreeSet<>(DocumentOrder.INSTANCE);
    values.addAll(FilterParser.list("$pullAll", OperandValidator.requireElement(operand)));
    return new Removal("$pullAll", values::contains);
  }

  /** Removes the matching elements of a list. */
  private record Removal(String operator, Predicate<Value> test) implements UpdateAction {
    @Override
    public void apply(UpdateTarget target) {
      evaluate(target::current).apply(target);
    }

    @Override
    public UpdateAction evaluate(Supplier<Optional<Value>> current) {
      List<Integer> indexes = new ArrayList<>();
      if (current.get().orElse(Value.NULL) instanceof Value.ListValue list) {
        // Removing from the end keeps the earlier indexes valid.
        for (int i = list.values().size() - 1; i >= 0; i--) {
          QueryCancellation.check();
          if (test.test(list.values().get(i))) {
            indexes.add(i);
          }
        }
      }
      return target -> {
        target.list(operator); // Throws if the value is not a list.
        indexes.forEach(index -> target.remove(index, 1));
      };
    }
  }

  /**
   * Returns the modifiers of an operand, or an empty map if the operand is a plain value to add.
   */
  private static Map<String, Value> modifiers(String operator, Value operand, Set<String> allowed) {
    if (!(operand instanceof Value.MapValue map) || !map.entries().containsKey("$each")) {
      return Map.of();
    }
    for (String key : map.entries().keySet()) {
      if (!allowed.contains(key)) {
        throw new InvalidQueryException(
            operator + " has no modifier " + key + "; it takes " + new TreeSet<>(allowed));
      }
    }
    return map.entries();
  }

  private static List<Value> each(Value operand, Map<String, Value> modifiers) {
    Value each = modifiers.get("$each");
    List<Value> added =
        each == null ? List.of(operand) : new ArrayList<>(FilterParser.list("$each", each));
    DocumentLimits.requireValue(Value.of(added));
    return List.copyOf(added);
  }

  private static long integerModifier(
      String modifier, Map<String, Value> modifiers, long defaultValue) {
    Value value = modifiers.get(modifier);
    if (value == null) {
      return defaultValue;
    }
    if (value instanceof Value.Int number && number.isInt64()) {
      return number.int64();
    }
    throw new InvalidQueryException(
        modifier + " takes an integer, got " + JsonText.abbreviated(value));
  }
}
