package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.util.List;

/**
 * The result of durably inserting one document.
 *
 * @param insertedId the given or generated {@code _id} of the document
 * @param commits the CIDs of the blocks that were written
 */
public record InsertOneResult(Value insertedId, List<Cid> commits) implements WriteResult {
  /** Creates a result with an immutable copy of the list. */
  public InsertOneResult {
    commits = List.copyOf(commits);
  }
}
