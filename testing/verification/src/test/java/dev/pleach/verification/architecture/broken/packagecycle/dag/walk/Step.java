package dev.pleach.verification.architecture.broken.packagecycle.dag.walk;

import dev.pleach.verification.architecture.broken.packagecycle.dag.Value;

/** The subpackage side of a cycle between a package and its subpackage. */
public final class Step {
  public Value value() {
    return new Value();
  }
}
