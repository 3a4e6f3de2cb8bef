package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import java.util.List;

/**
 * The result of a transaction that was committed durably.
 *
 * @param commits the CIDs of the blocks that were written; empty if the transaction changed nothing
 */
public record TransactionResult(List<Cid> commits) implements WriteResult {
  /** Creates a result with an immutable copy of the list. */
  public TransactionResult {
    commits = List.copyOf(commits);
  }
}
