package dev.pleach.adapter.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.StorageException;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the file adapters when {@code Files.getFileStore} throws a {@code SecurityException}, as it
 * does on Android.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
class UnknownDriveTest {
  private Path folder;

  @BeforeEach
  void forbidFileStoreAccess(@TempDir Path real) {
    folder =
        ForwardingFileSystem.on(
            real,
            new ForwardingFileSystem.Provider() {
              @Override
              public FileStore getFileStore(Path path) {
                throw new SecurityException("getFileStore");
              }
            });
    assertThatThrownBy(() -> Files.getFileStore(folder)).isInstanceOf(SecurityException.class);
  }

  @Test
  void keys_areCreatedAndPersisted() {
    assertThat(FileKeyStore.in(folder).authorKey().publicKey())
        .isEqualTo(FileKeyStore.in(folder).authorKey().publicKey());
  }

  @Test
  void sharedFolder_canBeWrittenAndReadButNotWatched() {
    Folder shared = new Folder(folder.resolve("shared"), List.of(folder));
    Path file = shared.records().resolve("a/one");

    shared.write(file, new byte[] {1});

    assertThat(shared.read(file, 1)).contains(new byte[] {1});
    assertThat(FolderWatcher.start(shared.records(), () -> {})).isEmpty();
  }

  @Test
  void sharedFolder_onAnotherVolume_isOnThisDevice() {
    assertThat(new OwnVolumeCheck(folder, List.of()).getAsBoolean()).isTrue();
  }

  @Test
  void sharedFolder_removed_isNotRecreated() throws IOException {
    Folder shared = new Folder(folder.resolve("shared"), List.of());
    shared.records();

    Files.move(folder.resolve("shared"), folder.resolve("elsewhere"));

    assertThatThrownBy(shared::records)
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("no longer exists");
  }
}
