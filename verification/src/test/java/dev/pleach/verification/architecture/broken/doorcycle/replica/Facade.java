package dev.pleach.verification.architecture.broken.doorcycle.replica;

import dev.pleach.verification.architecture.broken.doorcycle.replica.internal.Inside;

/** A public class that forms a cycle with an internal class. */
public final class Facade {
  /** Returns the internal class. */
  public Object inside() {
    return new Inside();
  }
}
