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
 * The values of documents as JSON Schema sees them: dates, UUIDs, ObjectIds, bytes and links are
 * strings, decimals are numbers. So a schema that was written for JSON fits documents with types.
 */
public final class SchemaTypes {
  static final String NAMES = "array, boolean, integer, null, number, object, string";

  private SchemaTypes() {}

  /** Returns the test of a type; empty if there is none of this name. */
  static Optional<Predicate<Value>> test(String name) {
    return Optional.ofNullable(
        switch (name) {
          case "array" -> value -> value.kind() == Value.Kind.LIST;
          case "boolean" -> value -> value.kind() == Value.Kind.BOOL;
          case "integer" -> SchemaTypes::isWhole;
          case "null" -> value -> value.kind() == Value.Kind.NULL;
          case "number" -> value -> TypedValue.number(value).isPresent();
          case "object" -> PathValues::isObject;
          case "string" -> value -> text(value).isPresent();
          default -> null;
        });
  }

  private static boolean isWhole(Value value) {
    return TypedValue.printedNumber(value)
        .filter(number -> number.signum() == 0 || number.stripTrailingZeros().scale() <= 0)
        .isPresent();
  }

  static boolean isScalar(Value value) {
    return value.kind() != Value.Kind.LIST && !PathValues.isObject(value);
  }

  /** Returns the text of whatever is a string in JSON. */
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

  /** Returns true if JSON Schema calls two values equal: 1 and 1.0 are. */
  static boolean equal(Value left, Value right) {
    Optional<String> text = text(left);
    return text.isPresent() ? text.equals(text(right)) : DocumentOrder.equal(left, right);
  }
}
