package dev.pleach.verification.architecture.broken.knot.docdb;

/** A class in an allowed cycle with {@link Shelf}, within one package. */
public final class Book {
  public int pages() {
    return 1;
  }

  public int beside(Shelf shelf) {
    return shelf.books(this);
  }
}
