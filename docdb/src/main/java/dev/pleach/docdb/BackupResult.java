package dev.pleach.docdb;

import java.util.List;

/**
 * A summary of the contents of a backup that was written.
 *
 * @param documents the number of documents, including deleted documents and the internal documents
 *     that list collections, members and erasures
 * @param blocks the number of commits of those documents
 * @param warnings what the backup lacks, with the remedy: the collections and attachments that are
 *     not completely on this device, and the invite for a private database in which this device may
 *     not invite
 */
public record BackupResult(long documents, long blocks, List<String> warnings) {
  /** Creates a result with an immutable copy of the list. */
  public BackupResult {
    warnings = List.copyOf(warnings);
  }
}
