package dev.pleach.verification.architecture.broken.openstate.dag;

/** A class that violates the rules with a non-final static field. */
public final class Counts {
  static int count;

  public void count() {
    count++;
  }
}
