package dev.pleach.test.model;

import java.util.Optional;

/**
 * Names the known faults of Pleach. A check assigns a cause only to a violation in the described
 * situation. {@code known-failures.txt} lists the invariants that each cause may violate.
 */
enum Cause {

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
   * The revert of a node's deletion has no effect, because a concurrent revert has removed its
   * parent.
   */
  ORPHANED_NODE;

  Optional<Cause> when(boolean applies) {
    return applies ? Optional.of(this) : Optional.empty();
  }
}
