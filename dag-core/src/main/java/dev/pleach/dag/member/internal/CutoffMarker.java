package dev.pleach.dag.member.internal;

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
  EXTENSION,

  /** A member has given up its own rights, so no admin device decides the entry without a call. */
  VOLUNTARY,

  /** The decision about a primary member also applies to the former devices of its account. */
  ACCOUNT,

  /** Lists the {@link AwaitedParts}. */
  AWAITED,

  /** Lists the decided collections whose transactions need only listed and awaited parts. */
  SEARCHED,

  /** Names earlier listings of the same decision, and the blocks that they no longer contain. */
  WITHDRAWN,

  /** Only earlier releases have written this row, which has no effect. */
  REFUSES_JOIN,

  /** The revocation of an invite also revokes the writes of its users that are out already. */
  REVOKES_USERS,

  /**
   * The removal of a device is valid even if the device is out already, and also ends the unseen
   * sign-ins with the invites of the device.
   */
  FINAL,

  /**
   * The voluntary entry may concern any member of its author's account. A sign-out keeps the
   * invites for further devices, and stepping down keeps concurrent acceptances.
   */
  OWN_ACCOUNT,
  /** No user has asked for the amendment, so the amendment yields to the cutoff of a decision. */
  AUTOMATIC,
  /** The amendment repeats {@link Proposals}, so nobody has completed its transactions. */
  ADOPTED;

  /** Returns true if the cutoff of an entry has the marker {@link #VOLUNTARY}. */
  static boolean isVoluntary(Entry entry) {
    return (entry instanceof Entry.AssignRole assignment && assignment.cutoff().has(VOLUNTARY))
        || (entry instanceof Entry.RemoveDevice removal && removal.cutoff().has(VOLUNTARY))
        || (entry instanceof Entry.RevokeInvite revocation && revocation.cutoff().has(VOLUNTARY));
  }

  long key() {
    return ordinal() + 1L;
  }
}
