package dev.pleach.docdb;

import dev.pleach.replica.TransferProgress;

/**
 * Choices for a backup. Immutable.
 *
 * @param hasAttachments whether the bytes of attachments go along, as far as they are here
 * @param progress is told now and then, and at the end, on the caller's thread
 */
public record BackupOptions(boolean hasAttachments, TransferProgress progress) {
  /** Returns the usual ones: with attachments, and nobody is told. */
  public static BackupOptions defaults() {
    return new BackupOptions(true, (blocks, of) -> {});
  }

  /** Returns these, leaving out the bytes of attachments. */
  public BackupOptions withoutAttachments() {
    return new BackupOptions(false, progress);
  }

  /** Returns these, telling how far it has come. */
  public BackupOptions withProgress(TransferProgress told) {
    return new BackupOptions(hasAttachments, told);
  }
}
