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

  private void assertOpensAndGoesOn(Image image, int least, int most) throws IOException {
    try (Store store = SqliteStore.open(image.writeBelow(folder))) {
      int held = Story.held(store);
      assertThat(held).isBetween(least, most);
      Story.tell(store, 1);
      assertThat(Story.held(store)).isEqualTo(held + 1);
    }
  }

  @Test
  void anySectorsOfTheCommitUnderWayMissing_opensWithAllThatWasAcknowledged() throws IOException {
    Path file = Story.written(folder.resolve("pleach.db"), 3);
    try (Store store = SqliteStore.open(file, Story.NEVER)) {
      for (int acknowledged = 3; acknowledged < 7; acknowledged++) { // the first creates the log
        Image before = Image.of(file);
        Story.tell(store, 1);
        Image after = Image.of(file);
        assertThat(after.file()).isEqualTo(before.file());
        for (int round = 0; round < 15; round++) {
          Image image = new Image(after.file(), torn(before.log(), after.log(), round));
          assertOpensAndGoesOn(image, acknowledged, acknowledged + 1);
        }
        assertOpensAndGoesOn(after, acknowledged + 1, acknowledged + 1);
      }
    }
  }

  @Test
  void commitThatWritesOverTheOldLog_isWholeOrMissing() throws IOException {
    Path file = folder.resolve("pleach.db");
    try (Store store = SqliteStore.open(file, Story.NEVER)) {
      Story.tell(store, 5);
      for (int i = 0; i < 4; i++) { // SQLite checkpoints automatically after a thousand pages
        store.commit(Batch.ofStates(List.of(StateRecord.put("ballast" + i, new byte[1 << 20]))));
      }
      Image before = Image.of(file);
      Story.tell(store, 1);
      Image after = Image.of(file);
      assertThat(after.log()).hasSameSizeAs(before.log());
      assertOpensAndGoesOn(before, 5, 5);
      for (int round = 0; round < 6; round++) {
        byte[] log = torn(before.log(), after.log(), round);
        System.arraycopy(after.log(), 0, log, 0, LOG_HEADER_BYTES); // synced separately
        assertOpensAndGoesOn(new Image(after.file(), log), 5, 6);
      }
      assertOpensAndGoesOn(after, 6, 6);
    }
  }

  @Test
  void anySectorsOfACheckpointMissing_nothingIsLost() throws IOException {
    Path file = Story.written(folder.resolve("pleach.db"), 10);
    Image before;
    try (Store store = SqliteStore.open(file, Story.NEVER)) {
      Story.tell(store, 10);
      before = Image.of(file);
    }
    byte[] after = Files.readAllBytes(file);
    for (int round = 0; round < 24; round++) {
      assertOpensAndGoesOn(new Image(torn(before.file(), after, round % 6), before.log()), 20, 20);
    }
  }

  @Test
  void compactionUnderWay_nothingIsLost() throws Exception {
    Path file = Story.written(folder.resolve("pleach.db"), 10);
    Image before = Image.of(file);
    Sessions sessions = Sessions.open(file);
    new Writer(file, sessions).vacuum();
    byte[] log = Image.of(file).log();
    sessions.close();
    byte[] after = Files.readAllBytes(file);
    for (int round = 0; round < 12; round++) {
      assertOpensAndGoesOn(new Image(before.file(), torn(before.log(), log, round * 3)), 10, 10);
      assertOpensAndGoesOn(new Image(torn(before.file(), after, round % 6), log), 10, 10);
    }
  }

  @Test
  void everyCommit_isForcedToDisk() throws Exception {
    Sessions sessions = Sessions.open(Story.written(folder.resolve("pleach.db"), 0));
    long full = sessions.attempt(session -> session.number("PRAGMA synchronous"));
    long onMacToo = sessions.attempt(session -> session.number("PRAGMA fullfsync"));
    sessions.close();
    assertThat(List.of(full, onMacToo)).containsExactly(2L, 1L);
  }
}
