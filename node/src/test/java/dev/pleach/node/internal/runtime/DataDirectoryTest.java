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
import dev.pleach.port.StoreInUseException;
import dev.pleach.port.StoreKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(strings = {"sqlite", "rocksdb"})
  @Tag("integration")
  void withPassword_existingStore_keepsTheStoreAndEncryptsIt(String name, @TempDir Path folder)
      throws IOException {
    byte[] secret = "hornbeam-and-hazel".getBytes(StandardCharsets.US_ASCII);
    try (Store store = opener(folder, name).open()) {
      store.commit(Batch.ofStates(List.of(StateRecord.put("a", secret))));
      assertThatThrownBy(() -> DataDirectory.of(folder).withPassword(new byte[] {1}))
          .isInstanceOf(StoreInUseException.class);
      assertThat(FileKeyStore.isEncrypted(folder)).isFalse();
    }

    try (Store store = DataDirectory.of(folder).withPassword(new byte[] {1}).openStore()) {
      assertThat(store.states().get("a")).contains(secret);
    }

    assertThat(opener(folder, name).existingStores()).containsExactly(name);
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("hornbeam");
      }
    }
  }

  @Test
  @Tag("integration")
  void openStore_newDirectory_createsSqliteWhichALaterHostKeeps(@TempDir Path folder) {
    StoreOpener opener = opener(folder, "auto");
    assertThat(opener.specForHost().name()).isEqualTo(OS.LINUX.isCurrentOs() ? "rocksdb" : "auto");
    assertThat(opener(folder, "sqlite").specForHost().name()).isEqualTo("sqlite");

    opener.open().close();
    new StoreOpener(opener.directory(), opener.specForHost()).open().close();

    assertThat(folder.resolve("pleach.db")).isRegularFile();
    assertThat(folder.resolve("store")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"sqlite, rocksdb", "rocksdb, sqlite"})
  @Tag("integration")
  void open_directoryHasTheOtherStore_namesBothAndCreatesNothing(
      String existing, String other, @TempDir Path folder) {
    opener(folder, existing).open().close();

    assertThatThrownBy(() -> opener(folder, other).open())
        .hasMessageContainingAll("'" + existing + "', not '" + other + "'", "omit --store");
    assertThat(opener(folder, other).existingStores()).containsExactly(existing);
  }

  private static StoreOpener opener(Path folder, String store) {
    return new StoreOpener(
        DataDirectory.of(folder), NodeAdapters.AdapterSpec.parse("--store", store));
  }

  @Test
  @Tag("long")
  void open_folderOfAnApplication_hasItsDocuments(@TempDir Path folder) {
    try (Store store = SqliteStore.open(folder.resolve("pleach.db"));
        Pleach program =
            Pleach.open(PleachOptions.builder(store, FileKeyStore.in(folder)).build())) {
      program.publicDatabase("garden").createCollection("todos").insertOne(Document.of("_id", 1));
    }

    try (NodeRuntime node = NodeRuntime.open(folder, NodeAdapters.defaults(List.of()), List.of())) {
      assertThat(node.pleach().publicDatabase("garden").collection("todos").countDocuments())
          .isOne();
    }
    StoreOpener.ofDefaultStore(DataDirectory.of(folder)).openExisting().close();

    assertThat(folder.resolve("store")).doesNotExist();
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
