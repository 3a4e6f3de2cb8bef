package dev.pleach.docdb.internal.schema;

import dev.pleach.dag.Hex;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Maps document values to the types of JSON Schema. Dates, UUIDs, ObjectIds, bytes and links are
 * strings, and decimals are numbers. A schema that was written for plain JSON therefore also
 * accepts documents with typed values.
 */
public final class SchemaTypes {
  static final String NAMES = "array, boolean, integer, null, number, object, string";

  private SchemaTypes() {}

  /** Returns the predicate for a JSON Schema type, or empty if no type has the given name. */
  static Optional<Predicate<Value>> predicateFor(String name) {
    return Optional.ofNullable(
        switch (name) {
          case "array" -> value -> value.kind() == Value.Kind.LIST;
          case "boolean" -> value -> value.kind() == Value.Kind.BOOL;
          case "integer" -> SchemaTypes::isInteger;
          case "null" -> value -> value.kind() == Value.Kind.NULL;
          case "number" -> value -> TypedValue.number(value).isPresent();
          case "object" -> PathValues::isObject;
          case "string" -> value -> text(value).isPresent();
          default -> null;
        });
  }

  private static boolean isInteger(Value value) {
    return TypedValue.printedNumber(value)
        .filter(number -> number.signum() == 0 || number.stripTrailingZeros().scale() <= 0)
        .isPresent();
  }

  static boolean isScalar(Value value) {
    return value.kind() != Value.Kind.LIST && !PathValues.isObject(value);
  }

  /**
   * Returns the string form of a value that JSON Schema treats as a string, and empty for any other
   * value.
   */
  static Optional<String> text(Value value) {
    return switch (value.kind()) {
      case TEXT -> Optional.of(((Value.Text) value).value());
      case BYTES ->
          Optional.of(Base64.getEncoder().encodeToString(((Value.ByteString) value).bytes()));
      case LINK -> Optional.of(((Value.Link) value).cid().toString());
      case MAP ->
          TypedValue.instant(value)
              .map(Object::toString)
              .or(() -> TypedValue.uuid(value).map(Object::toString))
              .or(() -> TypedValue.objectId(value).map(Hex::format));
      default -> Optional.empty();
    };
  }

  /** Returns true if two values are equal according to JSON Schema. For example, 1 equals 1.0. */
  static boolean equal(Value left, Value right) {
    Optional<String> text = text(left);
    return text.isPresent() ? text.equals(text(right)) : DocumentOrder.equal(left, right);
  }
}
