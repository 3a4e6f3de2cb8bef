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
   * A demotion or a readmission affects only a part of a transaction, or a later listing omits a
   * transaction.
   */
  REVOKED_PART,

  /** A conflict handler keeps a removed tag, because a purge has removed the base value. */
  PURGED_BASE,

  /**
   * A conflict handler keeps a tag from before an overridden delete, although a later write has set
   * the list without the tag.
   */
  TAG_BEFORE_DELETE,

  /**
   * A device that joins or is readmitted shows a part of a transaction before it syncs the
   * collection of another part.
   */
  PART_BEFORE_JOIN,

  /** A host keeps a purged value after an earlier purge of the document was revoked. */
  PURGE_AFTER_REVOKED_PURGE;

  Optional<Cause> when(boolean applies) {
    return applies ? Optional.of(this) : Optional.empty();
  }
}
