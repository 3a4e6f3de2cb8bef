package dev.pleach.docdb.internal.value;

/** Arithmetic on numbers of documents, where {@link Long#MAX_VALUE} means unlimited. */
public final class Counts {
  private Counts() {}

  /** Returns the sum of two counts, or {@link Long#MAX_VALUE} if the sum overflows. */
  public static long saturatedAdd(long one, long other) {
    return one > Long.MAX_VALUE - other ? Long.MAX_VALUE : one + other;
  }
}
