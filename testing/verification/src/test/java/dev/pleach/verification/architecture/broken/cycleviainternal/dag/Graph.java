package dev.pleach.verification.architecture.broken.cycleviainternal.dag;

import dev.pleach.verification.architecture.broken.cycleviainternal.dag.internal.Cache;

/** Uses its own internal package. */
public final class Graph {
  public Object next() {
    return new Cache();
  }
}
