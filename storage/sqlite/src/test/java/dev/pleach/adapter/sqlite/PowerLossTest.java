package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests recovery after a power failure. Any sectors that were written since the last sync may be
 * missing, and a file may have its old or its new length.
 */
@Tag("integration")
class PowerLossTest {
  private static final int LOG_HEADER_BYTES = 32;

  @TempDir Path folder;

  private final Random random = new Random(1);

  /**
   * Returns a random mix of old and new sectors, as a torn write leaves it. A higher round has more
   * new sectors.
   */
  private byte[] torn(byte[] before, byte[] after, int round) {
    byte[] mixed = Arrays.copyOf(before, after.length);
    int sector = round % 2 == 0 ? 512 : 4096;
    for (int at = 0; at < after.length; at += sector) {
      if (random.nextInt(round * round + 2) != 0) {
        System.arraycopy(after, at, mixed, at, Math.min(sector, after.length - at));
      }
    }
    int grown = Math.max(0, after.length - before.length);
    return round % 3 == 0 ? Arrays.copyOf(mixed, after.length - random.nextInt(grown + 1)) : mixed;
  }

  private void assertOpensAndAcceptsCommits(StoreImage image, int minUpdates, int maxUpdates)
      throws IOException {
    try (Store store = SqliteStore.open(image.writeToNewSubfolder(folder))) {
      int stored = UpdateSequence.verifiedCount(store);
      assertThat(stored).isBetween(minUpdates, maxUpdates);
      UpdateSequence.commitUpdates(store, 1);
      assertThat(UpdateSequence.verifiedCount(store)).isEqualTo(stored + 1);
    }
  }

  @Test
  void open_sectorsOfUnfinishedCommitMissing_hasAllAcknowledgedData() throws IOException {
    Path file = UpdateSequence.writeUpdates(folder.resolve("pleach.db"), 3);
    try (Store store = SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK)) {
      for (int acknowledged = 3; acknowledged < 7; acknowledged++) { // the first creates the log
        StoreImage before = StoreImage.of(file);
        UpdateSequence.commitUpdates(store, 1);
        StoreImage after = StoreImage.of(file);
        assertThat(after.file()).isEqualTo(before.file());
        for (int round = 0; round < 15; round++) {
          StoreImage image = new StoreImage(after.file(), torn(before.log(), after.log(), round));
          assertOpensAndAcceptsCommits(image, acknowledged, acknowledged + 1);
        }
        assertOpensAndAcceptsCommits(after, acknowledged + 1, acknowledged + 1);
      }
    }
  }

  @Test
  void open_tornCommitOverwritingOldLog_isAtomic() throws IOException {
    Path file = folder.resolve("pleach.db");
    try (Store store = SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK)) {
      UpdateSequence.commitUpdates(store, 5);
      for (int i = 0; i < 16; i++) { // SQLite checkpoints automatically after 4,000 pages
        store.commit(Batch.ofStates(List.of(StateRecord.put("ballast" + i, new byte[1 << 20]))));
      }
      StoreImage before = StoreImage.of(file);
      UpdateSequence.commitUpdates(store, 1);
      StoreImage after = StoreImage.of(file);
      assertThat(after.log()).hasSameSizeAs(before.log());
      assertOpensAndAcceptsCommits(before, 5, 5);
      for (int round = 0; round < 6; round++) {
        byte[] log = torn(before.log(), after.log(), round);
        System.arraycopy(after.log(), 0, log, 0, LOG_HEADER_BYTES); // synced separately
        assertOpensAndAcceptsCommits(new StoreImage(after.file(), log), 5, 6);
      }
      assertOpensAndAcceptsCommits(after, 6, 6);
    }
  }

  @Test
  void open_sectorsOfCheckpointMissing_losesNoData() throws IOException {
    Path file = UpdateSequence.writeUpdates(folder.resolve("pleach.db"), 10);
    StoreImage before;
    try (Store store = SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK)) {
      UpdateSequence.commitUpdates(store, 10);
      before = StoreImage.of(file);
    }
    byte[] after = Files.readAllBytes(file);
    for (int round = 0; round < 24; round++) {
      assertOpensAndAcceptsCommits(
          new StoreImage(torn(before.file(), after, round % 6), before.log()), 20, 20);
    }
  }

  @Test
  void open_powerFailureDuringCompaction_losesNoData() throws Exception {
    Path file = UpdateSequence.writeUpdates(folder.resolve("pleach.db"), 10);
    StoreImage before = StoreImage.of(file);
    SessionPool sessions = SessionPool.open(file, session -> true);
    new BatchWriter(file, sessions, new PlainRowCodec()).vacuum();
    byte[] log = StoreImage.of(file).log();
    sessions.close();
    byte[] after = Files.readAllBytes(file);
    for (int round = 0; round < 12; round++) {
      assertOpensAndAcceptsCommits(
          new StoreImage(before.file(), torn(before.log(), log, round * 3)), 10, 10);
      assertOpensAndAcceptsCommits(
          new StoreImage(torn(before.file(), after, round % 6), log), 10, 10);
    }
  }

  @Test
  void session_isConfiguredToForceEveryCommitToDisk() throws Exception {
    SessionPool sessions =
        SessionPool.open(
            UpdateSequence.writeUpdates(folder.resolve("pleach.db"), 0), session -> true);
    long synchronous = sessions.execute(session -> session.queryLong("PRAGMA synchronous"));
    long fullFsync = sessions.execute(session -> session.queryLong("PRAGMA fullfsync"));
    sessions.close();
    assertThat(List.of(synchronous, fullFsync)).containsExactly(2L, 1L);
  }
}
