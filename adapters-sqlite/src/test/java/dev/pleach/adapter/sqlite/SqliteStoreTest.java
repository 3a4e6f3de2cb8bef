package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import dev.pleach.port.StoreProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests opening a {@link SqliteStore}, and its handling of invalid, locked and full files. */
@Tag("integration")
class SqliteStoreTest {
  @TempDir Path folder;

  private Path file() {
    return folder.resolve("pleach.db");
  }

  private void assertRefusedUnchanged(Class<? extends StoreException> as, String words)
      throws IOException {
    byte[] before = Files.readAllBytes(file());
    for (int time = 0; time < 2; time++) { // the first attempt must release the lock
      assertThatThrownBy(() -> SqliteStore.open(file()))
          .isExactlyInstanceOf(as)
          .hasMessageContainingAll("pleach.db", words);
    }
    assertThat(file()).hasBinaryContent(before);
  }

  private void run(String script) throws SQLException {
    Natives.load();
    try (Session session = Session.open(file())) {
      session.run(script);
    }
  }

  @Test
  void fileOfFormat1_opensWhole_andGoesOn() throws IOException {
    try (InputStream golden = getClass().getResourceAsStream("/golden/format-1.db")) {
      Files.copy(golden, file());
    }
    assertThat(Story.held(file())).isEqualTo(4);
    assertThat(Story.held(Story.written(file(), 2))).isEqualTo(6);
  }

  @Test
  void foreignFile_isRefusedUnchanged() throws Exception {
    Files.writeString(file(), "a letter");
    assertRefusedUnchanged(StoreException.class, "not a Pleach store: specify another file");
    Files.write(file(), new byte[0]);
    run("CREATE TABLE recipes (name)");
    assertRefusedUnchanged(StoreException.class, "not a Pleach store: specify another file");
  }

  @Test
  void newerFormat_isRefusedUnchanged() throws Exception {
    Story.written(file(), 1);
    run("PRAGMA user_version = 2");
    assertRefusedUnchanged(StoreException.class, "has format 2");
  }

  @Test
  void fileCutShort_isRefusedUnchanged() throws IOException {
    byte[] whole = Files.readAllBytes(Story.written(file(), 10));
    for (int length : new int[] {whole.length - 1, whole.length - 4096, 4096, 80}) {
      Files.write(file(), Arrays.copyOf(whole, length));
      assertRefusedUnchanged(CorruptDataException.class, "restore a backup");
    }
  }

  @Test
  void damagedPage_isSaid() throws IOException {
    byte[] bytes = Files.readAllBytes(Story.written(file(), 10));
    Arrays.fill(bytes, 2 * 4096, 3 * 4096, (byte) 0x55); // the root page of the blocks table
    Files.write(file(), bytes);
    assertThatThrownBy(() -> Story.held(file()))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContainingAll("pleach.db", "restore a backup");
  }

  @Test
  void damagedBlock_isSaid_andMendedByWritingItAgain() throws IOException {
    byte[] bytes = Files.readAllBytes(Story.written(file(), 2));
    SignedBlock block = Story.block(1);
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    bytes[text.indexOf(new String(block.block().bytes(), StandardCharsets.ISO_8859_1)) + 300] ^= 1;
    try (Store store = SqliteStore.open(Files.write(file(), bytes))) {
      assertThatThrownBy(() -> store.blocks().get(block.block().cid()))
          .isInstanceOf(CorruptDataException.class);
      store.commit(new Batch(List.of(block), List.of(), List.of(), List.of()));
      assertThat(Story.held(store)).isEqualTo(2);
    }
  }

  @Test
  void secondStore_isRefused_andTheFirstKeepsItsLock() throws IOException {
    try (Store first = SqliteStore.open(file())) {
      assertThatThrownBy(() -> SqliteStore.open(folder.resolve("./pleach.db")))
          .isInstanceOf(StoreInUseException.class);
      assertThat(Child.run("open", file())).containsExactly("in use");
      Story.tell(first, 1);
    }
    assertThat(Story.held(file())).isEqualTo(1);
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void lockFileWasDeleted_anotherProcessIsRefusedAllTheSame() throws IOException {
    try (Store first = SqliteStore.open(file())) {
      Files.delete(folder.resolve("pleach.db-lock"));
      assertThat(Child.run("open", file())).containsExactly("in use");
      Story.tell(first, 1);
    }
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void fullDisk_turnsReadOnly_andKeepsWhatWasAcknowledged() throws IOException {
    List<String> lines =
        Child.run("fill", file(), "/bin/bash", "-c", "ulimit -f 1500 && exec \"$@\"", "child");
    assertThat(lines).hasSize(4);
    assertThat(lines.subList(0, 2))
        .allSatisfy(line -> assertThat(line).contains("pleach.db", "read-only", "free space"));
    int acknowledged = Integer.parseInt(lines.get(2));
    assertThat(acknowledged).isPositive().hasToString(lines.get(3));
    assertThat(Story.held(Story.written(file(), 1))).isEqualTo(acknowledged + 1);
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void oddNames_meanNothingToSqlite_andAllIsForTheOwnerOnly() throws IOException {
    boolean hasUmlauts = "UTF-8".equals(System.getProperty("sun.jnu.encoding"));
    String name = "a b?mode=ro&x#%41'" + (hasUmlauts ? "ü" : "");
    Path file = folder.resolve(name).resolve(name);
    try (SqliteStore store = SqliteStore.open(file)) {
      Story.tell(store, 2);
      store.copyTo(file.resolveSibling("copy"));
      assertThat(Image.names(file.getParent()))
          .containsExactlyInAnyOrder(name, name + "-wal", name + "-lock", "copy");
      for (String made : Image.names(file.getParent())) {
        assertThat(Files.getPosixFilePermissions(file.resolveSibling(made)))
            .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      }
    }
    assertThat(Files.getPosixFilePermissions(file.getParent()))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    assertThat(Story.held(file)).isEqualTo(2);
  }

  @Test
  void interruptedThread_opensCommitsAndCloses() {
    Thread.currentThread().interrupt();
    try {
      assertThat(Story.held(Story.written(file(), 1))).isEqualTo(1);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void provider_opensPleachDb_andRefusesToEncrypt() {
    StoreProvider provider =
        ServiceLoader.load(StoreProvider.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(one -> one.name().equals("sqlite"))
            .findFirst()
            .orElseThrow();
    Map<String, String> settings = new HashMap<>(Map.of("directory", folder.toString()));
    provider.open(new Settings(settings)).close();
    assertThat(file()).isNotEmptyFile();
    settings.put("encryptionKey", "00".repeat(32));
    assertThatThrownBy(() -> provider.open(new Settings(settings)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("encryptionKey", "rocksdb");
  }
}
