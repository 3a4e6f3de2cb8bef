package dev.pleach.docdb;

import java.util.List;

/**
 * A summary of the data that was restored from a backup.
 *
 * @param databases the databases in the backup, which this node has now joined
 * @param documents the number of documents in the backup, counted as in {@link BackupResult}
 * @param blocks the number of commits of those documents
 * @param added the number of commits that this node did not have before
 * @param deleted the number of the backup's documents that stay deleted, because they were deleted
 *     after the backup
 * @param newer the number of the backup's documents that keep changes from after the backup
 * @param warnings what was not restored, with the reason: the membership in a private database, the
 *     name of a database, collections that the archive lacks, dropped collections, erased, deleted
 *     and newer documents, and the index of the attachments
 */
public record RestoreResult(
    List<Database> databases,
    long documents,
    long blocks,
    long added,
    long deleted,
    long newer,
    List<String> warnings) {
  /** Creates a result with immutable copies of the lists. */
  public RestoreResult {
    databases = List.copyOf(databases);
    warnings = List.copyOf(warnings);
  }
}
