package dev.pleach.adapter.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.build.SmallDisk;
import dev.pleach.dag.Digest;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.RemoteStorageProvider;
import dev.pleach.port.StorageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests folder storage on a separate disk that is full or read-only. The tests are skipped without
 * root privileges.
 */
@Tag("integration")
class FolderOnDiskTest {
  private static final int CONTENT_BYTES = 100_000;

  @TempDir Path disk;

  @BeforeEach
  void mount() throws Exception {
    assumeTrue(SmallDisk.mount(disk, "512k"), SmallDisk.SKIP_REASON);
  }

  @AfterEach
  void unmount() throws Exception {
    SmallDisk.unmount(disk);
  }

  private static byte[] content(int number) {
    byte[] content = new byte[CONTENT_BYTES];
    content[0] = (byte) number;
    return content;
  }

  @Test
  void put_fullDisk_reportsFullDiskAndKeepsContentsReadable() {
    try (RemoteStorage storage = RemoteStorageProvider.openAny("folder:" + disk.resolve("a"))) {
      List<Digest> stored = new ArrayList<>();
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 6; i++) {
                  stored.add(storage.contents().put(content(i)));
                }
              })
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("'" + disk.resolve("a") + "'")
          .hasMessageContaining("its disk is full");

      assertThat(stored).isNotEmpty().allMatch(name -> storage.contents().get(name).isPresent());
      storage.contents().drop(stored.get(0));
      assertThat(storage.contents().has(storage.contents().put(content(9)), content(9).length))
          .isTrue();
    }
  }

  @Test
  void readOnlyDisk_rejectsWritesAndAllowsReads() throws Exception {
    try (RemoteStorage storage = RemoteStorageProvider.openAny("folder:" + disk.resolve("a"))) {
      Digest name = storage.contents().put(content(1));
      storage.names().write("f/a", new byte[9], Optional.empty());
      assertThat(SmallDisk.makeReadOnly(disk)).isTrue();

      assertThatThrownBy(() -> storage.contents().put(content(2)))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("'" + disk.resolve("a") + "' cannot be written to: ")
          .hasMessageContaining("Read-only");
      try (RemoteStorage reopened = RemoteStorageProvider.openAny(storage.address())) {
        assertThat(reopened.contents().get(name)).contains(content(1));
        assertThat(reopened.names().list("f")).containsOnlyKeys("f/a");
      }
    }
  }
}
