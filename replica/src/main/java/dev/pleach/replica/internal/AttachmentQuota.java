package dev.pleach.replica.internal;

import java.util.Optional;

/**
 * A quota that also admits the encrypted attachments of a private database. A relay stores these
 * attachments if the quota of the member log implements this interface.
 */
public interface AttachmentQuota extends Quota {
  /** Returns the name of the user whose quota this is. */
  default Optional<String> user() {
    return Optional.empty();
  }

  /** Returns true if the quota and the disk have space for further bytes of attachments. */
  boolean admitsAttachment(long bytes);

  /** Receives the total size of the database's attachments after each change. */
  void setAttachmentBytes(long bytes);

  /** Receives the size that an admin will free once this replica has accepted the admin's edits. */
  void setReleasableBytes(long bytes);
}
