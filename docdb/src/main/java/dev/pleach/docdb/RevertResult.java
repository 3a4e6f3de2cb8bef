package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import java.util.List;

/**
 * The result of {@link Database#revert(WriteResult)}. A revert is a write, and can be reverted in
 * turn.
 *
 * @param outcome whether all, some or none of the documents have changed; never {@link
 *     UndoResult#NO_STEP}
 * @param commits the blocks that were written
 */
public record RevertResult(UndoResult outcome, List<Cid> commits) implements WriteResult {
  /** Copies the list. */
  public RevertResult {
    commits = List.copyOf(commits);
  }
}
