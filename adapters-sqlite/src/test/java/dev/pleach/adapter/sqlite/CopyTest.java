package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests copying the database file and restoring backups. */
@Tag("integration")
class CopyTest {
  @TempDir Path folder;

  @Test
  void closed_isOneFile() throws IOException {
    Path file = Story.written(folder.resolve("pleach.db"), 5);
    assertThat(Image.names(folder)).containsExactlyInAnyOrder("pleach.db", "pleach.db-lock");
    assertThat(Story.held(Files.copy(file, folder.resolve("mailed")))).isEqualTo(5);
  }

  @Test
  void neverClosed_isWholeOnceTheProgramHasEnded() throws IOException {
    Path file = folder.resolve("pleach.db");

    Child.run("forget", file);

    assertThat(Story.held(Files.copy(file, folder.resolve("mailed")))).isEqualTo(3);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void logThatAnotherProgramHasRemoved_acknowledgesNothingMore() throws IOException {
    Path file = folder.resolve("pleach.db");
    try (Store store = SqliteStore.open(file, Story.NEVER)) {
      Story.tell(store, 1);
      Files.delete(Log.of(file));
      Files.createFile(Log.of(file));

      assertThatThrownBy(() -> Story.tell(store, 1)).hasMessageContaining("removed its log");
    }
  }

  @Test
  void atRest_theFileIsWholeByItself_alsoIfAScanWasInTheWay() throws IOException {
    Path file = folder.resolve("pleach.db");
    try (Store store = SqliteStore.open(file, new Upkeep.Pace(1, Long.MAX_VALUE))) {
      Story.tell(store, 1);
      store.heads().forEach((document, heads) -> Story.tell(store, 20));
      await().until(() -> Files.size(Log.of(file)) == 0);
      assertThat(Story.held(Files.copy(file, folder.resolve("mailed")))).isEqualTo(21);
    }
  }

  @Test
  void copyTo_whileAnotherCommits_isWhole() throws IOException {
    try (SqliteStore store = SqliteStore.open(folder.resolve("pleach.db"))) {
      Story.tell(store, 5);
      CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> Story.tell(store, 40));
      for (int i = 0; i < 5; i++) {
        Path copy = Files.createDirectory(folder.resolve("to" + i)).resolve("it's a copy?");
        store.copyTo(copy);
        assertThat(Image.names(copy.getParent())).containsExactly("it's a copy?");
        assertThat(Story.held(copy)).isBetween(5, 45);
      }
      writing.join();
    }
  }

  @Test
  void copyTo_aFileThatIsThereOrAFolderThatIsNot_isRefused_andTheStoreGoesOn() throws IOException {
    Path file = folder.resolve("pleach.db");
    Path letter = Files.writeString(folder.resolve("letter"), "dear");
    try (SqliteStore store = SqliteStore.open(file)) {
      for (Path target : List.of(letter, file)) {
        assertThatThrownBy(() -> store.copyTo(target))
            .hasMessageContaining(target + " already exists");
      }
      assertThatThrownBy(() -> store.copyTo(folder.resolve("missing/copy")))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("missing");
      Story.tell(store, 1);
    }
    assertThat(letter).hasContent("dear");
  }

  @Test
  void backupRestoredBesideTheLogOfAKilledProcess_opensAsItWas() throws IOException {
    Path file = Story.written(folder.resolve("pleach.db"), 5);
    byte[] older = Files.readAllBytes(file);
    Story.written(file, 5);
    byte[] log;
    try (SqliteStore store = SqliteStore.open(file, Story.NEVER)) {
      store.copyTo(folder.resolve("copy"));
      Story.tell(store, 5);
      log = Image.of(file).log();
    }
    Map<Integer, byte[]> backups =
        Map.of(0, new byte[0], 5, older, 10, Files.readAllBytes(folder.resolve("copy")));
    for (Map.Entry<Integer, byte[]> backup : backups.entrySet()) {
      Path restored = new Image(backup.getValue(), log).writeBelow(folder);
      assertThat(Story.held(restored)).isEqualTo(backup.getKey());
      assertThat(restored.resolveSibling("pleach.db-wal.foreign-1")).hasBinaryContent(log);
    }
  }

  @Test
  void killedAfterCompactingOrInACopy_keepsItsLog_whichFitsNoBackupFromBefore() throws IOException {
    Path file = Story.written(folder.resolve("pleach.db"), 5);
    try (SqliteStore store = SqliteStore.open(file, Story.NEVER)) {
      store.copyTo(folder.resolve("copy"));
    }
    for (Path one : List.of(file, folder.resolve("copy"))) {
      byte[] backup = Files.readAllBytes(one);
      try (Store store = SqliteStore.open(one, Story.NEVER)) {
        if (one.equals(file)) {
          store.compact();
        }
        Story.tell(store, 2);
        Image killed = Image.of(one);
        assertThat(Story.held(killed.writeBelow(folder))).isEqualTo(7);
        assertThat(Story.held(new Image(backup, killed.log()).writeBelow(folder)))
            .isEqualTo(one.equals(file) ? 5 : 7);
      }
    }
  }
}
