package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.build.SmallDisk;
import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the store on a small file system that runs out of space. */
@Tag("integration")
class FullDiskTest {
  @TempDir private Path folder;

  @Test
  void close_otherProgramFilledTheDisk_checkpointsTheWholeLog() throws Exception {
    assumeTrue(SmallDisk.mount(folder, "8m"), SmallDisk.SKIP_REASON);
    try {
      Path file = folder.resolve("pleach.db");
      Path otherFile = folder.resolve("video");
      try (SqliteStore store = SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK)) {
        UpdateSequence.commitUpdates(store, 80);
        assertThatThrownBy(() -> Files.write(otherFile, new byte[8 << 20]))
            .isInstanceOf(IOException.class);
      }
      assertThat(WalFile.pathOf(file)).doesNotExist();
      Files.delete(otherFile);
      assertThat(UpdateSequence.verifiedCount(file)).isEqualTo(80);
    } finally {
      assertThat(SmallDisk.unmount(folder)).isTrue();
    }
  }

  @Test
  void commit_afterSpaceIsFreed_succeedsWithoutReopening() throws Exception {
    assumeTrue(SmallDisk.mount(folder, "3m"), SmallDisk.SKIP_REASON);
    try {
      Path file = folder.resolve("pleach.db");
      Path otherFile = Files.write(folder.resolve("video"), new byte[2 << 20]);
      AtomicInteger acknowledged = new AtomicInteger();
      try (SqliteStore store = SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK)) {
        assertThatThrownBy(
                () -> {
                  for (; acknowledged.get() < 10_000; acknowledged.incrementAndGet()) {
                    UpdateSequence.commitUpdates(store, 1);
                  }
                })
            .isInstanceOf(StoreException.class)
            .hasMessageContaining("is full");
        Files.delete(otherFile);
        UpdateSequence.commitUpdates(store, 2);
      }
      assertThat(UpdateSequence.verifiedCount(file)).isEqualTo(acknowledged.get() + 2);
    } finally {
      assertThat(SmallDisk.unmount(folder)).isTrue();
    }
  }
}
