package dev.pleach.files;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts the records of a JSON object that is keyed by ids, as Firebase writes such an object, to
 * documents with an {@code _id}. Not thread-safe.
 */
final class KeyedRecords {
  private static final String VALUE_FIELD = "value";

  private final CellList wrapped = new CellList();
  private final CellList unusedKeys = new CellList();

  /**
   * Returns the id for the keys of nested objects. The last key alone may not be unique, and would
   * not tell to which parent the record belongs.
   */
  static String toId(List<String> keys) {
    return String.join("/", keys);
  }

  /** Returns the document for a record. An own {@code _id} of the record has precedence. */
  JsonNode toDocument(List<String> keys, JsonNode value, long line) {
    String id = toId(keys);
    ObjectNode document = JsonFault.MAPPER.createObjectNode().put(Document.ID, id);
    if (!(value instanceof ObjectNode fields) || isTypedValue(fields)) {
      wrapped.add(id, line);
      return document.set(VALUE_FIELD, value);
    }
    if (fields.has(Document.ID) && !fields.get(Document.ID).asText().equals(id)) {
      unusedKeys.add(id, line);
    }
    return document.setAll(fields);
  }

  private static boolean isTypedValue(ObjectNode object) {
    return object.size() == 1 && ApiBridge.isTypeName(object.fieldNames().next());
  }

  /** Returns the notes about the records that are no objects, or that have another id. */
  List<String> notes() {
    List<String> notes = new ArrayList<>();
    if (!wrapped.isEmpty()) {
      notes.add(
          "values that are not objects are stored in the field '%s': %s"
              .formatted(VALUE_FIELD, wrapped.describe()));
    }
    if (!unusedKeys.isEmpty()) {
      notes.add(
          "records with another _id keep that _id, so these keys are not stored: "
              + unusedKeys.describe());
    }
    return notes;
  }
}
