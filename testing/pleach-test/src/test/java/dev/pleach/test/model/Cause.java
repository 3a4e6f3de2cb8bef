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
   * A redo inserts a copy of an element or a character, which stays beside a concurrent undo, redo
   * or deletion of the original, or after a revocation.
   */
  REDONE_COPY,

  /** The only remaining copy of an evicted write belongs to a removed member. */
  EVICTED_TO_REMOVED_MEMBER,

  /**
   * After a change of rights, an event has a wrong earlier state for a large document that is not
   * cached or waits for a transaction.
   */
  STATE_BEFORE_REVOCATION;

  Optional<Cause> when(boolean applies) {
    return applies ? Optional.of(this) : Optional.empty();
  }
}
