package dev.pleach.verification.architecture.broken.clock.crdt;

/** A data type that violates the rules by reading the clock. */
public final class ReadsTheClock {
  public long now() {
    return System.nanoTime();
  }
}
