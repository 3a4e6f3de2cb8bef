package dev.pleach.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the default path, the disk reserve and the SQLite support of {@link DataDirectory}. */
class DataDirectoryTest {
  private static Path defaultPath(String system, Map<String, String> environment) {
    return DataDirectory.defaultPath(
        system, "/home/ann", name -> Optional.ofNullable(environment.get(name)));
  }

  @Test
  void defaultPath_followsOperatingSystemConvention() {
    assertThat(defaultPath("Linux", Map.of())).isEqualTo(Path.of("/home/ann/.local/share/pleach"));
    assertThat(defaultPath("Linux", Map.of("XDG_DATA_HOME", "/data")))
        .isEqualTo(Path.of("/data/pleach"));
    assertThat(defaultPath("Linux", Map.of("XDG_DATA_HOME", "data")))
        .isEqualTo(Path.of("/home/ann/.local/share/pleach"));
    assertThat(defaultPath("Mac OS X", Map.of()))
        .isEqualTo(Path.of("/home/ann/Library/Application Support/pleach"));
    assertThat(defaultPath("Windows 11", Map.of("LOCALAPPDATA", "/local")))
        .isEqualTo(Path.of("/local/pleach"));
    assertThat(defaultPath("Windows 11", Map.of()))
        .isEqualTo(Path.of("/home/ann/AppData/Local/pleach"));
  }

  @Test
  void defaultPath_userWithoutHome_suggestsDataOption() {
    assertThatThrownBy(() -> DataDirectory.defaultPath("Linux", "?", name -> Optional.empty()))
        .isInstanceOf(Failures.BadInputException.class)
        .hasMessageContaining("--data");
  }

  @Test
  void exceedsReserve_requires2GiBOrATenthOfTheDisk() {
    long gibibyte = 1L << 30;
    assertThat(DataDirectory.exceedsReserve(3 * gibibyte, 500 * gibibyte)).isTrue();
    assertThat(DataDirectory.exceedsReserve(gibibyte, 500 * gibibyte)).isFalse();
    assertThat(DataDirectory.exceedsReserve(gibibyte, 8 * gibibyte)).isTrue();
  }

  @Test
  @Tag("integration")
  void encryptedSqliteDirectory_opensWithPassword(@TempDir Path folder) {
    byte[] password = {1};
    StoreKey key = FileKeyStore.in(folder, password).storeKey();
    try (Store store = SqliteStore.open(folder.resolve("pleach.db"), key)) {
      store.commit(
          new Batch(List.of(), List.of(), List.of(), List.of(StateRecord.put("a", new byte[3]))));
    }

    try (Store store =
        StoreOpener.ofDefaultStore(DataDirectory.of(folder).withPassword(password))
            .openExisting()) {
      assertThat(store.states().get("a")).contains(new byte[3]);
    }
  }

  @Test
  @Tag("long")
  void sqliteDirectory_opensWithDocumentsAndCannotBeEncrypted(@TempDir Path folder) {
    try (Store store = SqliteStore.open(folder.resolve("pleach.db"));
        Pleach program =
            Pleach.open(PleachOptions.builder(store, FileKeyStore.in(folder)).build())) {
      program.publicDatabase("garden").createCollection("todos").insertOne(Document.of("_id", 1));
    }

    assertThatThrownBy(() -> DataDirectory.of(folder).withPassword(new byte[] {1}))
        .hasMessageContaining("SQLite");
    try (NodeRuntime node = NodeRuntime.open(folder, NodeAdapters.defaults(List.of()), List.of())) {
      assertThat(node.pleach().publicDatabase("garden").collection("todos").countDocuments())
          .isOne();
    }
    StoreOpener.ofDefaultStore(DataDirectory.of(folder)).openExisting().close();

    assertThat(folder.resolve("store")).doesNotExist();
    assertThat(FileKeyStore.isEncrypted(folder)).isFalse();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void restrictWriteAccess_othersCanWrite_removesOnlyThosePermissions(@TempDir Path folder)
      throws IOException {
    assertThat(modeAfterRestriction(folder, 0777)).isEqualTo(0755);
    assertThat(modeAfterRestriction(folder, 02770)).isEqualTo(02750);
    assertThat(modeAfterRestriction(folder, 01777)).as("a shared, sticky folder").isEqualTo(01777);
  }

  private static int modeAfterRestriction(Path folder, int mode) throws IOException {
    Files.setAttribute(folder, "unix:mode", mode);
    DataDirectory.of(folder).restrictWriteAccess();
    return (Integer) Files.getAttribute(folder, "unix:mode") & 07777;
  }
}
