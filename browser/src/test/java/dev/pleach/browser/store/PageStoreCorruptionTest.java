package dev.pleach.browser.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a store handles corrupt files, missing files and files of later versions. */
class PageStoreCorruptionTest {
  private static final int ROWS = 300;
  private static final int MANIFEST = 0;
  private static final int LOG = 2;
  private static final int SEGMENTS = 3;

  private static SimulatedDisk populatedDisk() {
    SimulatedDisk disk = new SimulatedDisk();
    PageStore store = PageStore.open(disk.open(), PageStoreCrashTest.SMALL);
    for (int i = 0; i < ROWS; i++) {
      commit(store, i);
    }
    return disk;
  }

  private static void commit(PageStore store, int i) {
    List<IndexRow> rows = List.of(IndexRow.put("x", key(i), new byte[40 + i % 50]));
    store.commit(new Batch(List.of(), List.of(), rows, List.of()));
  }

  private static byte[] key(int i) {
    return ByteBuffer.allocate(8).putInt(i * 0x9e3779b9).putInt(i).array();
  }

  /**
   * Returns the number of readable rows, and asserts that reading any other row reports corruption.
   */
  private static int countReadableRows(PageStore store) {
    int readable = 0;
    for (int i = 0; i < ROWS; i++) {
      try {
        assertThat(store.indexes().get("x", key(i))).contains(new byte[40 + i % 50]);
        readable++;
      } catch (CorruptDataException e) {
        assertThat(e).hasMessageStartingWith("a row of index x cannot be read: segment ");
        assertThat(e)
            .hasMessageEndingWith(
                "; delete this page's data in the browser, and other devices will restore it");
      }
    }
    return readable;
  }

  @Test
  @Tag("long")
  void read_anyByteCorrupt_reportsCorruptionOrReturnsAllRows() {
    SimulatedDisk intact = populatedDisk();
    int rejected = 0;
    int unreadable = 0;
    for (int file = 0; file < PageStore.FILES.size(); file++) {
      int length = intact.files.get(file).current.length;
      for (int at = 0; at < length; at += file == SEGMENTS ? 997 : 199) {
        SimulatedDisk disk = intact.afterKill();
        disk.files.get(file).current[at] ^= 0x10;
        try {
          unreadable +=
              countReadableRows(PageStore.open(disk.open(), PageStoreCrashTest.SMALL)) < ROWS
                  ? 1
                  : 0;
        } catch (StoreException e) {
          assertThat(e.getMessage()).containsAnyOf("is corrupt", "a later version");
          rejected++;
        }
      }
    }
    assertThat(rejected).isPositive();
    assertThat(unreadable).isPositive();
  }

  @Test
  void open_segmentsOrLogMissing_reportsCorruption() {
    SimulatedDisk disk = populatedDisk();
    disk.files.get(SEGMENTS).current = new byte[0];
    assertThat(countReadableRows(PageStore.open(disk.open(), PageStoreCrashTest.SMALL)))
        .isLessThan(ROWS);
    disk.files.get(LOG).current = new byte[0];
    assertThatThrownBy(() -> PageStore.open(disk.open(), PageStoreCrashTest.SMALL))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("the log of this page is corrupt; delete this page's data");
  }

  @Test
  void open_manifestsMissing_throws() {
    SimulatedDisk disk = populatedDisk();
    disk.files.get(MANIFEST).current = new byte[0];
    disk.files.get(MANIFEST + 1).current = new byte[0];
    assertThatThrownBy(() -> PageStore.open(disk.open(), PageStoreCrashTest.SMALL))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("the manifest of this page is corrupt; delete this page's data");
  }

  @Test
  void open_laterVersion_throws() {
    SimulatedDisk disk = populatedDisk();
    ByteBuffer.wrap(disk.files.get(MANIFEST).current).putInt(8, ManifestFiles.VERSION + 1);
    assertThatThrownBy(() -> PageStore.open(disk.open(), PageStoreCrashTest.SMALL))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("written by a later version (format 3, this version supports 2)");
  }

  /**
   * Tests that merges skip unreadable runs, that writes continue, and that the store reports the
   * failure.
   */
  @Test
  void commit_segmentCorrupt_storesNewRows() {
    SimulatedDisk disk = populatedDisk();
    byte[] segments = disk.files.get(SEGMENTS).current;
    for (int at = 0; at < segments.length; at += 200) {
      segments[at] ^= 1;
    }
    PageStore store = PageStore.open(disk.open(), PageStoreCrashTest.SMALL);
    List<Integer> added = new ArrayList<>();
    for (int i = ROWS; i < 4 * ROWS; i++) {
      commit(store, i);
      added.add(i);
    }
    assertThat(added).allMatch(i -> store.indexes().get("x", key(i)).isPresent());
    assertThat(store.trouble())
        .hasValueSatisfying(reason -> assertThat(reason).contains("corrupt"));
    assertThat(store.tree().runs()).isLessThan(16);
  }
}
