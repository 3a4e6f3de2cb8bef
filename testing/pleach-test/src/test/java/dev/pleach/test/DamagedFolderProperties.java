package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that devices repair a folder whose files are randomly late, lost, corrupt or outdated. */
@Tag("long")
@Tag("extended")
class DamagedFolderProperties {
  private static final String ADDRESS = "folder:shared";
  private static final byte[] CORRUPT = new byte[100];

  private final TestNetwork network = TestNetwork.of(1);
  private final SharedFolder folder = new SharedFolder(ADDRESS);
  private final RemoteStorage files = folder.open(() -> true, () -> {});
  private final List<byte[]> removedContents = new ArrayList<>();
  private final List<Map.Entry<String, byte[]>> earlierRecords = new ArrayList<>();
  private final List<String> steps = new ArrayList<>();
  private int documents;

  @AfterEach
  void close() {
    network.close();
  }

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("pleach.folder.seeds", 20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void sync_afterRandomDamage_deliversEveryDocument(int seed) {
    Random random = new Random(seed);
    TestDevice ann = device("ann");
    Invite invite = ann.pleach().createDatabase().invite();
    database(ann).createCollection("notes");
    sync(ann);
    List<TestDevice> devices =
        new ArrayList<>(List.of(ann, join("bob", invite), join("cat", invite)));
    for (int step = 0; step < 16; step++) {
      steps.add(step(devices.get(random.nextInt(devices.size())), random));
    }
    devices.add(join("new", invite));

    syncRepeatedly(devices);
    for (TestDevice device : devices) {
      assertThat(notes(device).countDocuments()).as("%s: %s", device, steps).isEqualTo(documents);
    }
    // A lost or corrupt file of an abandoned log keeps the status partial (KF-68).
    removedContents.forEach(files.contents()::put);
    deleteCorruptRecords(ann);
    syncRepeatedly(devices);
    for (TestDevice device : devices) {
      SyncResult result = sync(device);
      assertThat(result.outcome())
          .as("%s: %s after %s", device, result, steps)
          .isEqualTo(SyncResult.Outcome.COMPLETE);
      assertThat(database(device).syncState().isComplete()).as("%s: %s", device, steps).isTrue();
    }
  }

  /** Performs a random step, and returns its description. */
  private String step(TestDevice device, Random random) {
    String logs = logFolder(device);
    for (String name : files.names().list(logs).keySet()) {
      earlierRecords.add(Map.entry(name, files.names().read(name).orElseThrow().bytes()));
    }
    Map.Entry<String, byte[]> record = earlierRecords.get(random.nextInt(earlierRecords.size()));
    String name = record.getKey();
    String log = name.substring(logs.length());
    switch (random.nextInt(12)) {
      case 0:
        return removeContent(random);
      case 1:
        write(name, record.getValue());
        return "roll back " + log;
      case 2:
        write(name, CORRUPT);
        return "corrupt " + log;
      case 3:
        files.names().delete(name);
        return "delete " + log;
      case 4:
        write(name + "-laptop", record.getValue());
        return "copy " + log;
      case 5:
        device.restart();
        device.pleach().syncThrough(ADDRESS);
        return device + " restarts";
      case 6:
      case 7:
        return device + " syncs: " + sync(device).outcome();
      default:
        byte[] noise = new byte[random.nextBoolean() ? 4_000 : 4];
        random.nextBytes(noise);
        notes(device).insertOne(Document.of("_id", documents++, "noise", noise));
        return device + " writes: " + sync(device).outcome();
    }
  }

  private String removeContent(Random random) {
    List<byte[]> contents =
        folder.files().stream()
            .filter(file -> files.contents().has(Digest.sha256(file), file.length))
            .sorted(Comparator.comparing(file -> Digest.sha256(file).hex()))
            .toList();
    if (contents.isEmpty()) {
      return "nothing";
    }
    byte[] content = contents.get(random.nextInt(contents.size()));
    removedContents.add(content);
    files.contents().drop(Digest.sha256(content));
    return "remove " + content.length + " bytes";
  }

  private void deleteCorruptRecords(TestDevice device) {
    files.names().list(logFolder(device)).keySet().stream()
        .filter(name -> Arrays.equals(files.names().read(name).orElseThrow().bytes(), CORRUPT))
        .forEach(files.names()::delete);
  }

  private static String logFolder(TestDevice device) {
    return database(device).scope("notes").secret().storageFolder();
  }

  private void write(String record, byte[] bytes) {
    NameSystem names = files.names();
    assertThat(names.write(record, bytes, names.read(record).map(NameSystem.Named::version)))
        .isPresent();
  }

  private TestDevice device(String name) {
    TestDevice device =
        network.device(name, options -> options.storages(any -> folder.open(() -> true, () -> {})));
    network.disconnectAll();
    device.pleach().syncThrough(ADDRESS);
    return device;
  }

  private TestDevice join(String name, Invite invite) {
    TestDevice device = device(name);
    device.pleach().join(invite);
    sync(device);
    return device;
  }

  /** A repair takes several syncs, because a reader reports a file only after two misses. */
  private static void syncRepeatedly(List<TestDevice> devices) {
    for (int i = 0; i < 5; i++) {
      devices.forEach(DamagedFolderProperties::sync);
    }
  }

  private static SyncResult sync(TestDevice device) {
    return device.pleach().sync(Duration.ofSeconds(10));
  }

  private static Database database(TestDevice device) {
    return device.pleach().databases().get(0);
  }

  private static Collection notes(TestDevice device) {
    return database(device).collection("notes");
  }
}
