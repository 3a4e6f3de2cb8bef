package dev.pleach.verification.architecture.broken.knot.docdb.internal;

/** An internal class that is used by a cycle of public classes and does not depend on them. */
public final class Inside {
  private Inside() {}

  public static int count(int pages) {
    return pages;
  }
}
