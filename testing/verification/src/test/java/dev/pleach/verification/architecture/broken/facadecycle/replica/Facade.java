package dev.pleach.verification.architecture.broken.facadecycle.replica;

import dev.pleach.verification.architecture.broken.facadecycle.replica.internal.Inside;

/** A public class that forms a cycle with an internal class. */
public final class Facade {
  /** Returns the internal class. */
  public Object inside() {
    return new Inside();
  }
}
