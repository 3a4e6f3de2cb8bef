package dev.pleach.verification.architecture.broken.cycleviainternal.dag.internal;

import dev.pleach.verification.architecture.broken.cycleviainternal.dag.walk.Walker;

/** Uses an API package that depends on the owner of this package. */
public final class Cache {
  public Object next() {
    return new Walker();
  }
}
