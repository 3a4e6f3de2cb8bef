package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that compaction removes deleted data from the files. */
@Tag("integration")
class CompactionTest {
  private static final int ROWS = 3_000;

  @TempDir Path folder;

  private static Batch rows(List<IndexRow> rows) {
    return new Batch(List.of(), List.of(), rows, List.of());
  }

  /**
   * Writes short and long rows in scattered order, and then deletes or overwrites the rows that
   * contain a secret.
   */
  private static void writeAndErase(Store store) {
    List<IndexRow> written = new ArrayList<>();
    List<IndexRow> erased = new ArrayList<>();
    for (int i = 0; i < ROWS; i++) {
      byte[] key = UpdateSequence.key(Integer.reverse(i));
      String word = i % 3 == 0 ? "public" : "secret";
      written.add(
          IndexRow.put(
              "words",
              key,
              word.repeat(i % 50 == 1 ? 2_000 : 20).getBytes(StandardCharsets.US_ASCII)));
      if (i % 3 != 0) {
        erased.add(i % 3 == 1 ? IndexRow.delete("words", key) : IndexRow.put("words", key, key));
      }
    }
    store.commit(rows(written));
    store.commit(rows(erased));
  }

  @Test
  void compact_removesDeletedDataFromFilesAndReclaimsDiskSpace() throws IOException {
    Path file = folder.resolve("pleach.db");
    try (Store store = SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK)) {
      UpdateSequence.commitUpdates(store, 5);
      writeAndErase(store);
      long before = store.bytes().orElseThrow();
      long live = store.liveBytes().orElseThrow();
      assertThat(StoreImage.of(file).contains("secret")).isTrue();

      store.compact();

      assertThat(StoreImage.of(file).contains("secret")).isFalse();
      assertThat(StoreImage.of(file).contains("public")).isTrue();
      assertThat(store.bytes().orElseThrow())
          .isEqualTo(Files.size(file))
          .isBetween(live / 2, live)
          .isLessThan(before / 3);
      assertThat(StoreImage.names(folder))
          .isSubsetOf(
              "pleach.db", "pleach.db-lock", "pleach.db-wal", "pleach.db-shm", "pleach.db-reserve");
      assertThat(UpdateSequence.verifiedCount(store)).isEqualTo(5);
    }
  }

  @Test
  void autoCompaction_muchDeletedBeforeRestart_runs() throws IOException {
    Path file = folder.resolve("pleach.db");
    try (Store store = SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK)) {
      writeAndErase(store);
    }
    long before = Files.size(file);
    try (Store store = SqliteStore.open(file, new Checkpointer.Delays(1, 1))) {
      await().until(() -> store.bytes().orElseThrow() < before / 2);
      assertThat(StoreImage.of(file).contains("secret")).isFalse();
    }
  }

  @Test
  void autoCompaction_oneBlockDropped_runsAfterHours() throws Exception {
    Path file = UpdateSequence.writeUpdates(folder.resolve("pleach.db"), 20);
    try (Store store = SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK)) {
      store.commit(
          new Batch(
              List.of(),
              List.of(),
              List.of(),
              List.of(),
              List.of(UpdateSequence.block(0).block().cid())));
    }
    try (Session session = Session.open(file)) {
      assertThat(session.queryLong("SELECT dropped_at FROM store")).isPositive();
      session.run("UPDATE store SET dropped_at = dropped_at - 7 * 3600");
    }
    SessionPool sessions = SessionPool.open(file, session -> true);
    Checkpointer checkpointer =
        Checkpointer.start(
            sessions,
            new BatchWriter(file, sessions, new PlainRowCodec()),
            new Checkpointer.Delays(1, 1));
    try {
      await()
          .until(
              () ->
                  sessions.execute(
                      session -> session.queryLong("SELECT dropped_at IS NULL FROM store") == 1));
    } finally {
      checkpointer.stop();
      sessions.close();
    }
  }

  @Test
  void compact_duringScan_waitsAndLetsVisitorCommit() throws IOException {
    Path file = folder.resolve("pleach.db");
    try (Store store = SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK)) {
      UpdateSequence.commitUpdates(store, 1);
      writeAndErase(store);
      long live = store.liveBytes().orElseThrow();
      List<CompletableFuture<Void>> compacting = new ArrayList<>();
      store
          .heads()
          .forEach(
              (document, heads) -> {
                compacting.add(CompletableFuture.runAsync(store::compact));
                await().until(() -> store.liveBytes().orElseThrow() < live);
                UpdateSequence.commitUpdates(store, 1);
                assertThat(compacting.get(0)).isNotDone();
              });
      compacting.get(0).join();
      assertThat(StoreImage.of(file).contains("secret")).isFalse();
      assertThat(UpdateSequence.verifiedCount(store)).isEqualTo(2);
    }
  }
}
