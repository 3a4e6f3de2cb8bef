package dev.pleach.verification.architecture.broken.packagecycle.dag;

import dev.pleach.verification.architecture.broken.packagecycle.dag.walk.Step;

/** The parent side of a cycle between a package and its subpackage. */
public final class Value {
  public Step step() {
    return new Step();
  }
}
