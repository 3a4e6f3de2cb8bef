package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.Map;
import java.util.Optional;

/**
 * Validates the literal values that filters and updates compare against.
 *
 * <p>An operator or a dotted path inside a literal would be compared with field names. The
 * comparison would never succeed, because a document cannot be given such a field name. The
 * condition would then match nothing and its negation would match everything, so such a literal is
 * rejected.
 */
public final class OperandValidator {
  private OperandValidator() {}

  /**
   * A field name that is not allowed in a document, together with the path of the map that contains
   * the name.
   */
  private record InvalidName(String path, String name) {}

  /**
   * Returns the operand if the operand contains neither an operator nor a dotted path.
   *
   * @param path the path of the field that the operand is compared with
   * @throws InvalidQueryException otherwise; the message names the operator or path, and shows the
   *     correct form
   */
  public static Value require(String path, Value operand) {
    findInvalidName(path, operand)
        .ifPresent(
            found -> {
              String name = found.name();
              String remedy =
                  name.startsWith("$")
                      ? "{\"" + found.path() + "\": {\"" + name + "\": ...}}"
                      : "{\"" + found.path() + "." + name + "\": ...}";
              throw invalidOperand(
                  path, name, "write " + remedy + "; use $and, $or or $nor to combine filters");
            });
    return operand;
  }

  /**
   * Validates an operand that an update compares with the elements of a list. The rules are those
   * of {@link #require}.
   */
  public static Value requireElement(Value operand) {
    findInvalidName("element", operand)
        .ifPresent(
            found -> {
              String remedy = "operators are written as in {\"$pull\": {\"scores\": {\"$gt\": 1}}}";
              throw invalidOperand(found.path(), found.name(), remedy);
            });
    return operand;
  }

  private static InvalidQueryException invalidOperand(String path, String name, String remedy) {
    return name.startsWith("$") && !FilterParser.isOperator(name)
        ? FilterParser.unknownOperator(path, name)
        : new InvalidQueryException(
            "at '"
                + path
                + "': "
                + name
                + " inside a value is compared literally, not evaluated; "
                + remedy);
  }

  private static Optional<InvalidName> findInvalidName(String path, Value value) {
    if (value instanceof Value.ListValue list) {
      return list.values().stream()
          .flatMap(item -> findInvalidName(path, item).stream())
          .findFirst();
    }
    if (value instanceof Value.MapValue map && !TypedValue.isTyped(map)) {
      for (Map.Entry<String, Value> entry : map.entries().entrySet()) {
        String name = entry.getKey();
        Optional<InvalidName> found =
            name.startsWith("$") || name.indexOf('.') >= 0
                ? Optional.of(new InvalidName(path, name))
                : findInvalidName(path + "." + name, entry.getValue());
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }
}
