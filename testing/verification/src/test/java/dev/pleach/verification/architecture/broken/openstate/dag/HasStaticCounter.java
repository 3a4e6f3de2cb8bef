package dev.pleach.verification.architecture.broken.openstate.dag;

/** A class that violates the rules with a non-final static field. */
public final class HasStaticCounter {
  static int count;

  public void count() {
    count++;
  }
}
