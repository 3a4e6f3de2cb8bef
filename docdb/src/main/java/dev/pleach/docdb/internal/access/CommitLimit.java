package dev.pleach.docdb.internal.access;

/** Limits the number of documents in one commit to what fits into memory. */
public final class CommitLimit {
  /**
   * Documents that one commit may change: each takes up to 7 KB until all are written, beside what
   * a process needs for the rest, and one that runs out of memory ends.
   */
  private static final long CHANGED_MAX =
      Math.max(1_000, (Runtime.getRuntime().maxMemory() - (36 << 20)) / 7_168);

  private CommitLimit() {}

  public static void requireFewEnough(long count, int copies) {
    if (count * copies > CHANGED_MAX) {
      throw new IllegalStateException(
          "this would change "
              + count
              + " documents in one commit, and the memory of this process is enough for "
              + CHANGED_MAX / copies
              + ": change them in parts, such as by ranges of _id, or give the JVM more (-Xmx)");
    }
  }
}
