package dev.pleach.adapter.rocksdb;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Tests that scans do not iterate over tombstones outside their prefix. Packing leaves many such
 * tombstones.
 */
@Tag("integration")
class DeletedRowsTest {
  private static final int DELETED = 5_000;

  @TempDir private Path tempDir;
  private Store store;

  @BeforeEach
  void open() {
    store = RocksStores.open(UpdateSequence.smallStore(tempDir.resolve("store")));
    List<IndexRow> rows = new ArrayList<>();
    List.of("a", "m", "z").forEach(key -> rows.add(IndexRow.put("rows", bytes(key), new byte[1])));
    List<String> others =
        IntStream.range(0, DELETED)
            .boxed()
            .flatMap(i -> List.of("b" + i, "n" + i).stream())
            .toList();
    others.forEach(key -> rows.add(IndexRow.put("rows", bytes(key), new byte[1])));
    commit(rows);
    commit(others.stream().map(key -> IndexRow.delete("rows", bytes(key))).toList());
  }

  private void commit(List<IndexRow> rows) {
    store.commit(new Batch(List.of(), List.of(), rows, List.of()));
  }

  private static byte[] bytes(String key) {
    return key.getBytes(US_ASCII);
  }

  /** Returns the number of tombstones that this thread skips during a scan. */
  private long countSkippedTombstones(Runnable scan) throws RocksDBException {
    try (Options options = new Options().setCreateIfMissing(true);
        RocksDB helperDatabase = RocksDB.open(options, tempDir.resolve("any").toString())) {
      helperDatabase.setPerfLevel(PerfLevel.ENABLE_COUNT); // per thread, for all databases
      helperDatabase.getPerfContext().reset();
      scan.run();
      return helperDatabase.getPerfContext().getInternalDeleteSkippedCount();
    } finally {
      store.close();
    }
  }

  @Test
  void scan_tombstonesAfterPrefix_areNotVisited() throws RocksDBException {
    List<byte[]> seen = new ArrayList<>();
    long skipped =
        countSkippedTombstones(
            () ->
                store
                    .indexes()
                    .scan("rows", bytes("m"), bytes("m"), (key, value) -> seen.add(key)));
    assertThat(seen).containsExactly(bytes("m"));
    assertThat(skipped).isLessThan(DELETED / 100);
  }

  @Test
  void scanDown_tombstonesBeforePrefix_areNotVisited() throws RocksDBException {
    List<byte[]> seen = new ArrayList<>();
    long skipped =
        countSkippedTombstones(
            () ->
                store
                    .indexes()
                    .scanDown("rows", bytes("m"), bytes("mm"), (key, value) -> seen.add(key)));
    assertThat(seen).containsExactly(bytes("m"));
    assertThat(skipped).isLessThan(DELETED / 100);
  }
}
