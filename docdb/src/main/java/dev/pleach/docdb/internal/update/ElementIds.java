package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.Map;
import java.util.Optional;

/** Objects in lists are known by their field {@code _id} or {@code id}, whatever else changes. */
public final class ElementIds {
  private ElementIds() {}

  /** Returns what stands for an element with an id; it is equal to nothing that is stored. */
  public static Optional<Value> of(Value element) {
    return FieldPath.step(element, Document.ID)
        .or(() -> FieldPath.step(element, "id"))
        .map(id -> Value.of(Map.of("$element", id)));
  }
}
