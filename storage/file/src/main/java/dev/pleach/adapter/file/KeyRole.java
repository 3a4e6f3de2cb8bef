package dev.pleach.adapter.file;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The purpose of a key. */
enum KeyRole {
  PEER,
  AUTHOR,
  /** The key that encrypts the store and the other key files. */
  STORE;

  /** Returns the name of this role as it appears in a key file. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the associated data to which an encrypted key is bound. */
  byte[] associatedData() {
    return label().getBytes(StandardCharsets.US_ASCII);
  }
}
