package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.Map;
import java.util.Optional;

/**
 * Identifies the objects in a list by their {@code _id} or {@code id} field, regardless of changes
 * to their other fields.
 */
public final class ElementIds {
  private ElementIds() {}

  /**
   * Returns the identity key of an element, or empty if the element has no id. The key never equals
   * a stored value.
   */
  public static Optional<Value> of(Value element) {
    return FieldPath.child(element, Document.ID)
        .or(() -> FieldPath.child(element, "id"))
        .map(id -> Value.of(Map.of("$element", id)));
  }
}
