package dev.pleach.verification.architecture.broken.facadecycle.replica.internal;

import dev.pleach.verification.architecture.broken.facadecycle.replica.Facade;

/** An internal class that forms a cycle by depending on the public class that uses it. */
public final class Inside {
  /** Returns the public class, which closes the cycle. */
  public Object facade() {
    return new Facade();
  }
}
