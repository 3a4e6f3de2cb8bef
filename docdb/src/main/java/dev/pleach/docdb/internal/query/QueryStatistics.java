package dev.pleach.docdb.internal.query;

import dev.pleach.replica.ViewRow;
import java.util.Optional;
import java.util.function.Supplier;

/** Counts the work of one query, and limits its trials and buffers. Not thread-safe. */
final class QueryStatistics {
  private static final long RETAINED_BYTES_MAX = Runtime.getRuntime().maxMemory() / 256;
  private static final int KEYS_PER_DOCUMENT = 8;
  private static final byte[] NO_VALUE = {};

  long keys;
  long documents;
  private long keysMax = Long.MAX_VALUE;
  private long documentsMax = Long.MAX_VALUE;
  private long retainedBytes;

  /**
   * Runs work whose cursors end early after some documents. Returns empty if the cursors may have
   * ended early.
   */
  <T> Optional<T> trial(long documentCount, Supplier<T> work) {
    keysMax = keys + KEYS_PER_DOCUMENT * documentCount;
    documentsMax = documents + documentCount;
    try {
      T result = work.get();
      return isTrialOver() ? Optional.empty() : Optional.of(result);
    } finally {
      keysMax = Long.MAX_VALUE;
      documentsMax = Long.MAX_VALUE;
    }
  }

  boolean isTrialOver() {
    return documents >= documentsMax || keys >= keysMax;
  }

  /**
   * Returns a row to buffer. Beyond a share of the heap, the row loses its copy of the document.
   */
  ViewRow retain(ViewRow row) {
    retainedBytes += row.value().length;
    return retainedBytes <= RETAINED_BYTES_MAX
        ? row
        : new ViewRow(row.key(), row.document(), NO_VALUE);
  }
}
