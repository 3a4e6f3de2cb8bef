package dev.pleach.verification.architecture.broken.cycleviainternal.dag.walk;

import dev.pleach.verification.architecture.broken.cycleviainternal.dag.Graph;

/** Uses the API package above. */
public final class Walker {
  public Object next() {
    return new Graph();
  }
}
