package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Implements the type names of the {@code $type} operator, which are MongoDB's names plus {@code
 * link} and {@code uuid}.
 */
public final class TypeNames {
  /**
   * Maps each accepted name to the set of types that the name matches, as {@link #of} names those
   * types.
   */
  private static final Map<String, Set<String>> TYPES_BY_NAME = new TreeMap<>();

  static {
    List.of(
            "array",
            "bool",
            "date",
            "dbPointer",
            "decimal",
            "double",
            "int",
            "javascript",
            "javascriptWithScope",
            "link",
            "maxKey",
            "minKey",
            "null",
            "object",
            "objectId",
            "regex",
            "string",
            "symbol",
            "timestamp",
            "undefined",
            "uuid")
        .forEach(name -> TYPES_BY_NAME.put(name, Set.of(name)));
    TYPES_BY_NAME.put("long", Set.of("int"));
    TYPES_BY_NAME.put("number", Set.of("int", "double", "decimal"));
    TYPES_BY_NAME.put("binData", Set.of("binData", "uuid"));
  }

  private TypeNames() {}

  /** Parses a type name, or a list of alternative type names, into a predicate. */
  public static Predicate<Value> parse(Value operand) {
    Set<String> accepted = types(operand);
    return value -> accepted.contains(of(value));
  }

  /** Returns a superset of the {@link PathKeys} of the values that a valid operand accepts. */
  public static KeyRanges keysOf(Value operand) {
    List<KeyRange> ranges = new ArrayList<>();
    for (String type : types(operand)) {
      if (type.equals("array")) {
        return KeyRanges.ALL;
      }
      ranges.add(OrderedKey.ofBracket(DocumentOrder.bracketOfType(type)));
    }
    ranges.add(OrderedKey.ofBracket(DocumentOrder.OPAQUE)); // Opaque values have many type names.
    return KeyRanges.of(ranges);
  }

  private static Set<String> types(Value operand) {
    List<Value> names = operand instanceof Value.ListValue list ? list.values() : List.of(operand);
    Set<String> accepted = new TreeSet<>();
    for (Value name : names) {
      Set<String> types =
          TypeNumbers.toName(name) instanceof Value.Text text
              ? TYPES_BY_NAME.get(text.value())
              : null;
      if (types == null) {
        throw new InvalidQueryException(
            "$type takes one or more of "
                + TYPES_BY_NAME.keySet()
                + ", got "
                + JsonText.abbreviated(name));
      }
      accepted.addAll(types);
    }
    return accepted;
  }

  /** Returns the name of the type of a value. */
  public static String of(Value value) {
    return switch (value.kind()) {
      case NULL -> "null";
      case BOOL -> "bool";
      case INT -> "int";
      case FLOAT -> "double";
      case TEXT -> "string";
      case BYTES -> "binData";
      case LINK -> "link";
      case LIST -> "array";
      case MAP -> ofMap((Value.MapValue) value);
    };
  }

  private static String ofMap(Value.MapValue value) {
    return switch (TypedValue.type(value)) {
      case PLAIN -> "object";
      case DECIMAL -> "decimal";
      case UUID -> "uuid";
      case OBJECT_ID -> "objectId";
      case DATE -> "date";
      case OPAQUE -> ofOpaque(value.entries().keySet());
    };
  }

  private static String ofOpaque(Set<String> names) {
    return switch (String.join(" ", names)) {
      case "$binary" -> "binData";
      case "$code" -> "javascript";
      case "$code $scope" -> "javascriptWithScope";
      case "$numberDecimal" -> "decimal";
      case "$numberDouble" -> "double";
      case "$regularExpression" -> "regex";
      case "$dbPointer", "$maxKey", "$minKey", "$symbol", "$timestamp", "$undefined" ->
          names.iterator().next().substring(1);
      default -> "object"; // A document reference is a convention, not a type.
    };
  }
}
