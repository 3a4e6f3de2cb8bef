package dev.pleach.port;

import java.security.SecureRandom;

/** Supplies unpredictable random bytes. In a simulation, the bytes are derived from the seed. */
@FunctionalInterface
public interface Entropy {
  /** Fills the array with random bytes. Thread-safe. */
  void fill(byte[] bytes);

  /** Returns the cryptographically secure random generator of the system. */
  static Entropy system() {
    return new SecureRandom()::nextBytes;
  }
}
