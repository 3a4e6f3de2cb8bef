package dev.pleach.files;

/** What becomes of an imported document whose {@code _id} is there, with other fields. */
public enum Existing {
  /** Its line is refused. */
  REFUSE,
  /** The stored one stays. */
  SKIP,
  /** It takes the place of the stored one. */
  REPLACE
}
