package dev.pleach.adapter.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests recovery from the write-ahead log after a power failure. Any pages of the commit in
 * progress may not have reached the disk and then read as zeros, and the durability marker may be
 * out of date. Either all acknowledged data must be present, or opening must fail and leave the
 * store unchanged.
 */
@Tag("integration")
class PowerLossTest {
  private static final int PAGE_BYTES = 4096;
  private static final int UPDATES = 8;
  private static final String MARKER_FILE = "store.acknowledged";

  /** Each update spans up to three log blocks of 32 KiB each. */
  private static final UpdateSequence UPDATE_SEQUENCE = new UpdateSequence(3, 100_000);

  @TempDir private static Path tempDir;
  private static int directoryCounter;

  /** The files of the open store, indexed by the number of updates. */
  private static final List<DirectoryImage> IMAGES = new ArrayList<>();

  private static String log = "";

  @BeforeAll
  static void makeImages() throws IOException {
    Path directory = tempDir.resolve("original");
    try (Store store = RocksStores.open(RocksStoreOptions.of(directory))) {
      IMAGES.add(DirectoryImage.of(directory));
      for (int i = 0; i < UPDATES; i++) {
        UPDATE_SEQUENCE.commit(store, i);
        IMAGES.add(DirectoryImage.of(directory));
      }
    }
    log = IMAGES.get(UPDATES).newest(".*\\.log");
  }

  /**
   * Returns the files while the last update is in progress, with the durability marker from before
   * that update.
   */
  private static DirectoryImage duringUpdate(int updates) {
    return IMAGES.get(updates).with(MARKER_FILE, IMAGES.get(updates - 1).bytes(MARKER_FILE));
  }

  private static int logBytes(int updates) {
    return IMAGES.get(updates).bytes(log).length;
  }

  /**
   * Returns the log offsets at which the pages of an update begin, followed by the end of the last
   * page.
   */
  private static List<Integer> pages(int update) {
    List<Integer> bounds = new ArrayList<>(List.of(logBytes(update)));
    int end = logBytes(update + 1);
    for (int at = bounds.get(0) / PAGE_BYTES * PAGE_BYTES + PAGE_BYTES; at < end; ) {
      bounds.add(at);
      at += PAGE_BYTES;
    }
    bounds.add(end);
    return bounds;
  }

  @Test
  void open_onePageOfUnfinishedCommitMissing_hasAllAcknowledgedData() {
    for (int updates : new int[] {1, UPDATES}) {
      List<Integer> pages = pages(updates - 1);
      for (int i = 0; i + 1 < pages.size(); i++) {
        DirectoryImage image = duringUpdate(updates).zeroed(log, pages.get(i), pages.get(i + 1));
        assertRecovers(image, updates - 1, 1);
      }
    }
  }

  @Test
  void open_severalPagesOfUnfinishedCommitMissing_hasAllAcknowledgedData() {
    SplittableRandom random = new SplittableRandom(1);
    List<Integer> pages = pages(UPDATES - 1);
    for (int run = 0; run < 8; run++) {
      DirectoryImage image = duringUpdate(UPDATES);
      int missing = random.nextInt(pages.size() - 1);
      for (int i = 0; i + 1 < pages.size(); i++) {
        if (i == missing || random.nextBoolean()) {
          image = image.zeroed(log, pages.get(i), pages.get(i + 1));
        }
      }
      int cut = random.nextInt(pages.get(missing) + 1, logBytes(UPDATES) + 1);
      assertRecovers(image.truncated(log, cut), UPDATES - 1, 3);
    }
  }

  @Test
  void open_pageOfAcknowledgedCommitMissing_throwsWithRemedyAndChangesNothing() {
    List<Integer> pages = pages(UPDATES - 1);
    for (int i = 0; i + 1 < pages.size(); i++) {
      assertOpenFails(IMAGES.get(UPDATES).zeroed(log, pages.get(i), pages.get(i + 1)), UPDATES - 1);
    }
  }

  /**
   * The durability marker does not help here. The later records in the log prove that all earlier
   * records were forced to disk.
   */
  @Test
  void open_pageOfEarlierCommitMissing_throwsEvenWithStaleMarker() {
    for (int update = 0; update < UPDATES - 3; update++) {
      int page = pages(update).get(0);
      DirectoryImage image = IMAGES.get(UPDATES).zeroed(log, page, pages(update).get(1));
      assertOpenFails(image.with(MARKER_FILE, IMAGES.get(0).bytes(MARKER_FILE)), update);
    }
  }

  @Test
  void open_markerNeverReachedDisk_succeeds() {
    DirectoryImage image =
        duringUpdate(UPDATES).zeroed(log, logBytes(UPDATES - 1), logBytes(UPDATES));
    for (byte[] lost : new byte[][] {{}, new byte[12]}) {
      assertRecovers(image.with(MARKER_FILE, lost), UPDATES - 1, 1);
    }
    assertRecovers(image.without(MARKER_FILE), UPDATES - 1, 1);
  }

  /**
   * Opens the store, commits and simulates another power failure, the given number of times.
   * Discarded records must never reappear.
   */
  private static void assertRecovers(DirectoryImage image, int updates, int starts) {
    DirectoryImage surviving = image;
    for (int count = updates; count < updates + starts; count++) {
      Path directory = tempDir.resolve("lost-" + directoryCounter++);
      surviving.writeTo(directory);
      try (Store store = RocksStores.open(RocksStoreOptions.of(directory))) {
        UPDATE_SEQUENCE.assertStored(store, count);
        UPDATE_SEQUENCE.commit(store, count);
        surviving = read(directory);
      }
      DirectoryImage.delete(directory);
    }
  }

  /**
   * Asserts that opening fails and changes nothing, and that the remedy recovers all updates before
   * the corruption.
   */
  private static void assertOpenFails(DirectoryImage image, int surviving) {
    Path directory = tempDir.resolve("refused-" + directoryCounter++);
    image.writeTo(directory);
    assertThatThrownBy(() -> RocksStores.open(RocksStoreOptions.of(directory)))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("restore a backup, or delete " + directory.resolve(MARKER_FILE));
    DirectoryImage refused = read(directory);
    assertThat(image.names().stream().filter(name -> name.startsWith("store/")))
        .allMatch(name -> Arrays.equals(image.bytes(name), refused.bytes(name)));
    DirectoryImage.delete(directory);
    assertRecovers(image.without(MARKER_FILE), surviving, 1);
  }

  private static DirectoryImage read(Path directory) {
    try {
      return DirectoryImage.of(directory);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
