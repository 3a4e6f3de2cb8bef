package dev.pleach.adapter.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the behaviour that is specific to an encrypted store. The contract suite tests the rest.
 */
@Timeout(120)
@Tag("integration")
class EncryptedStoreTest {
  private static final StoreKey KEY = StoreKey.of(new byte[32]);
  private static final int UPDATES = 300;
  private static final byte[] SECRET = "geheimnis".getBytes(StandardCharsets.UTF_8);

  @TempDir private Path tempDir;

  private static Store plain(Path directory) {
    return RocksStores.open(UpdateSequence.smallStore(directory));
  }

  private static Store encrypted(Path directory) {
    return RocksStores.open(UpdateSequence.smallStore(directory).withKey(KEY));
  }

  private static Map<String, String> files(Path directory) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> found = Files.walk(directory)) {
      for (Path file : found.filter(Files::isRegularFile).toList()) {
        contents.put(file.toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return contents;
  }

  private static List<String> scan(Store store, String index, byte[] prefix, byte[] from) {
    List<String> seen = new ArrayList<>();
    HexFormat hex = HexFormat.of();
    store
        .indexes()
        .scan(
            index,
            prefix,
            from,
            (key, value) -> seen.add(hex.formatHex(key) + "=" + hex.formatHex(value)));
    return seen;
  }

  /** Views need ordered keys, although their stored keys are hashed. */
  @Test
  void scan_randomRanges_matchesUnencryptedStore() {
    try (Store plain = plain(tempDir.resolve("plain"));
        Store encrypted = encrypted(tempDir.resolve("encrypted"))) {
      SplittableRandom random = new SplittableRandom(1);
      for (int i = 0; i < 200; i++) {
        String index = List.of("view", "viewed", "vie", "doc").get(random.nextInt(4));
        byte[] key = key(random);
        IndexRow row =
            random.nextInt(4) == 0
                ? IndexRow.delete(index, key)
                : IndexRow.put(index, key, key(random));
        Batch batch = new Batch(List.of(), List.of(), List.of(row), List.of());
        assertThat(encrypted.commit(batch)).isEqualTo(plain.commit(batch));
      }
      int rows = 0;
      for (int i = 0; i < 400; i++) {
        String index = List.of("view", "viewed", "vie", "doc").get(random.nextInt(4));
        byte[] prefix = Arrays.copyOf(key(random), random.nextInt(3) * 8);
        byte[] from = key(random);
        List<String> expected = scan(plain, index, prefix, from);
        assertThat(scan(encrypted, index, prefix, from)).isEqualTo(expected);
        rows += expected.size();
      }
      assertThat(rows).isPositive();
    }
  }

  /** Returns a key with few non-zero bytes, so that keys share prefixes of all lengths. */
  private static byte[] key(SplittableRandom random) {
    byte[] key = new byte[random.nextInt(60)];
    int last = random.nextInt(1, 4);
    for (int i = key.length - 1; i >= key.length - last && i >= 0; i--) {
      key[i] = (byte) random.nextInt(-1, 2);
    }
    return key;
  }

  private static void writeSecret(Store store) {
    byte[] viewKey = Arrays.copyOf(new byte[16], 16 + SECRET.length);
    System.arraycopy(SECRET, 0, viewKey, 16, SECRET.length);
    byte[] viewedKey = Arrays.copyOf(new byte[48], 48 + SECRET.length);
    System.arraycopy(SECRET, 0, viewedKey, 48, SECRET.length);
    store.commit(
        new Batch(
            List.of(),
            List.of(),
            List.of(
                IndexRow.put("view", viewKey, SECRET),
                IndexRow.put("viewed", viewedKey, new byte[0]),
                IndexRow.put("shown", new byte[33], SECRET)),
            List.of(
                StateRecord.put("view/" + new String(SECRET, StandardCharsets.UTF_8), SECRET))));
  }

  private static boolean anyFileContainsSecret(Path directory) throws IOException {
    String secret = new String(SECRET, StandardCharsets.UTF_8);
    return files(directory).values().stream().anyMatch(text -> text.contains(secret));
  }

  @Test
  void open_unencryptedStoreWithKey_encryptsAndKeepsAllData() throws IOException {
    UpdateSequence updates = new UpdateSequence(0, 2_000);
    try (Store store = plain(tempDir)) {
      for (int i = 0; i < UPDATES; i++) {
        updates.commit(store, i);
      }
      writeSecret(store);
    }
    assertThat(anyFileContainsSecret(tempDir)).isTrue();
    for (int i = 0; i < 2; i++) {
      try (Store store = encrypted(tempDir)) {
        assertThat(updates.count(store)).isEqualTo(UPDATES + i);
        updates.assertStored(store, UPDATES + i);
        updates.commit(store, UPDATES + i);
        assertThat(store.states().get("view/geheimnis")).hasValue(SECRET);
        assertThat(scan(store, "view", new byte[16], new byte[16])).hasSize(1);
      }
      assertThat(anyFileContainsSecret(tempDir)).isFalse();
    }
    try (Stream<Path> entries = Files.list(tempDir)) {
      assertThat(entries.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrder("store", "store.acknowledged", "store.lock");
    }
  }

  /** Tests each state in which a crash can leave the directory. */
  @Test
  void open_encryptionInterruptedAtAnyStep_losesNoData() throws IOException {
    UpdateSequence updates = new UpdateSequence(0, 2_000);
    try (Store store = plain(tempDir.resolve("data"))) {
      for (int i = 0; i < UPDATES; i++) {
        updates.commit(store, i);
      }
    }
    Path done = tempDir.resolve("done");
    copy(tempDir.resolve("data"), done);
    encrypted(done).close();
    for (int step = 0; step < 4; step++) {
      Path interrupted = tempDir.resolve("cut" + step);
      copy(tempDir.resolve("data"), interrupted);
      Path copyDirectory = interrupted.resolve(step == 0 ? "store.encrypting" : "store.encrypted");
      copy(done, copyDirectory);
      if (step == 0) { // the copy is incomplete
        Files.delete(copyDirectory.resolve("store").resolve("CURRENT"));
      }
      if (step >= 2) { // some of the unencrypted files are deleted
        Files.delete(interrupted.resolve("store.acknowledged"));
        Files.delete(interrupted.resolve("store").resolve("CURRENT"));
      }
      if (step >= 3) { // the encrypted files have been moved into place
        EncryptionMigration.deleteRecursively(interrupted.resolve("store"));
        copy(done.resolve("store"), interrupted.resolve("store"));
        EncryptionMigration.deleteRecursively(copyDirectory.resolve("store"));
      }
      try (Store store = encrypted(interrupted)) {
        assertThat(updates.count(store)).as("step %d", step).isEqualTo(UPDATES);
        updates.assertStored(store, UPDATES);
      }
      assertThat(interrupted.resolve("store.encrypting")).doesNotExist();
      assertThat(interrupted.resolve("store.encrypted")).doesNotExist();
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> found = Files.walk(from)) {
      for (Path path : found.toList()) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    }
  }

  @Test
  void open_missingOrWrongKey_throwsAndLeavesStoreIntact() {
    UpdateSequence updates = new UpdateSequence(0, 100);
    try (Store store = encrypted(tempDir)) {
      updates.commit(store, 0);
    }
    assertThatThrownBy(() -> plain(tempDir))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining(tempDir + " is encrypted");
    byte[] other = new byte[32];
    other[0] = 1;
    assertThatThrownBy(
            () -> RocksStores.open(UpdateSequence.smallStore(tempDir).withKey(StoreKey.of(other))))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining(tempDir + " is encrypted");
    try (Store store = encrypted(tempDir)) {
      updates.assertStored(store, 1);
    }
  }

  /** A record that was moved to another key is rejected like a corrupt record. */
  @Test
  void read_recordMovedToAnotherKey_throwsCorruptData() {
    byte[] value = {1, 2, 3};
    EncryptingRecordCodec codec = new EncryptingRecordCodec(KEY);
    byte[] stored = codec.storedValue(Family.INDEXES, new byte[] {7}, value);
    assertThat(codec.read(Family.INDEXES, new byte[] {7}, stored).value()).isEqualTo(value);
    assertThatThrownBy(() -> codec.read(Family.INDEXES, new byte[] {8}, stored))
        .isInstanceOf(CorruptDataException.class);
    assertThatThrownBy(() -> codec.read(Family.STATES, new byte[] {7}, stored))
        .isInstanceOf(CorruptDataException.class);
    assertThatThrownBy(() -> codec.read(Family.INDEXES, new byte[] {7}, new byte[5]))
        .isInstanceOf(CorruptDataException.class);
  }
}
