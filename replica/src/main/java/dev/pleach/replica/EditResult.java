package dev.pleach.replica;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import java.util.List;

/**
 * The result of one durable edit of a request.
 *
 * @param document the edited document
 * @param commits the CIDs of the new blocks, in order; empty if the edit created no op
 * @param after the merged state after the edit
 */
public record EditResult(DocumentId document, List<Cid> commits, DocumentSnapshot after) {
  /** Copies the list. */
  public EditResult {
    commits = List.copyOf(commits);
  }
}
