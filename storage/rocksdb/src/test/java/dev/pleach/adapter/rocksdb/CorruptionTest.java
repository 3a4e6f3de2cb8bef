package dev.pleach.adapter.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the store detects corrupt files. The tests truncate files and flip bits, both in a
 * closed store and in the files that a crash leaves, and then reopen the store. Either all
 * acknowledged data must be present, or a store exception must report the corruption. No data may
 * be lost silently or invented, and the process must not crash. Use {@code -Dpleach.damages=N} for
 * more corruptions and {@code -Dpleach.seed=N} for different ones.
 */
@Tag("integration")
class CorruptionTest {
  private static final int CORRUPTIONS = Integer.getInteger("pleach.damages", 30);
  private static final long SEED = Long.getLong("pleach.seed", 1);
  private static final int UPDATES = 60;
  private static final UpdateSequence UPDATE_SEQUENCE = new UpdateSequence(1, 4_000);

  @TempDir private static Path tempDir;
  private static int directoryCounter;
  private static DirectoryImage closed = new DirectoryImage(new TreeMap<>());
  private static DirectoryImage crashed = closed;

  private final SplittableRandom random = new SplittableRandom(SEED);

  private enum Outcome {
    /** All data is present. */
    INTACT,
    /** Some reads throw a store exception, and all others return correct data. */
    PARTLY_READABLE,
    /** Opening throws a store exception. */
    OPEN_FAILS
  }

  @BeforeAll
  static void makeImages() throws IOException {
    Path directory = tempDir.resolve("original");
    for (int i = 0; i < UPDATES / 2; i += 6) {
      try (Store store = RocksStores.open(UpdateSequence.smallStore(directory))) {
        for (int k = i; k < i + 6; k++) {
          UPDATE_SEQUENCE.commit(store, k);
        }
      }
    }
    try (Store store = RocksStores.open(UpdateSequence.smallStore(directory))) {
      for (int i = UPDATES / 2; i < UPDATES; i++) {
        UPDATE_SEQUENCE.commit(store, i);
      }
      crashed = DirectoryImage.of(directory);
    }
    closed = DirectoryImage.of(directory);
  }

  @Test
  void open_noCorruption_hasAllData() {
    assertThat(outcome("closed", closed)).isEqualTo(Outcome.INTACT);
    assertThat(outcome("crashed", crashed)).isEqualTo(Outcome.INTACT);
  }

  @Test
  void open_logTruncatedAfterCrash_throws() {
    String log = crashed.newest(".*\\.log");
    int length = crashed.bytes(log).length;
    for (int i = 0; i < CORRUPTIONS; i++) {
      int cut = i == 0 ? length - 1 : random.nextInt(length);
      assertThat(outcome("log cut at " + cut, crashed.truncated(log, cut)))
          .isEqualTo(Outcome.OPEN_FAILS);
    }
  }

  @Test
  void open_logMissingAfterCrash_throws() {
    String log = crashed.newest(".*\\.log");
    assertThat(outcome("log gone", crashed.without(log))).isEqualTo(Outcome.OPEN_FAILS);
  }

  @Test
  void open_unacknowledgedTornWriteAtEndOfLog_hasAllData() {
    String log = crashed.newest(".*\\.log");
    byte[] bytes = crashed.bytes(log);
    DirectoryImage torn = crashed.truncated(log, bytes.length + 9); // a header for a longer record
    byte[] tail = torn.bytes(log);
    System.arraycopy(bytes, 0, tail, bytes.length, 7);
    torn.files().put(log, tail);
    assertThat(outcome("torn tail", torn)).isEqualTo(Outcome.INTACT);
  }

  @Test
  void open_bitFlippedInLogAfterCrash_throws() {
    String log = crashed.newest(".*\\.log");
    int bits = crashed.bytes(log).length * 8;
    for (int i = 0; i < CORRUPTIONS; i++) {
      int bit = random.nextInt(bits);
      assertThat(outcome("log bit " + bit, crashed.flipped(log, bit)))
          .isEqualTo(Outcome.OPEN_FAILS);
    }
  }

