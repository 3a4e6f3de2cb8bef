package dev.pleach.test.model;

/** Names the rules that every scenario must satisfy. */
enum Invariant {
  /** All devices and a newly joined device return the same documents and conflicts. */
  CONVERGENCE,
  /**
   * A partial device ends with exactly the documents that its filters select from a full device.
   */
  SUBSCRIBED_EXACTLY,
  /**
   * A write that was acknowledged or visible is never lost, unless the write was removed on
   * purpose.
   */
  DURABILITY,
  /**
   * Each increment, push, character and tree node is applied once, and a refused write is never
   * applied.
   */
  EXACTLY_ONCE,
  /**
   * An undo does not subtract an increment that one of two concurrent deletes has also removed.
   * This case of {@link #EXACTLY_ONCE} is separate, so that its known failure hides no other fault.
   */
  REMOVED_ONCE,
  /** A value never wins against the write that has replaced the value. */
  CAUSALITY,
  /** A document retains the fields with which it was inserted. */
  WHOLE_DOCUMENTS,
  /** Transfers in transactions keep their sum. */
  ATOMICITY,
  /** A query through an index, and the list of schema violations, equal the result of a scan. */
  INDEX_EQUALS_SCAN,
  /** A watch and a live list equal their query. */
  LIVE_EQUALS_QUERY,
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
  /** No conflict remains in a field that has a conflict handler. */
  CONFLICTS_RESOLVED,
  /** The devices stop writing when the application makes no edits. */
  SETTLES,
  /** Calls and background tasks throw only documented exceptions. */
  DOCUMENTED_EXCEPTIONS
}
