package dev.pleach.docdb;

import dev.pleach.replica.Coverage;
import java.util.List;
import java.util.Optional;

/**
 * The documents that a fetch or a remote query has found.
 *
 * @param documents the documents, in the order of their {@code _id}
 * @param coverage states whether documents may be missing or outdated, and why
 */
public record RemoteResult(List<Document> documents, Coverage coverage) {
  /** Copies the list. */
  public RemoteResult {
    documents = List.copyOf(documents);
  }

  /**
   * Returns true if a device with the whole collection has answered. An empty result then means
   * that no document matches.
   */
  public boolean isComplete() {
    return coverage.isComplete();
  }

  /** Returns the first document, which is the only one after a fetch. */
  public Optional<Document> first() {
    return documents.stream().findFirst();
  }
}
