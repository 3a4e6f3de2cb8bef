package dev.pleach.browser.store;

import static dev.pleach.browser.store.PageStoreCrashTest.SMALL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.PublicKey;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Entropy;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StoreKey;
import dev.pleach.port.WrongPasswordException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests the encryption of a page's store and of its key file. */
class PageStoreEncryptionTest {
  static final Optional<StoreKey> KEY = Optional.of(new StoreKey("01".repeat(32)));
  private static final Optional<StoreKey> OTHER_KEY = Optional.of(new StoreKey("02".repeat(32)));
  private static final int ROWS = 200;

  private static byte[] row(int number) {
    return ("confidential " + number).getBytes(ISO_8859_1);
  }

  private static void put(PageStore store, int number) {
    List<IndexRow> changes = List.of(IndexRow.put("x", row(number), row(number)));
    store.commit(new Batch(List.of(), List.of(), changes, List.of()));
  }

  private static SimulatedDisk diskWithRows(Optional<StoreKey> key, int rows) {
    SimulatedDisk disk = new SimulatedDisk();
    PageStore store = PageStore.open(disk.open(), SMALL, key);
    for (int i = 0; i < rows; i++) {
      put(store, i);
    }
    return disk.afterKill();
  }

  private static String contents(SimulatedDisk disk) {
    return disk.files.stream()
        .map(file -> new String(file.current, ISO_8859_1))
        .collect(Collectors.joining());
  }

  @Test
  void commit_withKey_hidesKeysAndValuesInAllFiles() {
    assertThat(diskWithRows(Optional.empty(), ROWS).files)
        .allMatch(file -> new String(file.current, ISO_8859_1).contains("confidential"));
    SimulatedDisk disk = diskWithRows(KEY, ROWS);
    assertThat(contents(disk)).doesNotContain("confidential");
    PageStore store = PageStore.open(disk.open(), SMALL, KEY);
    for (int i = 0; i < ROWS; i++) {
      assertThat(store.indexes().get("x", row(i))).contains(row(i));
    }
  }

  @Test
  void commit_inGroupWithKey_neverWritesPlaintext() {
    SimulatedDisk disk = new SimulatedDisk();
    PageStore store = PageStore.open(disk.open(), SMALL, KEY);
    store
        .receipts()
        .run(
            new Receipts.CallId("tab", 1),
            () -> {
              put(store, 1);
              put(store, 2);
              assertThat(contents(disk)).doesNotContain("confidential");
              return "confidential";
            });
    assertThat(contents(disk)).doesNotContain("confidential");
    assertThat(PageStore.open(disk.afterKill().open(), SMALL, KEY).indexes().get("x", row(2)))
        .contains(row(2));
  }

  @Test
  void open_keyDoesNotMatch_throwsAndChangesNoFile() {
    assertRejected(KEY, OTHER_KEY, "the data is encrypted with another key");
    assertRejected(KEY, Optional.empty(), "the data is encrypted");
    assertRejected(Optional.empty(), KEY, "the data is not encrypted");
  }

  private static void assertRejected(
      Optional<StoreKey> original, Optional<StoreKey> given, String message) {
    SimulatedDisk disk = diskWithRows(original, 1);
    String before = contents(disk);
    assertThatThrownBy(() -> PageStore.open(disk.open(), SMALL, given))
        .isInstanceOf(WrongPasswordException.class)
        .hasMessage(message);
    assertThat(contents(disk)).isEqualTo(before);
  }

  @Test
  void open_modifiedRecordWithValidChecksum_throws() {
    SimulatedDisk disk = diskWithRows(KEY, 1);
    byte[] log = disk.files.get(PageStore.FILES.indexOf("log")).current;
    ByteBuffer fields = ByteBuffer.wrap(log);
    int begin = WriteAheadLog.BEGIN;
    int end = begin + WriteAheadLog.HEADER_BYTES + fields.getInt(begin);
    log[end - 20] ^= 1;
    fields.putInt(begin + Integer.BYTES, 1); // The first checksum includes the number of the log.
    fields.putInt(begin + Integer.BYTES, EntryBuffer.checksum(log, begin, end));
    assertThatThrownBy(() -> PageStore.open(disk.open(), SMALL, KEY))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("forged");
  }

  @Test
  void keyStore_withKey_hidesSeeds() {
    SimulatedDisk disk = new SimulatedDisk();
    DiskFile file = disk.open().get(0);
    PageKeyStore keys = PageKeyStore.open(file, seed -> Arrays.fill(seed, (byte) 's'), KEY);
    assertThat(contents(disk)).doesNotContain("s".repeat(8));
    assertThat(PageKeyStore.open(file, Entropy.system(), KEY).peerKey().publicKey())
        .isEqualTo(keys.peerKey().publicKey());
  }

  @Test
  void keyStore_killedWhileRenewing_preservesAuthorKey() {
    SimulatedDisk disk = new SimulatedDisk();
    PageKeyStore keys = PageKeyStore.open(disk.open().get(0), Entropy.system(), KEY);
    PublicKey author = keys.renewAuthorKey().publicKey();
    disk.killAfter(40);
    assertThatThrownBy(keys::renewAuthorKey).isInstanceOf(SimulatedDisk.Killed.class);
    DiskFile file = disk.afterKill().open().get(0);
    assertThat(PageKeyStore.open(file, Entropy.system(), KEY).authorKey().publicKey())
        .isEqualTo(author);
  }
}
