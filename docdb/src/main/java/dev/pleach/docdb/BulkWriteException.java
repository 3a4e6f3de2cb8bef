package dev.pleach.docdb;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Thrown when one or more writes of a {@linkplain Collection#bulkWrite bulk write} fail. The writes
 * that succeeded remain in effect.
 *
 * <p>Consecutive writes can share a commit. After a {@link dev.pleach.port.StoreException}, that
 * commit may or may not be stored, so check the failed write and the following writes before you
 * repeat them.
 */
public final class BulkWriteException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient BulkWriteResult result;
  private final transient SortedMap<Integer, RuntimeException> failures;

  BulkWriteException(BulkWriteResult result, SortedMap<Integer, RuntimeException> failures) {
    super(message(failures), failures.values().iterator().next());
    this.result = result;
    this.failures = Collections.unmodifiableSortedMap(new TreeMap<>(failures));
  }

  private static String message(SortedMap<Integer, RuntimeException> failures) {
    return "write "
        + failures.firstKey()
        + ", counted from 0, failed: "
        + failures.values().iterator().next().getMessage()
        + (failures.size() > 1 ? "; " + (failures.size() - 1) + " more failed too" : "");
  }

  /** Returns the result of the writes that succeeded. */
  public BulkWriteResult result() {
    return result;
  }

  /**
   * Returns the cause of each failure, keyed by the zero-based index of the write in the list. An
   * ordered bulk write has exactly one failure.
   */
  public SortedMap<Integer, RuntimeException> failures() {
    return failures;
  }
}
