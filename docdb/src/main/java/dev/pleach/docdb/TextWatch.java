package dev.pleach.docdb;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** Connects an editor to a text: reports its versions, and applies edits to them. Thread-safe. */
public interface TextWatch extends Watch {
  /**
   * Applies edits if a version is still the latest, and returns when the edits are durable. Creates
   * the document only if this watch has never seen the document.
   *
   * @param edits the edits in the form of {@link Update#editText(String, List)}
   * @return the resulting version, or empty if the text has changed and nothing was written. In
   *     that case, adjust the positions to the patches of the next events, and call this method
   *     again
   * @throws InvalidQueryException if a position does not exist, or the field has another type
   * @throws IllegalStateException if the document was deleted, or this watch is closed
   */
  OptionalLong edit(long version, List<Document> edits);

  /** Applies edits without blocking. See {@link #edit}. */
  CompletionStage<OptionalLong> editAsync(long version, List<Document> edits);
}
