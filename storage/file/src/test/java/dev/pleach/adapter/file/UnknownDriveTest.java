package dev.pleach.adapter.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Permission;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnJre;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the file adapters when {@code Files.getFileStore} throws a {@code SecurityException}, as it
 * does on Android.
 */
@EnabledOnJre(
    value = JRE.JAVA_17,
    disabledReason = "later releases do not allow setting a security manager")
@SuppressWarnings("removal")
class UnknownDriveTest {
  @TempDir Path folder;

  @BeforeEach
  void forbidFileStoreAccess() {
    Thread testThread = Thread.currentThread();
    System.setSecurityManager(
        new SecurityManager() {
          @Override
          public void checkPermission(Permission permission) {
            if (permission.getName().equals("getFileStoreAttributes")
                && Thread.currentThread().equals(testThread)) {
              throw new SecurityException("getFileStore");
            }
          }
        });
    assertThatThrownBy(() -> Files.getFileStore(folder)).isInstanceOf(SecurityException.class);
  }

  @AfterEach
  void removeSecurityManager() {
    System.setSecurityManager(null);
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
