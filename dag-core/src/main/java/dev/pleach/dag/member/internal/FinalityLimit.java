package dev.pleach.dag.member.internal;

/** The reason why the affected devices can undo or evade a removal or a demotion. */
public enum FinalityLimit {
  /** Only the member has removed the device, and the caller is no admin. */
  NOT_AN_ADMIN,
  /** An affected device is or was senior to the caller. */
  SENIOR_TARGET,
  /** The caller was no admin device before the first removal, and so cannot repeat that removal. */
  LATER_CALLER,
  /** The device has the secret of a used reusable invite, which no entry can revoke any more. */
  RESTORED_BACKUP,
  /** A concurrent decision about the caller has voided the entry. */
  VOIDED,
  /** A junior admin has cancelled an invite of the device, and the caller cannot repeat that. */
  CANCELLED_INVITE,
  /** A junior admin has revoked an invite of the device, which another device has used. */
  USED_CANCELLED_INVITE
}
