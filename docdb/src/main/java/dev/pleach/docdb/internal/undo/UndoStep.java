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

/** The writes that are taken back together. For one thread at a time. */
public final class UndoStep {
  /** Of each document its parts, oldest first: several if others have written in between. */
  private final Map<DocumentName, List<Part>> documents = new LinkedHashMap<>();

  private boolean hasTransaction;

  /**
   * What was written to one document.
   *
   * @param first its name for edits
   * @param name the name that held it then
   */
  public record Part(
      CollectionScope scope,
      CollectionSchema schema,
      DocumentName first,
      DocumentName name,
      Reversible change) {
    /** True if it was erased, its history forgotten, or its collection dropped. */
    public boolean isGone() {
      return scope.isClosed() || !scope.naming().current(first).equals(name);
    }
  }

  public void add(List<Part> parts, boolean isTransaction) {
    parts.forEach(this::add);
    hasTransaction |= isTransaction;
  }

  /** True if it is taken back in all its documents or in none. */
  public boolean hasTransaction() {
    return hasTransaction;
  }

  private void add(Part part) {
    List<Part> parts = documents.computeIfAbsent(part.name(), any -> new ArrayList<>(1));
    Optional<Reversible> joined =
        parts.isEmpty()
            ? Optional.empty()
            : parts.get(parts.size() - 1).change().joined(part.change());
    if (joined.isPresent()) {
      parts.set(
          parts.size() - 1,
          new Part(part.scope(), part.schema(), part.first(), part.name(), joined.get()));
    } else {
      parts.add(part);
    }
  }

  public boolean has(DocumentName name) {
    return documents.containsKey(name);
  }

  /** Returns the parts in the order in which they are taken back. */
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
