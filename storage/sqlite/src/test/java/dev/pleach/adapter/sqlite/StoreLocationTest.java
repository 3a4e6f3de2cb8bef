package dev.pleach.adapter.sqlite;

import static dev.pleach.adapter.sqlite.UpdateSequence.commitUpdates;
import static dev.pleach.adapter.sqlite.UpdateSequence.verifiedCount;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests a store whose files are moved, deleted or replaced while the store is open. */
@Tag("integration")
@DisabledOnOs(OS.WINDOWS)
class StoreLocationTest {
  @TempDir private Path root;
  private Path file = Path.of("");

  @BeforeEach
  void createStore() throws IOException {
    file = UpdateSequence.writeUpdates(root.toRealPath().resolve("data/pleach.db"), 1);
  }

  private Store open() {
    return SqliteStore.open(file, UpdateSequence.NO_BACKGROUND_WORK);
  }

  private void assertRefusesCommit(Store store) {
    assertThatThrownBy(() -> commitUpdates(store, 1))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining(file + " was moved, deleted or replaced")
        .hasMessageContaining("move the file or its folder back");
  }

  @Test
  void commit_folderMoved_throwsUntilTheFolderIsBack() throws IOException {
    try (Store store = open()) {
      commitUpdates(store, 1);
      Path moved = Files.move(root.resolve("data"), root.resolve("moved"));
      assertRefusesCommit(store);
      assertThat(verifiedCount(store)).isEqualTo(2);

      Files.move(moved, root.resolve("data"));
      commitUpdates(store, 1);
    }
    assertThat(verifiedCount(file)).isEqualTo(3);
  }

  @Test
  void commit_folderMovedAndLinked_succeeds() throws IOException {
    try (Store store = open()) {
      Path data = root.resolve("data");
      Files.createSymbolicLink(data, Files.move(data, root.resolve("moved")));
      commitUpdates(store, 1);
    }
    assertThat(verifiedCount(file)).isEqualTo(2);
  }

  @Test
  void commit_fileDeleted_throws() throws IOException {
    try (Store store = open()) {
      Files.delete(file);
      assertRefusesCommit(store);
    }
  }

  @Test
  void commit_fileReplaced_throwsAndLeavesTheNewFileIntact() throws IOException {
    Path other = UpdateSequence.writeUpdates(root.resolve("other.db"), 5);
    try (Store store = open()) {
      commitUpdates(store, 1);
      Files.move(other, file, StandardCopyOption.ATOMIC_MOVE);
      assertRefusesCommit(store);
      // A read during a scan needs a second connection.
      assertThatThrownBy(() -> store.heads().forEach((document, heads) -> verifiedCount(store)))
          .hasMessageContaining("replaced");
    }
    assertThat(verifiedCount(file)).isEqualTo(5);
  }

  @Test
  void commit_logReplacedBeforeTheFirstCommit_throws() throws IOException {
    try (Store store = open()) {
      Files.delete(WalFile.pathOf(file));
      Files.createFile(WalFile.pathOf(file));
      assertThatThrownBy(() -> commitUpdates(store, 1)).hasMessageContaining("removed its log");
    }
  }

  @Test
  void close_logDeleted_keepsTheAcknowledgedWrites() throws IOException {
    try (Store store = open()) {
      commitUpdates(store, 1);
      Files.delete(WalFile.pathOf(file));
      assertThatThrownBy(() -> commitUpdates(store, 1))
          .hasMessageContaining("removed its log " + WalFile.pathOf(file));
    }
    assertThat(verifiedCount(file)).isEqualTo(2);
  }

  @Test
  void commit_fileDeletedDuringTheCommit_throws() {
    RowCodec plain = new PlainRowCodec();
    RowCodec deleting =
        (RowCodec)
            Proxy.newProxyInstance(
                RowCodec.class.getClassLoader(),
                new Class<?>[] {RowCodec.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("commit")) {
                    Files.delete(file);
                  }
                  return method.invoke(plain, arguments);
                });
    try (Store store = SqliteStore.open(file, deleting, UpdateSequence.NO_BACKGROUND_WORK)) {
      assertRefusesCommit(store);
    }
  }
}
