package dev.pleach.test.model;

/** Names the rules that every scenario must satisfy. */
enum Invariant {
  /** If the devices sync after each call, each device shows the documents of a plain map. */
  SEQUENTIAL,
  /** All devices and a newly joined device return the same documents and conflicts. */
  CONVERGENCE,
  /**
   * A partial device ends with exactly the documents that its filters select from a full device.
   */
  SUBSCRIBED_EXACTLY,
  /**
   * A subscriber with a complete coverage or a current sync has every document that matches on a
   * full member with the host's blocks.
   */
  SCAN_FINDS_ALL,
  /** After a current sync with a host, a subscriber shows no unwanted document. */
  SCAN_SHOWS_NO_OTHER,
  /** A subscriber that stays connected to a complete host reaches a complete coverage. */
  SCAN_FINISHES,
  /**
   * A write that was acknowledged or visible is never lost, unless the write was removed on
   * purpose.
   */
  DURABILITY,
  /** No push, character or tree node is applied twice. */
  EXACTLY_ONCE,
  /** A counter equals the sum of the increments that are in effect. */
  SUMS,
  /** A deleted, undone or revoked write is not visible. */
  STAYS_REMOVED,
  /**
   * A call is refused only for a reason, a refused call stores nothing, and a result names its
   * commits.
   */
  CALL_RESULT,
  /**
   * Only the scenario's role changes revoke writes, and a device writes only what its role allows.
   */
  RIGHTS,
  /** A device belongs to the member of its sign-in, and joins only when its user asks. */
  IDENTITY,
  /**
   * After an admin's removal has reached a peer, the lost phone and the devices that the phone adds
   * are no members, read none of that peer's later writes, and have no new write with effect.
   */
  REMOVAL_IS_FINAL,
  /** The other phone of the member keeps its rights and its writes, whatever a thief does. */
  OTHER_PHONE_STAYS,
  /** A removal reports that it is not final exactly if a documented limit applies. */
  FINALITY_REPORTED,
  /** A device that uses a valid invite in time joins, at any age of the database. */
  VALID_INVITE_ADMITS,
  /** An invite that had expired before its use makes no device a member. */
  EXPIRED_INVITE_ADMITS_NOBODY,
  /** A device whose join the members refuse as late reports a join failure. */
  REFUSAL_REPORTED,
  /** An admin device reports each member whose writes are revoked. */
  REVOCATIONS_REPORTED,
  /** After a complete sync, staying online changes nothing. */
  COMPLETE_IS_FINAL,
  /** A collection or a result that is reported as complete is complete. */
  COMPLETE,
  /** Devices that are reported as in sync have each other's edits. */
  IN_SYNC,
  /** A write that is reported as delivered has reached the disks of enough peers. */
  DELIVERED,
  /** An undo or a revert takes effect if it can, and its result says whether it has. */
  REVERTED,
  /**
   * Without {@code DISCARD}, no call and no storage limit deletes the last copy of a write or of a
   * referenced attachment.
   */
  SAFE_TO_DELETE,
  /** A value never wins against the write that has replaced the value. */
  CAUSALITY,

  /** A device shows all parts of a transaction, or none. */
  ATOMICITY,
  /** A query through an index, and the list of schema violations, equal the result of a scan. */
  INDEX_EQUALS_SCAN,
  /** A watch and a live list equal their query. */
  LIVE_EQUALS_QUERY,
  /** A copy that applies the change feed equals the collection. */
  FEED_EQUALS_QUERY,
  /** Each change event begins at the state where the previous event has ended. */
  EVENT_SEQUENCE,
  /** A device returns the same documents before and after a restart. */
  RESTART_CHANGES_NOTHING,
  /**
   * A device shows the documents and conflicts that the original commits give. The only exception
   * is a purged value that a concurrent edit or a change of rights needs again, which the device
   * reports.
   */
  TWIN,
  /** A purge blanks only dead values, and a retention blanks only expired commits. */
  PURGES_ONLY_DEAD_VALUES,
  /** A purged value is on no device, host or folder. */
  PURGED_IS_GONE,
  /**
   * All devices end with the same stubs and originals, and no purge stays unfinished without a
   * reason.
   */
  PURGES_FINISH,
  /** An erased value is in no document and on no disk. */
  ERASED_IS_GONE,
  /**
   * A device does not report being in sync or complete while received changes are not yet visible.
   */
  TRUTHFUL_STATUS,
  /** A backup restores the documents that were visible on its device. */
  BACKUP_RESTORES,
  /** Every device can read each attachment that a document names. */
  ATTACHMENTS_READABLE,
  /** No conflict remains in a field that has a conflict handler, unless an input is purged. */
  CONFLICTS_RESOLVED,
  /** The devices stop writing when the application makes no edits. */
  SETTLES,
  /** A transfer over a slow link without frame loss takes at most 1.15 times its bytes. */
  BOUNDED_TRAFFIC,
  /** Calls and background tasks throw only documented exceptions. */
  DOCUMENTED_EXCEPTIONS
}
