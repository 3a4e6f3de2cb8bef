package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.List;

/**
 * One edit in the sequence that transforms the previous result of a {@linkplain Find#watch watched
 * query} into the next result. The indexes are zero-based, and refer to the list after all
 * preceding edits have been applied.
 *
 * @param kind the type of edit
 * @param id the {@code _id} of the document, even if a projection omits that field
 * @param from the index of the document before the edit, or -1 if the document is inserted
 * @param to the index of the document after the edit, or -1 if the document is removed
 * @param document the current document; for a removed document, the version that was last delivered
 */
public record ResultChange(Kind kind, Value id, int from, int to, Document document) {
  /**
   * The type of edit to the result list. The edits in one notification are ordered like these
   * constants.
   */
  public enum Kind {
    /** The document at index {@code from} is removed. */
    REMOVED,
    /** The document at index {@code from} is removed, and then inserted at index {@code to}. */
    MOVED,
    /** A document is inserted at index {@code to}. */
    INSERTED,
    /**
     * The document at index {@code to}, which equals {@code from}, has new content. A preceding
     * edit may also have moved the document.
     */
    UPDATED
  }

  /** Applies this edit to a mutable list. */
  public void applyTo(List<Document> list) {
    if (kind == Kind.UPDATED) {
      list.set(to, document);
      return;
    }
    if (kind != Kind.INSERTED) {
      list.remove(from);
    }
    if (kind != Kind.REMOVED) {
      list.add(to, document);
    }
  }
}
