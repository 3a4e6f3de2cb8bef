package dev.pleach.docdb.internal.write;

import java.util.ArrayList;
import java.util.List;

/**
 * Inserts of one call, cut into commits. A commit is made in memory, and nothing else is written
 * meanwhile, so one of any length could neither be held nor waited for.
 */
final class InsertParts<T> {
  private static final long MEMORY = Runtime.getRuntime().maxMemory();

  /** Documents in one commit, fewer where there is little memory: each takes some kilobytes. */
  static final int DOCUMENTS_MAX = (int) Math.min(100_000, MEMORY / 16_384);

  /** The same in bytes, as DAG-CBOR; one document may always be alone. */
  static final long BYTES_MAX = Math.min(67_108_864, MEMORY / 16);

  private final List<List<T>> parts = new ArrayList<>();
  private long bytes;

  void add(T insert, int size) {
    bytes += size;
    if (parts.isEmpty() || last().size() >= DOCUMENTS_MAX || bytes > BYTES_MAX) {
      parts.add(new ArrayList<>());
      bytes = size;
    }
    last().add(insert);
  }

  private List<T> last() {
    return parts.get(parts.size() - 1);
  }

  List<List<T>> all() {
    return parts;
  }
}
