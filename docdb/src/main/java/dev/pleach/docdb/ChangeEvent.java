package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.List;
import java.util.Optional;

/**
 * A notification that a document entered, changed within, or left the set of documents that a watch
 * matches. Local and remote commits produce the same events.
 *
 * @param kind the type of change
 * @param id the {@code _id} of the document
 * @param before the document before the change, or empty if the document was not in the watched set
 * @param after the document after the change, or empty if the document is no longer in the watched
 *     set
 * @param isLocal whether this node made the change; an event that coalesces local and remote
 *     commits is local if the last of those commits was local
 */
public record ChangeEvent(
    Kind kind, Value id, Optional<Document> before, Optional<Document> after, boolean isLocal) {
  /** The type of change to the watched set of documents. */
  public enum Kind {
    /** A document was inserted, reappeared after a deletion, or started to match the filter. */
    ADDED,
    /** A document changed and still matches the filter. */
    CHANGED,
    /** A document was deleted or no longer matches the filter. */
    REMOVED
  }

  /**
   * Returns the changes that this event made to the string at a path. An editor can apply the
   * changes to the displayed text, and move its cursor with {@link TextChange#follow(int, List)}. A
   * value that is missing or is not a string is treated as an empty string.
   */
  public List<TextChange> textChanges(String path) {
    return TextChange.between(text(before, path), text(after, path));
  }

  private static String text(Optional<Document> document, String path) {
    return document.flatMap(one -> one.text(path)).orElse("");
  }
}
