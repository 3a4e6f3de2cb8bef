package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.List;

/**
 * One step from the last result of a {@linkplain Find#watch watched query} to the next. Its indexes
 * count from 0, in the list as the steps before it have left it.
 *
 * @param kind what happens
 * @param id the document's {@code _id}, also where a projection leaves that out
 * @param from where the document is before the step; -1 if it is inserted
 * @param to where it is after the step; -1 if it is removed
 * @param document the document as it is now; if it is removed, as it was told last
 */
public record ResultChange(Kind kind, Value id, int from, int to, Document document) {
  /** What happens to the list. The steps of one call come in this order. */
  public enum Kind {
    /** A document is taken out at {@code from}. */
    REMOVED,
    /** A document is taken out at {@code from}, and then put in at {@code to}. */
    MOVED,
    /** A document is put in at {@code to}. */
    INSERTED,
    /** The document at {@code to}, which is {@code from} too, has other content; moved or not. */
    UPDATED
  }

  /** Makes this step in a list. */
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
