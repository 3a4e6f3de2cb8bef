package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.Map;
import java.util.Optional;

/**
 * Checks of the values that filters and updates compare with. An operator or a dotted path that
 * stands within a value would be compared with the names of fields and equal none, as no document
 * can be given such a name. So the condition would match nothing, and its negation everything.
 */
public final class Operands {
  private Operands() {}

  /** A name that no document can be given, and the path of the map that it stands in. */
  private record Misplaced(String path, String name) {}

  /**
   * Returns the value if there is neither an operator nor a dotted path in it.
   *
   * @param path where the value is compared
   * @throws InvalidQueryException naming what there is, and where it belongs
   */
  public static Value require(String path, Value operand) {
    find(path, operand)
        .ifPresent(
            found -> {
              String name = found.name();
              String remedy =
                  name.startsWith("$")
                      ? "{\"" + found.path() + "\": {\"" + name + "\": ...}}"
                      : "{\"" + found.path() + "." + name + "\": ...}";
              throw wrong(path, name, "write " + remedy + "; $and, $or and $nor join filters");
            });
    return operand;
  }

  /**
   * As {@link #require}, of what is compared with the elements of a list that an update changes.
   */
  public static Value requireElement(Value operand) {
    find("element", operand)
        .ifPresent(
            found -> {
              String remedy = "{\"$pull\": {\"scores\": {\"$gt\": 1}}} takes operators";
              throw wrong(found.path(), found.name(), remedy);
            });
    return operand;
  }

  private static InvalidQueryException wrong(String path, String name, String remedy) {
    return name.startsWith("$") && !FilterParser.isOperator(name)
        ? FilterParser.unknown(path, name)
        : new InvalidQueryException(
            "at '" + path + "': " + name + " within a value is compared, not obeyed; " + remedy);
  }

  private static Optional<Misplaced> find(String path, Value value) {
    if (value instanceof Value.ListValue list) {
      return list.values().stream().flatMap(item -> find(path, item).stream()).findFirst();
    }
    if (value instanceof Value.MapValue map && !TypedValue.is(map)) {
      for (Map.Entry<String, Value> entry : map.entries().entrySet()) {
        String name = entry.getKey();
        Optional<Misplaced> found =
            name.startsWith("$") || name.indexOf('.') >= 0
                ? Optional.of(new Misplaced(path, name))
                : find(path + "." + name, entry.getValue());
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }
}
