package dev.pleach.replica;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import java.util.List;

/**
 * Describes what a document is waiting for. The document shows its last complete state meanwhile.
 *
 * @param document the waiting document
 * @param ancestors the missing commits that received commits link to, sorted. The missing commits
 *     may have missing ancestors too, which this device cannot know yet
 * @param awaitsTransaction whether this device has only a part of a transaction that changes the
 *     document
 * @param transactionScopes the scopes of the missing parts that the document refers to directly
 */
public record MissingData(
    DocumentId document,
    List<Cid> ancestors,
    boolean awaitsTransaction,
    List<ScopeId> transactionScopes) {
  /** Copies the lists. */
  public MissingData {
    ancestors = List.copyOf(ancestors);
    transactionScopes = List.copyOf(transactionScopes);
  }
}
