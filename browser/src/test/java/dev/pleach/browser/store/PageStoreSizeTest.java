package dev.pleach.browser.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StoreException;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the bounds on a store's write volume, read volume, disk usage and memory usage. */
class PageStoreSizeTest {
  private static final int ROW_BYTES = 200;
  private static final int KEY_BYTES = 32;
  private static final int BATCH = 10;
  private static final int MANIFEST_BYTES = 20_000;

  private final SimulatedDisk disk = new SimulatedDisk();

  @Test
  void commit_manyRows_resourceUseStaysBounded() {
    assertBoundedWhileGrowingAndShrinking(3_000, PageStoreCrashTest.SMALL);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void commit_moreRowsThanFitInMemory_resourceUseStaysBounded() {
    assertBoundedWhileGrowingAndShrinking(300_000, Limits.DEFAULTS);
  }

  /** Writes rows in random order, reads some, and deletes most of them. */
  private void assertBoundedWhileGrowingAndShrinking(int count, Limits limits) {
    PageStore store = PageStore.open(disk.open(), limits);
    long live = (long) count * ROW_BYTES;
    long maxWrittenPerCommit = 0;
    for (int i = 0; i < count; i += BATCH) {
      long before = disk.written();
      commit(store, i, PageStoreSizeTest::put);
      maxWrittenPerCommit = Math.max(maxWrittenPerCommit, disk.written() - before);
      if (i % (count / 100) == 0) {
        assertThat(store.tree().memoryBytes())
            .isLessThan(limits.cacheBytes() + 3L * limits.logBytes());
      }
    }
    int steps = 2 + BATCH * 2 * ROW_BYTES / limits.stepBytes();
    assertThat(maxWrittenPerCommit).isLessThan(2L * steps * (limits.slotBytes() + MANIFEST_BYTES));
    assertThat(disk.written()).isLessThan(20 * live);
    assertThat(disk.bytes()).isLessThan(3 * live / 2);
    assertOpensQuickly(limits);
    for (int i = 0; i < count; i += count / 100) {
      assertThat(store.indexes().get("x", key(i))).isPresent();
    }
    int kept = count / 10;
    for (int i = kept; i < count; i += BATCH) {
      commit(store, i, number -> IndexRow.delete("x", key(number)));
    }
    for (int i = 0; i < kept; i += BATCH) {
      commit(store, i, PageStoreSizeTest::put);
    }
    int[] left = new int[1];
    store.indexes().scan("x", new byte[0], new byte[0], (key, value) -> left[0]++ >= 0);
    assertThat(left[0]).isEqualTo(kept);
    assertThat(disk.bytes()).isLessThan(3 * live / 10 + 8L * limits.slotBytes());
  }

  /** Asserts that opening reads only the log and the manifest. */
  private void assertOpensQuickly(Limits limits) {
    SimulatedDisk next = disk.afterKill();
    PageStore reopened = PageStore.open(next.open(), limits);
    assertThat(reopened.tree().runs()).isLessThan(8);
    assertThat(next.read()).isLessThan(2L * (limits.logBytes() + MANIFEST_BYTES));
  }

  private static void commit(PageStore store, int from, IntFunction<IndexRow> row) {
    List<IndexRow> rows = IntStream.range(from, from + BATCH).mapToObj(row).toList();
    store.commit(new Batch(List.of(), List.of(), rows, List.of()));
  }

  private static byte[] key(int number) {
    byte[] key = new byte[KEY_BYTES];
    new Random(number).nextBytes(key);
    return key;
  }

  private static IndexRow put(int number) {
    byte[] value = new byte[ROW_BYTES - KEY_BYTES];
    new Random(number).nextBytes(value);
    return IndexRow.put("x", key(number), value);
  }

  @Test
  void commit_diskFull_deletionsFreeSpace() {
    PageStore store = PageStore.open(disk.open(), PageStoreCrashTest.SMALL);
    int rows = 0;
    for (; rows < 1_000; rows += BATCH) {
      commit(store, rows, PageStoreSizeTest::put);
    }
    disk.setCapacity(disk.bytes() + 20_000);
    int full = fill(store, rows);
    for (int i = 0; i < full / 2; i += BATCH) {
      commit(store, i, number -> IndexRow.delete("x", key(number)));
    }
    for (int i = 0; i < 200; i += BATCH) {
      commit(store, i, PageStoreSizeTest::put);
    }
    assertThat(store.indexes().get("x", key(0))).isPresent();
    assertThat(store.indexes().get("x", key(full - 1))).isPresent();
  }

  /** Commits until the disk is full, and returns the number of stored rows. */
  private static int fill(PageStore store, int from) {
    int[] next = {from};
    assertThatThrownBy(
            () -> {
              for (; next[0] < 100_000; next[0] += BATCH) {
                commit(store, next[0], PageStoreSizeTest::put);
              }
            })
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("the disk is full");
    return next[0];
  }
}
