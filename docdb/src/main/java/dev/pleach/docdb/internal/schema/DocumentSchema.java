package dev.pleach.docdb.internal.schema;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Validates documents against a JSON Schema.
 *
 * <p>Every document has an {@code _id}, which most schemas do not mention. The {@code _id} is
 * validated only if the schema mentions it. Otherwise {@code additionalProperties} would reject
 * every document.
 *
 * <p>Immutable and thread-safe.
 */
public final class DocumentSchema {
  private final Value.MapValue source;
  private final Schema schema;
  private final boolean mentionsId;

  /**
   * Compiles a schema.
   *
   * @throws InvalidQueryException if the schema is invalid; the message gives the location and the
   *     problem
   */
  public DocumentSchema(Value.MapValue source) {
    this.source = source;
    this.schema = SchemaReader.read(source);
    this.mentionsId = mentionsId(source);
  }

  private static boolean mentionsId(Value value) {
    if (value instanceof Value.MapValue map) {
      return map.entries().containsKey(FieldPath.ID)
          || map.entries().values().stream().anyMatch(DocumentSchema::mentionsId);
    }
    return value instanceof Value.ListValue list
        ? list.values().stream().anyMatch(DocumentSchema::mentionsId)
        : value.equals(Value.of(FieldPath.ID));
  }

  public Value.MapValue source() {
    return source;
  }

  public List<ValidationError> validate(Value.MapValue document) {
    return schema.validate(
        mentionsId ? document : withoutId(document), new Schema.ValidationContext());
  }

  private static Value withoutId(Value.MapValue document) {
    Map<String, Value> fields = new LinkedHashMap<>(document.entries());
    fields.remove(FieldPath.ID);
    return Value.of(fields);
  }

  /**
   * Verifies that a write introduces no new schema violation. Violations that already existed,
   * because peers wrote them, do not prevent changes to the rest of the document.
   *
   * @throws InvalidDocumentException if there is a new violation; the message names the document
   *     and the violation
   */
  public void validateWrite(
      String collection, Supplier<Optional<Value.MapValue>> before, Value.MapValue after) {
    List<ValidationError> errors = validate(after);
    if (errors.isEmpty()) {
      return;
    }
    List<ValidationError> added =
        ValidationError.added(before.get().map(this::validate).orElse(List.of()), errors);
    if (!added.isEmpty()) {
      throw new InvalidDocumentException(
          "document "
              + Optional.ofNullable(after.entries().get(FieldPath.ID))
                  .map(JsonText::abbreviated)
                  .orElse("")
              + " would violate the schema of collection '"
              + collection
              + "': "
              + ValidationError.summarize(added));
    }
  }
}
