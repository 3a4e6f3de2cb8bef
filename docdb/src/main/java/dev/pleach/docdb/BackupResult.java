package dev.pleach.docdb;

import java.util.List;

/**
 * A summary of the contents of a backup that was written.
 *
 * @param documents the number of documents, including deleted documents and the internal documents
 *     that list collections, members and erasures
 * @param blocks the number of commits of those documents
 * @param warnings one message for each private database in which restoring the backup will not
 *     grant membership, because this device is not allowed to invite
 */
public record BackupResult(long documents, long blocks, List<String> warnings) {
  /** Creates a result with an immutable copy of the list. */
  public BackupResult {
    warnings = List.copyOf(warnings);
  }
}
