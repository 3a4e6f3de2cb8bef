package dev.pleach.docdb.internal.write;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits the inserts of one call into batches, one for each commit. A commit is built in memory and
 * blocks all other writes, so an unbounded commit would need too much memory and time.
 */
final class InsertBatches<T> {
  private static final long MAX_MEMORY = Runtime.getRuntime().maxMemory();

  /**
   * The maximum number of documents in one commit. The limit is lower if there is little memory,
   * because each document needs several kilobytes.
   */
  static final int DOCUMENTS_MAX = (int) Math.min(100_000, MAX_MEMORY / 16_384);

  /**
   * The maximum size of the documents in one commit, in bytes of DAG-CBOR. A single document may
   * exceed this limit.
   */
  static final long BYTES_MAX = Math.min(67_108_864, MAX_MEMORY / 16);

  private final List<List<T>> batches = new ArrayList<>();
  private long bytes;

  void add(T insert, int size) {
    bytes += size;
    if (batches.isEmpty() || last().size() >= DOCUMENTS_MAX || bytes > BYTES_MAX) {
      batches.add(new ArrayList<>());
      bytes = size;
    }
    last().add(insert);
  }

  private List<T> last() {
    return batches.get(batches.size() - 1);
  }

  List<List<T>> all() {
    return batches;
  }
}
