package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.build.SmallDisk;
import dev.pleach.dag.Hex;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.port.StoreKey;
import dev.pleach.port.WrongPasswordException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the keys, the migration and the hashed row keys of an encrypted store. */
@Tag("integration")
class EncryptedSqliteTest {
  private static final StoreKey KEY = new StoreKey("01".repeat(32));
  private static final StoreKey OTHER_KEY = new StoreKey("02".repeat(32));
  private static final byte[] VIEW = new byte[16];

  @TempDir private Path folder;

  private Path file() {
    return folder.resolve("pleach.db");
  }

  private SqliteStore open() {
    return SqliteStore.open(file(), new EncryptingRowCodec(KEY), UpdateSequence.NO_BACKGROUND_WORK);
  }

  private static int verifiedCount(Path file) {
    try (Store store = SqliteStore.open(file, KEY)) {
      return UpdateSequence.verifiedCount(store);
    }
  }

  private static void commit(Store store, IndexRow... rows) {
    store.commit(new Batch(List.of(), List.of(), List.of(rows), List.of()));
  }

  private static byte[] viewKey(int number) {
    return ByteBuffer.allocate(17).put(VIEW).put((byte) number).array();
  }

  private static List<Integer> viewRows(Store store) {
    List<Integer> numbers = new ArrayList<>();
    store.indexes().scan("view", VIEW, VIEW, (key, value) -> numbers.add((int) key[16]));
    return numbers;
  }

  @Test
  void open_wrongOrMissingKeyAfterCrash_throwsAndLosesNothing() throws IOException {
    Path crashed;
    try (Store store = open()) {
      UpdateSequence.commitUpdates(store, 5);
      crashed = StoreImage.of(file()).writeToNewSubfolder(folder);
    }
    assertThatThrownBy(() -> SqliteStore.open(crashed, OTHER_KEY))
        .isInstanceOf(WrongPasswordException.class)
        .hasMessageContaining("another key");
    assertThatThrownBy(() -> SqliteStore.encrypt(crashed, OTHER_KEY))
        .isInstanceOf(WrongPasswordException.class);
    assertThatThrownBy(() -> SqliteStore.open(crashed)).hasMessageContaining("is encrypted");
    assertThat(verifiedCount(crashed)).isEqualTo(5);
  }

  @Test
  void open_plainStoreWithKey_throwsAndLeavesFileUnchanged() throws IOException {
    byte[] before = Files.readAllBytes(UpdateSequence.writeUpdates(file(), 3));
    assertThatThrownBy(this::open).hasMessageContainingAll("not encrypted", "SqliteStore.encrypt");
    assertThat(file()).hasBinaryContent(before);
  }

  @Test
  void open_format2File_hasAllData() throws IOException {
    try (InputStream golden = getClass().getResourceAsStream("/golden/format-2.db")) {
      Files.copy(golden, file());
    }
    try (Store store = open()) {
      assertThat(UpdateSequence.verifiedCount(store)).isEqualTo(3);
      assertThat(viewRows(store)).containsExactly(1, 2);
    }
  }

  @Test
  void encrypt_crashedStoreAndPartialCopy_keepsAllCommits() throws IOException {
    Path crashed;
    try (Store store = SqliteStore.open(file(), UpdateSequence.NO_BACKGROUND_WORK)) {
      UpdateSequence.commitUpdates(store, 9);
      crashed = StoreImage.of(file()).writeToNewSubfolder(folder);
    }
    Path partialCopy = Files.write(FileOperations.withSuffix(crashed, "-encrypting"), new byte[99]);
    SqliteStore.encrypt(crashed, KEY);
    SqliteStore.encrypt(crashed, KEY);
    assertThat(verifiedCount(crashed)).isEqualTo(9);
    assertThat(partialCopy).doesNotExist();
  }

  @Test
  void copyTo_afterCompaction_opensWithSameKey() {
    try (SqliteStore store = open()) {
      UpdateSequence.commitUpdates(store, 4);
      store.compact();
      store.copyTo(folder.resolve("copy"));
    }
    assertThat(verifiedCount(folder.resolve("copy"))).isEqualTo(4);
  }

