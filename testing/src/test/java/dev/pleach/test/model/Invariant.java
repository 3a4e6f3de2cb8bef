package dev.pleach.test.model;

/** Names the rules that every scenario must satisfy. */
enum Invariant {
  /** All devices and a fresh joiner show the same documents and conflicts. */
  CONVERGENCE,
  /** A write that was acknowledged or shown stays, unless somebody has removed the write. */
  DURABILITY,
  /** Each increment, push, letter and tree node counts once, and a refused write never counts. */
  EXACTLY_ONCE,
  /** A value does not win against the write that has replaced the value. */
  CAUSALITY,
  /** A document keeps the fields of its insert. */
  WHOLE_DOCUMENTS,
  /** Transfers in transactions keep their sum. */
  ATOMICITY,
  /** A query through an index, and the list of schema misfits, equal a scan. */
  INDEX_EQUALS_SCAN,
  /** A watch and a live list equal their query. */
  LIVE_EQUALS_QUERY,
  /** Each change event begins at the state where the previous event has ended. */
  EVENT_SEQUENCE,
  /** A device shows the same documents before and after a restart. */
  RESTART_CHANGES_NOTHING,
  /** An erased value is in no document and on no disk. */
  ERASED_IS_GONE,
  /** A device does not report being in sync or complete while documents are withheld. */
  TRUTHFUL_STATUS,
  /** A backup restores the documents that its device showed. */
  BACKUP_RESTORES,
  /** Every device can read each attachment that a document names. */
  ATTACHMENTS_READABLE,
  /** The devices stop writing when nobody edits. */
  SETTLES,
  /** Calls and background tasks throw only documented exceptions. */
  DOCUMENTED_EXCEPTIONS
}
