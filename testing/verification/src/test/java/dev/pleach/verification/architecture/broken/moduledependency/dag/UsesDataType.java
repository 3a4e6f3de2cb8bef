package dev.pleach.verification.architecture.broken.moduledependency.dag;

import dev.pleach.verification.architecture.broken.moduledependency.crdt.Counter;

/** A {@code dag} class that violates the layering by depending on a data type. */
public final class UsesDataType {
  public Counter counter() {
    return new Counter();
  }
}
