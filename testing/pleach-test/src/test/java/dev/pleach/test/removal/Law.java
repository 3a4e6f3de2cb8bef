package dev.pleach.test.removal;

/** Names the rules that every history must satisfy. */
enum Law {
  /** No call and no limit destroys the last copy of a write or of a referenced attachment. */
  LAST_COPY_STAYS,
  /** The reset of a device that reports {@code isSaved} loses no work of that device. */
  SAVED_WORK_SURVIVES,
  /** A backup without a warning contains each last copy of its device. */
  BACKUP_IS_COMPLETE,
  /** A device that has deleted the database stores none of its writes and attachments. */
  DELETION_LEAVES_NOTHING,
  /** Each pending removal completes beside an owner's device that can store everything. */
  REMOVALS_COMPLETE,
  /** After all devices have joined again, one device can read every write and attachment. */
  EVERYTHING_IS_READABLE,
  /** Calls and background tasks throw only documented exceptions. */
  DOCUMENTED_EXCEPTIONS
}
