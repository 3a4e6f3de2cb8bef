package dev.pleach.dag.member;

/**
 * The rows of a cutoff that belong to no collection, and that earlier releases therefore ignore
 * (docs/spec/members.md#revocation). The key of a row is the ordinal plus 1.
 */
enum CutoffMarker {
  /** The entry follows the current revocation rule. */
  CURRENT,
  /** The entry only carries blocks for the next entry of its author. */
  CONTINUED,
  /** Lists the decided collections. */
  DECIDED,
  /** Lists the undecided collections. All other collections are decided. */
  UNDECIDED,
  /** The member was an admin. */
  FROM_ADMIN,
  /** The member was an owner. */
  FROM_OWNER,
  /** Contains the payload of an {@link Extension}. */
  EXTENSION;

  long key() {
    return ordinal() + 1L;
  }
}
