package dev.pleach.docdb;

import java.util.List;

/**
 * What a backup has.
 *
 * @param documents deleted ones too, and those that list collections, members and erasures
 * @param blocks their commits
 * @param warnings a sentence for each closed database of which it makes nobody a member, since this
 *     device may not invite
 */
public record BackupResult(long documents, long blocks, List<String> warnings) {
  /** Copies the list. */
  public BackupResult {
    warnings = List.copyOf(warnings);
  }
}
