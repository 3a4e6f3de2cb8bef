package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import java.util.List;

/**
 * A transaction is committed, durably.
 *
 * @param commits the blocks written; none if it changed nothing
 */
public record TransactionResult(List<Cid> commits) implements WriteResult {
  /** Copies the list. */
  public TransactionResult {
    commits = List.copyOf(commits);
  }
}
