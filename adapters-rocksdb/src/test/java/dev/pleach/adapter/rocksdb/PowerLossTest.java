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
  private static final String WITNESS = "store.acknowledged";

  /** Each update spans up to three log blocks of 32 KiB each. */
  private static final Story STORY = new Story(3, 100_000);

  @TempDir private static Path place;
  private static int numbered;

  /** The files of the open store, indexed by the number of updates. */
  private static final List<Image> IMAGES = new ArrayList<>();

  private static String log = "";

  @BeforeAll
  static void makeImages() throws IOException {
    Path directory = place.resolve("original");
    try (Store store = RocksStores.open(RocksStoreOptions.of(directory))) {
      IMAGES.add(Image.of(directory));
      for (int i = 0; i < UPDATES; i++) {
        STORY.commit(store, i);
        IMAGES.add(Image.of(directory));
      }
    }
    log = IMAGES.get(UPDATES).newest(".*\\.log");
  }

  /**
   * Returns the files while the last update is in progress, with the durability marker from before
   * that update.
   */
  private static Image underWay(int updates) {
    return IMAGES.get(updates).with(WITNESS, IMAGES.get(updates - 1).bytes(WITNESS));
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
  void anyPageOfTheCommitUnderWayMissing_opensWithAllThatWasAcknowledged() {
    for (int updates : new int[] {1, UPDATES}) {
      List<Integer> pages = pages(updates - 1);
      for (int i = 0; i + 1 < pages.size(); i++) {
        Image image = underWay(updates).zeroed(log, pages.get(i), pages.get(i + 1));
        assertHolds(image, updates - 1, 1);
      }
    }
  }

  @Test
  void anySetOfPagesOfTheCommitUnderWayMissing_opensWithAllThatWasAcknowledged() {
    SplittableRandom random = new SplittableRandom(1);
    List<Integer> pages = pages(UPDATES - 1);
    for (int run = 0; run < 8; run++) {
      Image image = underWay(UPDATES);
      int missing = random.nextInt(pages.size() - 1);
      for (int i = 0; i + 1 < pages.size(); i++) {
        if (i == missing || random.nextBoolean()) {
          image = image.zeroed(log, pages.get(i), pages.get(i + 1));
        }
      }
      int cut = random.nextInt(pages.get(missing) + 1, logBytes(UPDATES) + 1);
      assertHolds(image.cut(log, cut), UPDATES - 1, 3);
    }
  }

  @Test
  void anyPageOfAnAcknowledgedCommitMissing_isRefusedWithTheRemedyAndChangesNothing() {
    List<Integer> pages = pages(UPDATES - 1);
    for (int i = 0; i + 1 < pages.size(); i++) {
      assertRefused(IMAGES.get(UPDATES).zeroed(log, pages.get(i), pages.get(i + 1)), UPDATES - 1);
    }
  }

  /**
   * The durability marker does not help here. The later records in the log prove that all earlier
   * records were forced to disk.
   */
  @Test
  void pageOfAnEarlierCommitMissing_isRefusedWhateverTheWitness() {
    for (int update = 0; update < UPDATES - 3; update++) {
      int page = pages(update).get(0);
      Image image = IMAGES.get(UPDATES).zeroed(log, page, pages(update).get(1));
      assertRefused(image.with(WITNESS, IMAGES.get(0).bytes(WITNESS)), update);
    }
  }

  @Test
  void witnessThatNeverReachedTheDisk_isNotMissed() {
    Image image = underWay(UPDATES).zeroed(log, logBytes(UPDATES - 1), logBytes(UPDATES));
    for (byte[] lost : new byte[][] {{}, new byte[12]}) {
      assertHolds(image.with(WITNESS, lost), UPDATES - 1, 1);
    }
    assertHolds(image.without(WITNESS), UPDATES - 1, 1);
  }

  /**
   * Opens the store, commits and simulates another power failure, the given number of times.
   * Discarded records must never reappear.
   */
  private static void assertHolds(Image image, int updates, int starts) {
    Image left = image;
    for (int count = updates; count < updates + starts; count++) {
      Path directory = place.resolve("lost-" + numbered++);
      left.writeTo(directory);
      try (Store store = RocksStores.open(RocksStoreOptions.of(directory))) {
        STORY.assertHolds(store, count);
        STORY.commit(store, count);
        left = read(directory);
      }
      Image.delete(directory);
    }
  }

  /**
   * Asserts that opening fails and changes nothing, and that the remedy recovers all updates before
   * the corruption.
   */
  private static void assertRefused(Image image, int left) {
    Path directory = place.resolve("refused-" + numbered++);
    image.writeTo(directory);
    assertThatThrownBy(() -> RocksStores.open(RocksStoreOptions.of(directory)))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("restore a backup, or delete " + directory.resolve(WITNESS));
    Image refused = read(directory);
    assertThat(image.names().stream().filter(name -> name.startsWith("store/")))
        .allMatch(name -> Arrays.equals(image.bytes(name), refused.bytes(name)));
    Image.delete(directory);
    assertHolds(image.without(WITNESS), left, 1);
  }

  private static Image read(Path directory) {
    try {
      return Image.of(directory);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
