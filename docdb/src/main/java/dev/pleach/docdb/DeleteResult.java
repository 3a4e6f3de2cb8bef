package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import java.util.List;

/**
 * The result of a delete whose changes are durable.
 *
 * @param deletedCount the number of documents that matched and were deleted
 * @param commits the CIDs of the blocks that were written
 */
public record DeleteResult(long deletedCount, List<Cid> commits) implements WriteResult {
  static final DeleteResult NOTHING = new DeleteResult(0, List.of());

  /** Creates a result with an immutable copy of the list. */
  public DeleteResult {
    commits = List.copyOf(commits);
  }
}
