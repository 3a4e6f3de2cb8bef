package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;
import dev.pleach.replica.TransferProgress;

/**
 * The options for writing a backup. Immutable.
 *
 * @param hasAttachments whether the backup includes the content of attachments, to the extent that
 *     the content is stored on this device
 * @param progress the listener that is notified periodically and at the end, on the calling thread
 */
public record BackupOptions(boolean hasAttachments, TransferProgress progress) {
  /** Returns the default options, which include attachments and have no progress listener. */
  public static BackupOptions defaults() {
    return new BackupOptions(true, (blocks, of) -> {});
  }

  /** Returns a copy of these options that excludes the content of attachments. */
  @CheckReturnValue
  public BackupOptions withoutAttachments() {
    return new BackupOptions(false, progress);
  }

  /** Returns a copy of these options that reports progress to the given listener. */
  @CheckReturnValue
  public BackupOptions withProgress(TransferProgress listener) {
    return new BackupOptions(hasAttachments, listener);
  }
}
