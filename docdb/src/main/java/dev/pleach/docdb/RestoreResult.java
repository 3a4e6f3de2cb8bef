package dev.pleach.docdb;

import java.util.List;

/**
 * What a backup has brought.
 *
 * @param databases those of the backup, which are joined now
 * @param documents as in {@link BackupResult}
 * @param blocks their commits
 * @param added of these, those that were not here
 */
public record RestoreResult(List<Database> databases, long documents, long blocks, long added) {
  /** Copies the list. */
  public RestoreResult {
    databases = List.copyOf(databases);
  }
}
