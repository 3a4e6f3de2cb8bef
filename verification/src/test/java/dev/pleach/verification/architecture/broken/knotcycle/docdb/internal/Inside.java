package dev.pleach.verification.architecture.broken.knotcycle.docdb.internal;

import dev.pleach.verification.architecture.broken.knotcycle.docdb.Book;

/**
 * An internal class that violates the rules by depending on the cycle of public classes that uses
 * it.
 */
public final class Inside {
  private Inside() {}

  public static int count(int pages) {
    return pages + new Book().pages();
  }
}
