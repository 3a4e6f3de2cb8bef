package dev.pleach.docdb.internal.access;

/** Limits the number of documents in one commit to what fits into memory. */
public final class CommitLimit {
  /**
   * The maximum number of documents that one commit may change. Each document needs up to 9 KB
   * until all are written, in addition to the memory that the rest of the process needs. A process
   * that runs out of memory terminates.
   */
  private static final long DOCUMENTS_MAX =
      Math.max(1_000, (Runtime.getRuntime().maxMemory() - (36 << 20)) / 9_216);

  private CommitLimit() {}

  static boolean isWithinLimit(long count, int copies) {
    return count * copies <= DOCUMENTS_MAX;
  }

  public static void requireWithinLimit(long count, int copies) {
    if (!isWithinLimit(count, copies)) {
      throw new IllegalStateException(
          "this would change "
              + count
              + " documents in one commit, but this process has memory for only "
              + DOCUMENTS_MAX / copies
              + ": change them in batches, for example by ranges of _id, or give the JVM more"
              + " memory (-Xmx)");
    }
  }
}