  @Test
  void read_modifiedRecords_throwsAndBlockCanBeRepaired() throws SQLException {
    try (Store store = open()) {
      UpdateSequence.commitUpdates(store, 1);
    }
    try (Session session = Session.open(file())) {
      session.run(
          "UPDATE states SET value = zeroblob(60); UPDATE blocks SET value = zeroblob(300)");
    }
    var block = UpdateSequence.block(0);
    try (Store store = open()) {
      assertThatThrownBy(() -> store.states().get("story"))
          .isInstanceOf(CorruptDataException.class);
      assertThatThrownBy(() -> store.blocks().get(block.block().cid()))
          .isInstanceOf(CorruptDataException.class);
      store.commit(new Batch(List.of(block), List.of(), List.of(), List.of()));
      assertThat(store.blocks().get(block.block().cid())).contains(block);
    }
  }

  @Test
  void scanView_visitorCommits_seesOneSnapshot() {
    try (Store store = open()) {
      commit(store, IndexRow.put("view", viewKey(1), VIEW), IndexRow.put("view", viewKey(3), VIEW));
      List<Integer> seen = new ArrayList<>();
      store
          .indexes()
          .scan(
              "view",
              VIEW,
              VIEW,
              (key, value) -> {
                commit(
                    store,
                    IndexRow.delete("view", viewKey(3)),
                    IndexRow.put("view", viewKey(4), VIEW));
                return seen.add((int) key[16]);
              });
      assertThat(seen).containsExactly(1, 3);
      assertThat(viewRows(store)).containsExactly(1, 4);
    }
  }

  @Test
  void scan_randomHashedKeys_matchesPlainStore() {
    Random random = new Random(1);
    try (Store encrypted = open();
        Store plain = SqliteStore.open(folder.resolve("plain"))) {
      for (int step = 0; step < 200; step++) {
        String index = step % 2 == 0 ? "view" : "viewed";
        byte[] key = randomKey(random, index);
        IndexRow row =
            random.nextInt(4) == 0
                ? IndexRow.delete(index, key)
                : IndexRow.put(index, key, UpdateSequence.key(step));
        commit(plain, row);
        commit(encrypted, row);
        byte[] bound = randomKey(random, index);
        byte[] prefix = Arrays.copyOf(bound, bound.length - random.nextInt(4));
        assertThat(scanUpAndDown(encrypted, index, prefix, bound))
            .isEqualTo(scanUpAndDown(plain, index, prefix, bound));
      }
    }
  }

  private static byte[] randomKey(Random random, String index) {
    int ids = index.equals("view") ? 16 : 48;
    byte[] key = new byte[ids + random.nextInt(4)];
    for (int i = ids - 1; i < key.length; i++) {
      key[i] = (byte) (random.nextInt(3) - 1);
    }
    return key;
  }

  private static List<String> scanUpAndDown(
      Store store, String index, byte[] prefix, byte[] bound) {
    List<String> rows = new ArrayList<>();
    BiPredicate<byte[], byte[]> visitor =
        (key, value) -> rows.add(Hex.format(key) + "=" + Hex.format(value));
    store.indexes().scan(index, prefix, bound, visitor);
    store.indexes().scanDown(index, prefix, bound, visitor);
    return rows;
  }

  @Test
  void fullDisk_failedMigrationAndFailedDeletion_loseNothing() throws Exception {
    assumeTrue(SmallDisk.mount(folder, "3m"), SmallDisk.SKIP_REASON);
    try {
      UpdateSequence.writeUpdates(file(), 30);
      int free = (int) folder.toFile().getUsableSpace();
      Path otherFile = Files.write(folder.resolve("video"), new byte[free - 80_000]);
      assertThatThrownBy(() -> SqliteStore.encrypt(file(), KEY)).hasMessageContaining("space");
      Files.delete(otherFile);
      assertThat(UpdateSequence.verifiedCount(file())).isEqualTo(30);

      SqliteStore.encrypt(file(), KEY);
      try (Store store = open()) {
        commit(store, IndexRow.put("view", viewKey(1), VIEW));
        assertThat(viewRows(store)).containsExactly(1);
        IndexRow[] tooLarge = new IndexRow[80];
        Arrays.setAll(tooLarge, i -> IndexRow.put("large", viewKey(i), new byte[60_000]));
        tooLarge[0] = IndexRow.delete("view", viewKey(1));
        assertThatThrownBy(() -> commit(store, tooLarge)).hasMessageContaining("is full");
        commit(store, IndexRow.put("view", viewKey(2), VIEW));
        assertThat(viewRows(store)).containsExactly(1, 2);
      }
    } finally {
      assertThat(SmallDisk.unmount(folder)).isTrue();
    }
  }
}
