package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.build.SmallDisk;
import dev.pleach.dag.Cid;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the store on a small file system that runs out of space. */
@Tag("integration")
class FullDiskTest {
  @TempDir private Path folder;

  @Test
  void close_otherProgramFilledTheDisk_checkpointsTheWholeLog() throws Exception {
    assumeTrue(SmallDisk.mount(folder, "8m"), SmallDisk.SKIP_REASON);
    try {
      Path file = folder.resolve("pleach.db");
      Path otherFile = folder.resolve("video");
      try (SqliteStore store = SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK)) {
        UpdateSequence.commitUpdates(store, 80);
        assertThatThrownBy(() -> Files.write(otherFile, new byte[8 << 20]))
            .isInstanceOf(IOException.class);
      }
      assertThat(WalFile.pathOf(file)).doesNotExist();
      Files.delete(otherFile);
      assertThat(UpdateSequence.verifiedCount(file)).isEqualTo(80);
    } finally {
      assertThat(SmallDisk.unmount(folder)).isTrue();
    }
  }

  /** Returns a batch with rows of 32 KiB. */
  private static Batch batchOf(int megabytes) {
    List<IndexRow> rows =
        IntStream.range(0, 32 * megabytes)
            .mapToObj(key -> IndexRow.put("rows", keyOf(key), new byte[32 << 10]))
            .toList();
    return new Batch(List.of(), List.of(), rows, List.of());
  }

  @ParameterizedTest
  @CsvSource({"5, 6m", "5, 10m", "40, 42m", "40, 80m"})
  void commit_batchFitsOnlyIntoTheLog_isRefusedAndSmallerBatchSucceeds(int megabytes, String disk)
      throws Exception {
    assumeTrue(SmallDisk.mount(folder, disk), SmallDisk.SKIP_REASON);
    try (SqliteStore store = openStore()) {
      assertThatThrownBy(() -> store.commit(batchOf(megabytes))).hasMessageContaining("is full");

      assertThat(store.indexes().get("rows", keyOf(0))).isEmpty();
      assertThat(folder.resolve("pleach.db-reserve").toFile().length()).isEqualTo(256 << 10);
      var _ = store.commit(batchOf(1));
    } finally {
      assertThat(SmallDisk.unmount(folder)).isTrue();
    }
  }

  /** The log and the store each need slightly more space than the data of a batch. */
  @ParameterizedTest
  @CsvSource({"5, 10500k", "5, 11m", "40, 84m", "40, 100m"})
  void commit_batchJustFitsTwice_succeedsAndLeavesNoLargeReserve(int megabytes, String disk)
      throws Exception {
    assumeTrue(SmallDisk.mount(folder, disk), SmallDisk.SKIP_REASON);
    try {
      try (SqliteStore store = openStore()) {
        var _ = store.commit(batchOf(megabytes));

        assertThat(folder.resolve("pleach.db-reserve").toFile().length()).isLessThan(16 << 20);
      }
      assertThat(folder.resolve("pleach.db-wal")).doesNotExist();
    } finally {
      assertThat(SmallDisk.unmount(folder)).isTrue();
    }
  }

  /** A peer can send new documents and a removal in the same batch. */
  @Test
  void commit_batchWithARemovalFitsOnlyIntoTheLog_isRefused() throws Exception {
    assumeTrue(SmallDisk.mount(folder, "8m"), SmallDisk.SKIP_REASON);
    try (SqliteStore store = openStore()) {
      List<Cid> dropped = List.of(Cid.ofDagCbor(new byte[] {0}));
      Batch batch = new Batch(List.of(), List.of(), batchOf(5).indexRows(), List.of(), dropped);

      assertThatThrownBy(() -> store.commit(batch)).hasMessageContaining("is full");
    } finally {
      assertThat(SmallDisk.unmount(folder)).isTrue();
    }
  }

  private static byte[] keyOf(int number) {
    return new byte[] {(byte) (number >> 8), (byte) number};
  }

  private SqliteStore openStore() {
    return SqliteStore.open(folder.resolve("pleach.db"), UpdateSequence.NO_BACKGROUND_WORK);
  }

  @Test
  void commit_afterSpaceIsFreed_succeedsWithoutReopening() throws Exception {
    assumeTrue(SmallDisk.mount(folder, "3m"), SmallDisk.SKIP_REASON);
    try {
      Path file = folder.resolve("pleach.db");
      Path otherFile = Files.write(folder.resolve("video"), new byte[2 << 20]);
      AtomicInteger acknowledged = new AtomicInteger();
      try (SqliteStore store = SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK)) {
        assertThatThrownBy(
                () -> {
                  for (; acknowledged.get() < 10_000; acknowledged.incrementAndGet()) {
                    UpdateSequence.commitUpdates(store, 1);
                  }
                })
            .isInstanceOf(StoreException.class)
            .hasMessageContaining("is full");
        Files.delete(otherFile);
        UpdateSequence.commitUpdates(store, 2);
      }
      assertThat(UpdateSequence.verifiedCount(file)).isEqualTo(acknowledged.get() + 2);
    } finally {
      assertThat(SmallDisk.unmount(folder)).isTrue();
    }
  }
}
