package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the reserve covers the growth of the store, and not the whole log. */
class SpaceReserveTest {
  /** The minimum of the reserve, and the step in which the reserve grows. */
  private static final long STEP = 256 << 10;

  private static final int ROW_BYTES = 50_000;

  @TempDir private Path folder;

  private SqliteStore open(String name) {
    return SqliteStore.open(folder.resolve(name), UpdateSequence.NO_BACKGROUND_WORK);
  }

  private long size(String name) {
    return folder.resolve(name).toFile().length();
  }

  private static void put(Store store, int key, int bytes) {
    IndexRow row = IndexRow.put("rows", new byte[] {(byte) key}, new byte[bytes]);
    var _ = store.commit(new Batch(List.of(), List.of(), List.of(row), List.of()));
  }

  private static void addRows(Store store) {
    for (int i = 0; i < 40; i++) {
      put(store, i, ROW_BYTES);
    }
  }

  @Test
  void release_anotherProgramReadsTheReserve_freesTheSpace() throws IOException {
    SpaceReserve reserve = new SpaceReserve(folder.resolve("a.db"));
    assertThat(reserve.fill(0)).isTrue();

    try (var scanner = new FileInputStream(folder.resolve("a.db-reserve").toFile())) {
      assertThat(scanner.available()).isPositive();
      reserve.release();

      assertThat(size("a.db-reserve")).isZero();
    }
  }

  @Test
  void commit_rewritesTheSamePages_reserveStaysSmall() {
    try (SqliteStore store = open("a.db")) {
      for (int i = 0; i < 40; i++) {
        put(store, 0, 50_000 + i);
      }

      assertThat(size("a.db-wal")).isGreaterThan(8 * STEP);
      assertThat(size("a.db-reserve")).isEqualTo(2 * STEP);
    }
  }

  @Test
  void commit_addsPages_reserveCoversTheCheckpoint() {
    long before;
    long reserve;
    try (SqliteStore store = open("a.db")) {
      before = size("a.db");
      addRows(store);
      reserve = size("a.db-reserve");
    }

    assertThat(reserve).isGreaterThanOrEqualTo(size("a.db") - before);
  }

  @Test
  void commit_largeBatchIntoAnEmptyLog_reserveCoversTheCheckpoint() {
    try (SqliteStore store = open("a.db")) {
      List<IndexRow> rows =
          IntStream.range(0, 40)
              .mapToObj(key -> IndexRow.put("rows", new byte[] {(byte) key}, new byte[ROW_BYTES]))
              .toList();
      var _ = store.commit(new Batch(List.of(), List.of(), rows, List.of()));

      assertThat(size("a.db-reserve")).isGreaterThan(40 * ROW_BYTES);
    }
  }

  @Test
  void commit_afterACrash_reserveCoversTheRecoveredLog() throws IOException {
    try (SqliteStore store = open("a.db")) {
      addRows(store);
      Files.copy(folder.resolve("a.db"), folder.resolve("b.db"));
      Files.copy(folder.resolve("a.db-wal"), folder.resolve("b.db-wal"));
    }

    try (SqliteStore recovered = open("b.db")) {
      put(recovered, 40, 5_000);

      assertThat(size("b.db-reserve")).isGreaterThan(40 * ROW_BYTES);
    }
  }

  /** A checkpoint that overlaps a scan extends the file without writing all of its pages. */
  @Test
  void fill_storeGrewWithoutACompleteCheckpoint_stillCoversTheGrowth() throws IOException {
    Path file = Files.write(folder.resolve("a.db"), new byte[4_096]);
    SpaceReserve reserve = new SpaceReserve(file);
    Files.write(folder.resolve("a.db-wal"), new byte[(int) (4 * STEP)]);
    Files.write(file, new byte[(int) (2 * STEP)]);

    assertThat(reserve.fill(2 * STEP)).isTrue();
    assertThat(size("a.db-reserve")).isEqualTo(4 * STEP);

    reserve.release();
    reserve.onCheckpointed();
    assertThat(reserve.fill(2 * STEP)).isTrue();
    assertThat(size("a.db-reserve")).isEqualTo(2 * STEP);
  }
}
