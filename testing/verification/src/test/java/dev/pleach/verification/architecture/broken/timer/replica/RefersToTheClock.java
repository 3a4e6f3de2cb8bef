package dev.pleach.verification.architecture.broken.timer.replica;

import java.util.function.LongSupplier;

/** A component that violates the rules with a method reference to the real clock. */
public final class RefersToTheClock {
  public LongSupplier ticker() {
    return System::nanoTime;
  }
}
