package dev.pleach.verification.architecture.broken.knotcycle.docdb;

/** A class in a cycle with {@link Shelf}, which an internal class also depends on. */
public final class Book {
  public int pages() {
    return 1;
  }

  public int beside(Shelf shelf) {
    return shelf.books(this);
  }
}
