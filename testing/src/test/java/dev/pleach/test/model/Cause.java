package dev.pleach.test.model;

import java.util.Optional;

/**
 * Names the known faults of Pleach. A check assigns a cause only to a violation in the described
 * situation. {@code known-failures.txt} lists the invariants that each cause may violate.
 */
enum Cause {
  /** A write overrides the concurrent delete of a document that its author never saw. */
  BLIND_WRITE,
  /**
   * An overridden delete takes effect again when a later delete is overridden, which leaves a part
   * of the document.
   */
  EARLIER_DELETE,
  /** An insert or upsert is undone, and a concurrent insert or upsert brings the write back. */
  UNDONE_CREATION,
  /** An undo subtracts an increment that a delete has removed too. */
  UNDONE_AND_DELETED,
  /** An undo or redo takes effect although an edit that it depends on is revoked. */
  UNDONE_AND_REVOKED,
  /** Two devices undo or revert one write, and both subtractions count. */
  UNDONE_TWICE,
  /** Undoing the first visible write of a field removes the hidden writes too. */
  UNDO_OF_CREATED_FIELD,
  /**
   * Undoing the increment that has created a counter leaves 0, if a deleted version had the
   * counter.
   */
  UNDO_LEAVES_ZERO,
  /**
   * A redo loses content in a field that one device has created or removed beside another device's
   * edit.
   */
  REDO_OF_CREATED_FIELD,
  /** Undoing a delete writes a copy, which doubles or hides content beside concurrent edits. */
  RESTORED_COPY,
  /** An undo does nothing if its collection was closed and opened again after the write. */
  REOPENED_COLLECTION,
  /**
   * A replacement sets an unchanged field that has a conflict, and so competes with concurrent
   * edits of the field.
   */
  UNCHANGED_FIELD_REPLACED,

  /** A subscriber inserts, upserts or undoes without the history of the document. */
  EVICTED_DOCUMENT,

  /** The only remaining copy of an evicted write belongs to a removed member. */
  EVICTED_TO_REMOVED_MEMBER,

  /** A demotion or a readmission affects only a part of a transaction. */
  REVOKED_PART,
  /**
   * A second demotion applies the cutoff of the first to a collection that is dropped at that time.
   */
  CUTOFF_OF_DROPPED_COLLECTION,
  /**
   * A readmission does not restore the writes of a device that the member added during its removal.
   */
  DEVICE_OF_READMITTED_MEMBER,
  /** The result of a conflict handler competes with a concurrent edit of a user. */
  CONCURRENT_RESOLUTION,
  /** A conflict handler gets a base that lacks a value which one of the writers has removed. */
  HANDLER_BASE,
  /**
   * After a disk was full for long, an open connection waits for many minutes before it retries.
   */
  BACKOFF_AFTER_FULL_DISK,
  /** A retention takes the age of a commit from a wrong clock. */
  WRONG_CLOCK;

  Optional<Cause> when(boolean applies) {
    return applies ? Optional.of(this) : Optional.empty();
  }
}
