package dev.pleach.verification.architecture.broken.knotcycle.docdb;

import dev.pleach.verification.architecture.broken.knotcycle.docdb.internal.Inside;

/** A class in a cycle with {@link Book}, which also uses an internal class. */
public final class Shelf {
  public int books(Book book) {
    return Inside.count(book.pages());
  }
}
