package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.List;
import java.util.Optional;

/**
 * A document came into a watched result, changed in it, or left it. Local and remote commits are
 * told alike.
 *
 * @param kind what happened
 * @param id the document's {@code _id}
 * @param before the document as it was in the result, empty if it was not
 * @param after the document as it is in the result, empty if it is not
 * @param isLocal whether this node wrote it; also true of events joined from local and remote
 *     commits of which the last was local
 */
public record ChangeEvent(
    Kind kind, Value id, Optional<Document> before, Optional<Document> after, boolean isLocal) {
  /** What happened to the result. */
  public enum Kind {
    /** A document was inserted, revived, or began to match. */
    ADDED,
    /** A document in the result changed and still matches. */
    CHANGED,
    /** A document was deleted or no longer matches. */
    REMOVED
  }

  /**
   * Returns what changed in a text: apply it to what an editor shows, and {@link
   * TextChange#follow(int, List) follow} it with the cursor. What is no text counts as an empty
   * one.
   */
  public List<TextChange> textChanges(String path) {
    return TextChange.between(text(before, path), text(after, path));
  }

  private static String text(Optional<Document> document, String path) {
    return document.flatMap(one -> one.text(path)).orElse("");
  }
}
