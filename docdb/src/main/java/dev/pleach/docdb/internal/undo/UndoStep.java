package dev.pleach.docdb.internal.undo;

import dev.pleach.crdt.Reversible;
import dev.pleach.dag.DocumentName;
import dev.pleach.docdb.internal.schema.CollectionSchema;
import dev.pleach.docdb.internal.store.CollectionScope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A group of writes that are undone together. Not thread-safe. */
public final class UndoStep {
  /**
   * The parts of each document, oldest first. A document has several parts if other writers changed
   * it between the writes of this step, or if the step deletes or restores the document.
   */
  private final Map<DocumentName, List<Part>> documents = new LinkedHashMap<>();

  private boolean hasTransaction;

  /**
   * A reversible change to one document.
   *
   * @param originalName the original name of the document, which edits use
   * @param name the name under which the document was stored at the time of the change
   */
  public record Part(
      CollectionScope scope,
      CollectionSchema schema,
      DocumentName originalName,
      DocumentName name,
      Reversible change) {
    /** Returns true if the document was erased after the change. */
    public boolean isErased() {
      return !scope.idMapper().resolve(originalName).equals(name);
    }
  }

  public void add(List<Part> parts, boolean isTransaction) {
    parts.forEach(this::add);
    hasTransaction |= isTransaction;
  }

  /**
   * Returns true if the step contains a transaction, and must therefore be undone in all its
   * documents or in none.
   */
  public boolean hasTransaction() {
    return hasTransaction;
  }

  private void add(Part part) {
    List<Part> parts = documents.computeIfAbsent(part.name(), _ -> new ArrayList<>(1));
    Optional<Reversible> merged =
        parts.isEmpty() || parts.get(parts.size() - 1).change().mustStayApartFrom(part.change())
            ? Optional.empty()
            : parts.get(parts.size() - 1).change().joined(part.change());
    if (merged.isPresent()) {
      parts.set(
          parts.size() - 1,
          new Part(part.scope(), part.schema(), part.originalName(), part.name(), merged.get()));
    } else {
      parts.add(part);
    }
  }

  public boolean has(DocumentName name) {
    return documents.containsKey(name);
  }

  /** Returns the parts in the order in which they are undone. */
  public List<Part> newestFirst() {
    List<Part> all = new ArrayList<>();
    for (List<Part> parts : documents.values()) {
      for (int i = parts.size() - 1; i >= 0; i--) {
        all.add(parts.get(i));
      }
    }
    return all;
  }
}
