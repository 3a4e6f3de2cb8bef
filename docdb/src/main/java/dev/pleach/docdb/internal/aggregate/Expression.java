package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An aggregation expression, which computes a value from a document. Immutable. */
public interface Expression {
  /** Evaluates this expression on a document. Returns empty if the value is missing. */
  Optional<Value> evaluate(Value document);

  /**
   * Parses {@code "$path"}, {@code "$$ROOT"}, <code>{"$literal": value}</code>, a map or list of
   * expressions, or a constant.
   */
  static Expression parse(Value source) {
    if (source instanceof Value.Text text && text.value().startsWith("$")) {
      return reference(text.value());
    }
    if (source instanceof Value.ListValue list) {
      List<Expression> items = list.values().stream().map(Expression::parse).toList();
      return document ->
          Optional.of(
              Value.of(
                  items.stream().map(one -> one.evaluate(document).orElse(Value.NULL)).toList()));
    }
    if (!PathValues.isObject(source)) {
      return document -> Optional.of(source);
    }
    Map<String, Value> entries = ((Value.MapValue) source).entries();
    Value literal = entries.get("$literal");
    if (literal != null && entries.size() == 1) {
      return document -> Optional.of(literal);
    }
    Map<String, Expression> fields = new LinkedHashMap<>();
    entries.forEach(
        (name, part) -> {
          if (name.startsWith("$")) {
            throw unknownError("operator " + name);
          }
          fields.put(requireName(name), parse(part));
        });
    return map(fields);
  }

  private static Expression reference(String text) {
    if (text.equals("$$ROOT")) {
      return Optional::of;
    }
    if (text.startsWith("$$")) {
      throw unknownError("variable " + text);
    }
    return path(text.substring(1));
  }

  private static InvalidQueryException unknownError(String what) {
    return new InvalidQueryException(
        "unknown "
            + what
            + "; an expression is \"$path\", \"$$ROOT\", a constant, {\"$literal\": value}, or a"
            + " map or list of these");
  }

  /** Validates the name of a field that a stage creates, and returns the name. */
  static String requireName(String name) {
    if (name.isEmpty() || name.startsWith("$") || name.contains(".")) {
      throw new InvalidQueryException(
          "a field name must not be empty, contain a dot or begin with $, got '" + name + "'");
    }
    return name;
  }

  /**
   * Returns an expression that builds a map from the given fields. Fields whose value is missing
   * are omitted.
   */
  static Expression map(Map<String, Expression> fields) {
    return document -> {
      Map<String, Value> values = new LinkedHashMap<>();
      fields.forEach(
          (name, part) -> part.evaluate(document).ifPresent(one -> values.put(name, one)));
      return Optional.of(Value.of(values));
    };
  }

  /**
   * Returns an expression that reads the value at a path. If the path crosses a list, the result is
   * the list of the values found in its elements. A numeric path part is treated as a field name,
   * not as a list index.
   */
  static Expression path(String path) {
    List<String> parts = FieldPath.parse(path).parts();
    return document -> valueAt(document, parts, 0);
  }

  private static Optional<Value> valueAt(Value value, List<String> parts, int depth) {
    if (depth == parts.size()) {
      return Optional.of(value);
    }
    if (value instanceof Value.ListValue list) {
      return Optional.of(
          Value.of(
              list.values().stream()
                  .filter(PathValues::isObject)
                  .flatMap(item -> valueAt(item, parts, depth).stream())
                  .toList()));
    }
    return FieldPath.child(value, parts.get(depth))
        .flatMap(next -> valueAt(next, parts, depth + 1));
  }
}
