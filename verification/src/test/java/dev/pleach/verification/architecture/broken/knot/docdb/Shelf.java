package dev.pleach.verification.architecture.broken.knot.docdb;

import dev.pleach.verification.architecture.broken.knot.docdb.internal.Inside;

/** A class in an allowed cycle with {@link Book}, which also uses an internal class. */
public final class Shelf {
  public int books(Book book) {
    return Inside.count(book.pages());
  }
}
