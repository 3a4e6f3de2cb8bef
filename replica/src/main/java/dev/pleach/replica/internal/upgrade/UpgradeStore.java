package dev.pleach.replica.internal.upgrade;

import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The store as a conversion sees it. The writes are collected into batches of a bounded size, and
 * reads do not see a write before its batch is committed. The first batch also contains the format
 * record, so that an earlier release never reads a converted row. Not thread-safe.
 */
final class UpgradeStore implements ForwardingStore {
  static final int ROWS_PER_BATCH = 2_048;
  private static final int BYTES_PER_BATCH = 4 << 20;

  private final Store inner;
  private final Runnable onProgress;
  private final List<StateRecord> records = new ArrayList<>();
  private final List<IndexRow> rows = new ArrayList<>();
  private List<StateRecord> firstRecords;
  private long bytes;

  /**
   * Wraps a store.
   *
   * @param firstRecords the records that are added to the first batch
   * @param onProgress runs for each visited row or record, and for each commit
   */
  UpgradeStore(Store inner, List<StateRecord> firstRecords, Runnable onProgress) {
    this.inner = inner;
    this.firstRecords = firstRecords;
    this.onProgress = onProgress;
  }

  @Override
  public Store inner() {
    return inner;
  }

  @Override
  public CommitResult commit(Batch batch) {
    CommitResult result = inner.commit(Batch.of(List.of(Batch.ofStates(firstRecords), batch)));
    if (result instanceof CommitResult.Committed) {
      firstRecords = List.of();
      onProgress.run();
    }
    return result;
  }

  /** Counts a row that a conversion has read in another way than through this class. */
  void reportProgress() {
    onProgress.run();
  }

  void write(StateRecord record) {
    writeAtomically(List.of(record), List.of());
  }

  void write(IndexRow row) {
    writeAtomically(List.of(), List.of(row));
  }

  /** Adds records and rows to the same batch. */
  void writeAtomically(List<StateRecord> newRecords, List<IndexRow> newRows) {
    records.addAll(newRecords);
    rows.addAll(newRows);
    newRecords.forEach(record -> record.value().ifPresent(value -> bytes += value.length));
    newRows.forEach(row -> row.value().ifPresent(value -> bytes += value.length));
    if (records.size() + rows.size() >= ROWS_PER_BATCH || bytes >= BYTES_PER_BATCH) {
      flush();
    }
  }

  /** Commits the collected writes, if there are any. */
  void flush() {
    if (!records.isEmpty() || !rows.isEmpty()) {
      commit(new Batch(List.of(), List.of(), rows, records));
      records.clear();
      rows.clear();
      bytes = 0;
    }
  }

  /** Visits the names and values of the state records with a prefix. The visitor may write. */
  void forEachRecord(String prefix, BiConsumer<String, byte[]> visitor) {
    Map<String, byte[]> found = new LinkedHashMap<>();
    states().forEach(prefix, found::put);
    found.forEach(visitor.andThen((_, _) -> onProgress.run()));
  }

  /**
   * Visits the keys and values of the stored rows with a prefix, in ascending order. The rows are
   * read in pages, so the visitor may write.
   */
  void forEachRow(String table, byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
    List<IndexRow> page = readPage(table, prefix, prefix);
    while (!page.isEmpty()) {
      for (IndexRow row : page) {
        visitor.accept(row.key(), row.value().orElseThrow());
        onProgress.run();
      }
      byte[] last = page.get(page.size() - 1).key();
      page = readPage(table, prefix, Arrays.copyOf(last, last.length + 1));
    }
  }

  private List<IndexRow> readPage(String table, byte[] prefix, byte[] from) {
    List<IndexRow> page = new ArrayList<>();
    long[] pageBytes = {0};
    indexes()
        .scan(
            table,
            prefix,
            from,
            (key, value) -> {
              page.add(IndexRow.put(table, key, value));
              pageBytes[0] += value.length;
              return page.size() < ROWS_PER_BATCH && pageBytes[0] < BYTES_PER_BATCH;
            });
    return page;
  }

  boolean hasRows(String table) {
    List<byte[]> keys = new ArrayList<>();
    indexes().scan(table, new byte[0], new byte[0], (key, _) -> !keys.add(key));
    return !keys.isEmpty();
  }

  void deleteRows(String table, byte[] prefix) {
    forEachRow(table, prefix, (key, _) -> write(IndexRow.delete(table, key)));
  }
}
