package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.util.List;

/**
 * The result of durably inserting several documents.
 *
 * @param insertedIds the given or generated {@code _id} of each document, in the order of the
 *     documents
 * @param commits the CIDs of the blocks that were written
 */
public record InsertManyResult(List<Value> insertedIds, List<Cid> commits) implements WriteResult {
  /** Creates a result with immutable copies of the lists. */
  public InsertManyResult {
    insertedIds = List.copyOf(insertedIds);
    commits = List.copyOf(commits);
  }
}
