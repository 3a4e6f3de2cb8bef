package dev.pleach.replica;

import dev.pleach.dag.DocumentId;
import java.util.List;

/**
 * One page of a scope's change feed: the documents for which the store has received new blocks,
 * from any author.
 *
 * @param documents the changed documents, each listed once, in the order of their latest change;
 *     empty if nothing has changed
 * @param next the position from which to continue after processing these documents
 */
public record Changes(List<DocumentId> documents, Position next) {
  /** The maximum number of documents in one page. */
  public static final int DOCUMENTS_MAX = 10_000;

  /** Copies the list. */
  public Changes {
    documents = List.copyOf(documents);
  }
}
