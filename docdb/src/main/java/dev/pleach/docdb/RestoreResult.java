package dev.pleach.docdb;

import java.util.List;

/**
 * A summary of the data that was restored from a backup.
 *
 * @param databases the databases in the backup, which this node has now joined
 * @param documents the number of documents in the backup, counted as in {@link BackupResult}
 * @param blocks the number of commits of those documents
 * @param added the number of commits that this node did not have before
 */
public record RestoreResult(List<Database> databases, long documents, long blocks, long added) {
  /** Creates a result with an immutable copy of the list. */
  public RestoreResult {
    databases = List.copyOf(databases);
  }
}
