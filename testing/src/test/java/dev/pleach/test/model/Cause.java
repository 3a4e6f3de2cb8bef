package dev.pleach.test.model;

import java.util.Optional;

/**
 * Names the known faults of Pleach. A check assigns a cause only to a violation in the described
 * situation. {@code known-failures.txt} lists the invariants that each cause may violate.
 */
enum Cause {

  /**
   * Undoing a delete writes a copy, which doubles or hides content beside concurrent edits, and
   * which a revert of an earlier write does not match.
   */
  RESTORED_COPY,
  /**
   * A redo inserts a copy of an element, which stays beside a concurrent undo or redo, or after a
   * revocation.
   */
  REDONE_COPY,
  /** An undo does nothing if its collection was closed and opened again after the write. */
  REOPENED_COLLECTION,
  /**
   * A replacement sets an unchanged field that has a conflict, and so competes with concurrent
   * edits of the field.
   */
  UNCHANGED_FIELD_REPLACED,

  /** The only remaining copy of an evicted write belongs to a removed member. */
  EVICTED_TO_REMOVED_MEMBER,

  /** A demotion or a readmission affects only a part of a transaction. */
  REVOKED_PART,

  /** A conflict handler keeps a removed tag, because a purge has removed the base value. */
  PURGED_BASE,
  /**
   * A second demotion applies the cutoff of the first to a collection that is dropped at that time.
   */
  CUTOFF_OF_DROPPED_COLLECTION,
  /**
   * A readmission does not restore the writes of a device that the member added during its removal.
   */
  DEVICE_OF_READMITTED_MEMBER,
  /**
   * After a disk was full for long, an open connection waits for many minutes before it retries.
   */
  BACKOFF_AFTER_FULL_DISK;

  Optional<Cause> when(boolean applies) {
    return applies ? Optional.of(this) : Optional.empty();
  }
}
