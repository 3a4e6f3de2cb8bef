package dev.pleach.files;

/** The policy for an imported document whose {@code _id} already exists with different fields. */
public enum Existing {
  /** Rejects the imported document and reports its line. */
  REFUSE,
  /** Retains the stored document. */
  SKIP,
  /** Replaces the stored document with the imported document. */
  REPLACE
}
