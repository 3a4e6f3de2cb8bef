package dev.pleach.replica.internal.kernel.access;

/**
 * The reason why a purge record may supply the content of a stub, from the strongest to the weakest
 * (docs/spec/purges.md#revoked-purges).
 */
public enum StubTrust {
  /** The record counts as the act of an admin, or an admin has accepted the record. */
  ADMIN,

  /** The member who wrote the block has signed the record, and may write that content. */
  AUTHOR,

  /** Another member has signed the record, and may write that content. */
  WRITER,

  /** This device has compared the row with its original, and is about to write an attestation. */
  LOCAL,

  /** The signer may not write that content, so the record gives the stub no effect. */
  NONE
}
