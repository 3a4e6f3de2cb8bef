package dev.pleach.docdb;

/** Arithmetic on numbers of documents, where {@link Long#MAX_VALUE} means unlimited. */
final class Counts {
  private Counts() {}

  /** Returns the sum of two counts, or {@link Long#MAX_VALUE} if the sum overflows. */
  static long saturatedAdd(long one, long other) {
    return one > Long.MAX_VALUE - other ? Long.MAX_VALUE : one + other;
  }
}
