package dev.pleach.test.model;

import java.util.Optional;

/** A violated invariant, and the known fault that explains the violation, if any. */
record Violation(Invariant invariant, Optional<Cause> cause) {
  @Override
  public String toString() {
    return invariant + cause.map(one -> " (" + KnownFailure.describe(one) + ")").orElse("");
  }
}
