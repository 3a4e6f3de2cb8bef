package dev.pleach.test;

import dev.pleach.dag.Digest;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.port.NameSystem.Named;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;

/** A public database whose devices sync only through one folder, whose files a test can change. */
abstract class DamagedFolderFixture {
  static final String ADDRESS = "folder:shared";
  static final String CONTENTS = "contents/";
  static final byte[] CORRUPT = new byte[100];
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The size of a note that is too large for a record, and therefore becomes an object. */
  static final int LARGE = 4_000;

  final TestNetwork network = TestNetwork.of(1);
  SharedFolder folder;
  TestDevice ann;
  Invite invite;
  private String records;

  @AfterEach
  void close() {
    network.close();
  }

  /**
   * Creates the folder, and lets Ann create the database.
   *
   * @param isCloudDrive true if work is saved only when another device has read the work
   */
  void create(boolean isCloudDrive) {
    folder = isCloudDrive ? new SharedFolder(ADDRESS, path -> {}) : new SharedFolder(ADDRESS);
    ann = device("ann");
    invite = ApiBridge.createDatabase(ann.pleach()).invite();
    database(ann).createCollection("notes");
    records = "records/" + database(ann).scope("notes").secret().storageFolder() + "/";
    sync(ann);
  }

  TestDevice device(String name) {
    return device(network, name, () -> folder);
  }

  private static TestDevice device(
      TestNetwork network, String name, Supplier<SharedFolder> folder) {
    TestDevice device =
        network.device(
            name, options -> options.storages(any -> folder.get().open(() -> true, () -> {})));
    network.disconnectAll();
    return device.onStart(pleach -> pleach.syncThrough(ADDRESS));
  }

  TestDevice join(String name) {
    TestDevice device = device(name);
    device.pleach().join(invite);
    sync(device);
    return device;
  }

  /** Uploads a new note, and returns the paths of the new objects. */
  List<String> upload(TestDevice device, int id, int length) {
    Set<String> before = files().keySet();
    byte[] noise = new byte[length];
    new Random(id).nextBytes(noise);
    notes(device).insertOne(Document.of("_id", id, "noise", noise));
    sync(device);
    return files().keySet().stream()
        .filter(path -> path.startsWith(CONTENTS) && !before.contains(path))
        .toList();
  }

  /** Returns a copy of the folder. */
  Map<String, byte[]> files() {
    Map<String, byte[]> files = new TreeMap<>();
    folder.paths().forEach(path -> files.put(path, bytes(path)));
    return files;
  }

  /** Returns the paths of the records of the notes. */
  List<String> records() {
    return folder.paths().stream().filter(path -> path.startsWith(records)).toList();
  }

  byte[] bytes(String path) {
    return folder.file(path).orElseThrow().bytes();
  }

  void put(String path, byte[] bytes) {
    put(folder, path, bytes);
  }

  private static void put(SharedFolder folder, String path, byte[] bytes) {
    folder.replace(path, Optional.of(new Named(bytes, Digest.sha256(bytes).hex())));
  }

  void remove(String path) {
    folder.replace(path, Optional.empty());
  }

  /** Returns the notes that a new device finds in some files, without any other device. */
  Set<Integer> documentsIn(Map<String, byte[]> files) {
    SharedFolder copy = new SharedFolder(ADDRESS);
    files.forEach((path, bytes) -> put(copy, path, bytes));
    try (TestNetwork other = TestNetwork.of(2)) {
      TestDevice reader = device(other, "reader", () -> copy);
      reader.pleach().join(invite);
      syncRepeatedly(List.of(reader));
      return ids(reader);
    }
  }

  /** A repair takes several syncs, because a reader reports a file only after two misses. */
  static void syncRepeatedly(List<TestDevice> devices) {
    for (int i = 0; i < 6; i++) {
      devices.forEach(DamagedFolderFixture::sync);
    }
  }

  static SyncResult.Outcome sync(TestDevice device) {
    return device.pleach().sync(TIMEOUT).outcome();
  }

  static Database database(TestDevice device) {
    return device.pleach().databases().get(0);
  }

  static Collection notes(TestDevice device) {
    return database(device).collection("notes");
  }

  static Set<Integer> ids(TestDevice device) {
    Set<Integer> ids = new TreeSet<>();
    notes(device).find().toList().forEach(note -> ids.add((int) note.int64("_id").orElseThrow()));
    return ids;
  }
}
