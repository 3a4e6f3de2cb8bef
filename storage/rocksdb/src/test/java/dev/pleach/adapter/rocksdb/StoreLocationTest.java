package dev.pleach.adapter.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a store whose files are moved, deleted or replaced while the store is open. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
class StoreLocationTest {
  private final UpdateSequence updates = new UpdateSequence(0, 10);
  @TempDir private Path root;

  private Store open(String name) {
    return RocksStores.open(UpdateSequence.smallStore(root.resolve(name)));
  }

  private List<Path> files(String name, String suffix) throws IOException {
    try (Stream<Path> all = Files.list(root.resolve(name).resolve("store"))) {
      return all.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }

  private void delete(String name, String suffix) throws IOException {
    for (Path file : files(name, suffix)) {
      Files.delete(file);
    }
  }

  private void assertStored(String name, int count) {
    try (Store store = open(name)) {
      updates.assertStored(store, count);
    }
  }

  /** Checks what a start after a crash would find. */
  private void assertSnapshotHas(String name, int count) {
    RocksStoreOptions options = UpdateSequence.smallStore(root.resolve(name));
    try (Store snapshot = new RocksStore(RocksEngine.openSnapshot(options))) {
      updates.assertStored(snapshot, count);
    }
  }

  private void assertRefusesCommit(Store store, int update) {
    assertThatThrownBy(() -> updates.commit(store, update))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining(root.resolve("data/store") + " was moved, deleted or replaced");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "CURRENT"})
  void commit_filesDeleted_throws(String suffix) throws IOException {
    try (Store store = open("data")) {
      updates.commit(store, 0);
      delete("data", suffix);
      assertRefusesCommit(store, 1);
    }
  }

  @Test
  void commit_folderRenamed_keepsTheWrite() throws IOException {
    try (Store store = open("data")) {
      updates.commit(store, 0);
      Files.move(root.resolve("data"), root.resolve("moved"));
      updates.commit(store, 1);
    }
    assertStored("moved", 2);
  }

  @Test
  void commit_folderRenamedAndThenDeleted_throws() throws IOException {
    try (Store store = open("data")) {
      Files.move(root.resolve("data"), root.resolve("moved"));
      delete("moved", "");
      assertRefusesCommit(store, 0);
    }
  }

  @Test
  void commit_renamedStoreNeedsANewFile_namesTheMove() throws IOException {
    UpdateSequence large = new UpdateSequence(1, 200_000);
    try (Store store = open("data")) {
      Files.move(root.resolve("data"), root.resolve("moved"));
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 200; i++) {
                  large.commit(store, i);
                }
              })
          .hasMessageContaining("was moved");
    }
  }

  @Test
  void commit_folderReplaced_throwsAndLeavesBothStoresIntact() throws IOException {
    for (int i = 0; i < 3; i++) {
      try (Store other = open("other")) {
        updates.commit(other, i);
      }
    }
    try (Store store = open("data")) {
      updates.commit(store, 0);
      Files.move(root.resolve("data"), root.resolve("moved"));
      Files.move(root.resolve("other"), root.resolve("data"));
      assertRefusesCommit(store, 1);
    }
    assertSnapshotHas("data", 3);
    assertSnapshotHas("moved", 1);
  }

  @Test
  void commit_logDeleted_savesAllWritesBeforeItReturns() throws IOException {
    try (Store store = open("data")) {
      updates.commit(store, 0);
      delete("data", ".log");
      updates.commit(store, 1);
      int tables = files("data", ".sst").size();
      updates.commit(store, 2);
      assertThat(files("data", ".sst")).as("a commit with a log flushes nothing").hasSize(tables);
      assertSnapshotHas("data", 3);
    }
  }
}
