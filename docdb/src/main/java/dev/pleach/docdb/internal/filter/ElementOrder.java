package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Parses the operand of {@code $sort} into an order for the elements of a list. */
public final class ElementOrder {
  private ElementOrder() {}

  /** Parses 1, -1, a map from one path to 1 or -1, or a list of such maps. */
  public static Comparator<Value> parse(Value operand) {
    if (operand instanceof Value.Int) {
      return isAscending(operand) ? DocumentOrder.INSTANCE : DocumentOrder.INSTANCE.reversed();
    }
    return ApiBridge.order(parsePaths(operand))::compare;
  }

  /** Parses a map from one path to 1 or -1, or a list of such maps. */
  public static Sort parsePaths(Value operand) {
    List<Value> keys = operand instanceof Value.ListValue list ? list.values() : List.of(operand);
    Sort sort = Sort.BY_ID;
    for (Value key : keys) {
      if (!(key instanceof Value.MapValue map) || map.entries().size() != 1) {
        throw invalidSort(operand);
      }
      Map.Entry<String, Value> entry = map.entries().entrySet().iterator().next();
      sort =
          isAscending(entry.getValue())
              ? sort.thenAscending(entry.getKey())
              : sort.thenDescending(entry.getKey());
    }
    return sort;
  }

  private static boolean isAscending(Value direction) {
    if (!direction.equals(Value.of(1L)) && !direction.equals(Value.of(-1L))) {
      throw invalidSort(direction);
    }
    return direction.equals(Value.of(1L));
  }

  private static InvalidQueryException invalidSort(Value operand) {
    return new InvalidQueryException(
        "a sort takes 1, -1, {\"path\": 1} or, because the fields of a document are"
            + " unordered, a list such as [{\"first\": -1}, {\"second\": 1}]; got "
            + JsonText.abbreviated(operand));
  }
}
