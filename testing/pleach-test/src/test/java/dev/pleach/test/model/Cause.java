package dev.pleach.test.model;

import java.util.Optional;

/**
 * Names the known faults of Pleach. A check assigns a cause only to a violation in the described
 * situation. {@code known-failures.txt} lists the invariants that each cause may violate.
 */
enum Cause {

  /**
   * Undoing the deletion of a purged document writes a copy, which doubles or hides content beside
   * concurrent edits, and which a revert of an earlier write does not match.
   */
  RESTORED_COPY,
  /**
   * An undo or a redo inserts a copy of a character. The copy stays if another device concurrently
   * undoes or redoes the same write, or if the write or its undo is revoked.
   */
  COPIED_CHARACTER,

  /**
   * A subscriber has deleted and inserted an evicted document, and a concurrent edit does not bring
   * back the earlier content.
   */
  EVICTED_DELETE,

  /**
   * Two devices that are not connected have answered one request for the removal of a device, and
   * the second answer has removed the device after its new join.
   */
  SECOND_ANSWER,

  /**
   * An admin has removed a device that has concurrently signed in for another member. The revoked
   * writes of the new sign-in are then listed under the former member.
   */
  FORMER_MEMBER,

  /**
   * A decision has revoked a part of a transaction, and a device shows a part in a collection that
   * the deciding device lacked, without a report.
   */
  UNDECIDED_PART,

  /**
   * A listing awaits a part of a transaction, but the part arrives as the stub of a revoked purge,
   * and stays revoked.
   */
  PURGED_PART;

  Optional<Cause> when(boolean applies) {
    return applies ? Optional.of(this) : Optional.empty();
  }
}
