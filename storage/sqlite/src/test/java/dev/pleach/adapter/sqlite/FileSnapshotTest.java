package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests snapshots of a store that is open. */
@Tag("long")
class FileSnapshotTest {
  @TempDir private Path folder;

  @Test
  void open_duringCommitsAndCheckpoints_containsWholeAcknowledgedBatches() {
    Path file = folder.resolve("pleach.db");
    AtomicInteger acknowledged = new AtomicInteger();
    try (Store store = SqliteStore.open(file, new Checkpointer.Delays(1, Long.MAX_VALUE))) {
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(
              () -> {
                while (acknowledged.get() < 300) {
                  UpdateSequence.commitUpdates(store, 1);
                  acknowledged.incrementAndGet();
                }
              });
      do {
        int before = acknowledged.get();
        try (Store snapshot = FileSnapshot.open(file, SqliteStore::open)) {
          assertThat(UpdateSequence.verifiedCount(snapshot)).isGreaterThanOrEqualTo(before);
          UpdateSequence.commitUpdates(snapshot, 1);
        }
      } while (!writer.isDone());
      writer.join();
      assertThat(UpdateSequence.verifiedCount(store)).isEqualTo(300);
    }
    assertThat(FileSnapshot.isRequested(file)).isFalse();
  }

  @Test
  void commit_snapshotRequested_keepsTheLogUntilTheRequestExpires() throws IOException {
    Path file = folder.resolve("pleach.db");
    try (Store store = SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK)) {
      UpdateSequence.commitUpdates(store, 1);
      Path request = Files.createFile(folder.resolve("pleach.db-snapshot"));
      byte[] version = WalFile.readVersion(file);
      for (int i = 0; i < 20; i++) {
        store.commit(Batch.ofStates(List.of(StateRecord.put("large" + i, new byte[1 << 20]))));
      }
      assertThat(WalFile.readVersion(file)).isEqualTo(version);

      Files.setLastModifiedTime(request, FileTime.fromMillis(1_000));
      UpdateSequence.commitUpdates(store, 2);

      assertThat(WalFile.readVersion(file)).isNotEqualTo(version);
    }
  }
}
