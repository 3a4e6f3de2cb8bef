package dev.pleach.dag.member.internal;

/** The reason why the affected devices can undo or evade a removal or a demotion. */
public enum FinalityLimit {
  /** Only the member has removed the device, and the caller is no admin. */
  NOT_AN_ADMIN,
  /** An affected device is or was senior to the caller. */
  SENIOR_TARGET,
  /** An affected device can void the recovery key, because that key was added later. */
  LATE_RECOVERY_KEY,
  /** A concurrent decision about the caller has voided the entry. */
  VOIDED,
  /**
   * The caller has removed an own device without a sync, which leaves the collections undecided.
   */
  NOT_SYNCED
}