  @Test
  void open_anyFileTruncated_losesNoDataSilently() {
    for (DirectoryImage image : List.of(closed, crashed)) {
      for (int i = 0; i < CORRUPTIONS / 2; i++) {
        String name = image.names().get(random.nextInt(image.names().size()));
        int cut = random.nextInt(Math.max(1, image.bytes(name).length));
        outcome(name + " cut at " + cut, image.truncated(name, cut));
      }
    }
  }

  @Test
  void open_bitFlippedInAnyFile_losesNoDataSilently() {
    Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
    for (DirectoryImage image : List.of(closed, crashed)) {
      for (int i = 0; i < CORRUPTIONS; i++) {
        String name = image.names().get(random.nextInt(image.names().size()));
        int bits = image.bytes(name).length * 8;
        if (bits > 0) {
          int bit = random.nextInt(bits);
          outcomes.merge(outcome(name + " bit " + bit, image.flipped(name, bit)), 1, Integer::sum);
        }
      }
    }
    assertThat(outcomes).containsKeys(Outcome.INTACT, Outcome.OPEN_FAILS);
  }

  @Test
  void corruptBlock_isReportedByCid_andRepairedByRewriting() {
    String table = closed.largest(".*\\.sst");
    Path directory = tempDir.resolve("repaired");
    closed.flipped(table, 8 * 2_000).writeTo(directory);
    try (Store store = RocksStores.open(UpdateSequence.smallStore(directory))) {
      List<SignedBlock> corruptBlocks =
          IntStream.range(0, UPDATES)
              .mapToObj(UPDATE_SEQUENCE::block)
              .filter(block -> !isReadable(store, block))
              .toList();
      assertThat(corruptBlocks).isNotEmpty();
      for (SignedBlock block : corruptBlocks) {
        Cid cid = block.block().cid();
        assertThatThrownBy(() -> store.blocks().get(cid))
            .isInstanceOf(CorruptDataException.class)
            .hasMessageContaining(cid.toString());
        SignedBlock unsigned = new SignedBlock(block.block(), Optional.empty());
        store.commit(new Batch(List.of(unsigned), List.of(), List.of(), List.of()));
        assertThat(store.blocks().get(cid)).contains(unsigned);
      }
    }
  }

  private static boolean isReadable(Store store, SignedBlock block) {
    try {
      return store.blocks().get(block.block().cid()).isPresent();
    } catch (CorruptDataException e) {
      return false;
    }
  }

  private static Outcome outcome(String corruption, DirectoryImage image) {
    Path directory = tempDir.resolve("damage-" + directoryCounter++);
    image.writeTo(directory);
    try (Store store = RocksStores.open(UpdateSequence.smallStore(directory))) {
      int unreadable = 0;
      for (int i = 0; i < UPDATES; i++) {
        unreadable += unreadableParts(corruption, store, i);
      }
      unreadable +=
          throwsStoreException(() -> UPDATE_SEQUENCE.assertStored(store, UPDATES)) ? 1 : 0;
      return unreadable == 0 ? Outcome.INTACT : Outcome.PARTLY_READABLE;
    } catch (StoreException e) {
      assertThat(e).as(corruption).hasMessageContaining(directory.toString());
      return Outcome.OPEN_FAILS;
    } catch (AssertionError e) {
      throw new AssertionError("seed " + SEED + ", " + corruption + ": " + e.getMessage(), e);
    } finally {
      DirectoryImage.delete(directory);
    }
  }

  /**
   * Counts the reads that throw a store exception. Every other read must return the written data,
   * because an absent value would be silent data loss.
   */
  private static int unreadableParts(String corruption, Store store, int i) {
    SignedBlock block = UPDATE_SEQUENCE.block(i);
    int unreadable = 0;
    if (throwsStoreException(
        () -> assertThat(store.blocks().get(block.block().cid())).contains(block))) {
      unreadable++;
    }
    if (throwsStoreException(
        () -> assertThat(store.blocks().contains(block.block().cid())).isTrue())) {
      unreadable++;
    }
    if (throwsStoreException(
        () ->
            assertThat(store.indexes().get("story-1", UpdateSequence.rowKey(i)))
                .as(corruption)
                .contains(block.block().cid().bytes()))) {
      unreadable++;
    }
    return unreadable;
  }

  private static boolean throwsStoreException(Runnable read) {
    try {
      read.run();
      return false;
    } catch (StoreException e) {
      return true;
    }
  }
}
