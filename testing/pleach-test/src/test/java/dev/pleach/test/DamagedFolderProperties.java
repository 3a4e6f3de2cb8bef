package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Filter;
import dev.pleach.replica.SyncResult;
import dev.pleach.simulator.CrashPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that devices repair a folder whose files are randomly late, lost, corrupt or outdated, and
 * that no repair deletes data. The property {@code pleach.folder.seeds} sets the number of seeds,
 * and {@code pleach.folder.from} sets the first seed.
 */
@Tag("long")
@Tag("extended")
class DamagedFolderProperties extends DamagedFolderFixture {
  private static final int STEPS = 16;

  private final List<TestDevice> devices = new ArrayList<>();
  private final List<Map.Entry<String, byte[]>> earlierRecords = new ArrayList<>();
  private final List<String> steps = new ArrayList<>();

  /** The files that have not arrived yet, and the real bytes of half-written records, by path. */
  private final Map<String, byte[]> late = new TreeMap<>();

  /** The objects that are never damaged. */
  private final Set<String> intact = new TreeSet<>();

  private final Set<Integer> expected = new TreeSet<>();
  private Random random = new Random(0);
  private int nextId;

  static IntStream seeds() {
    int from = Integer.getInteger("pleach.folder.from", 0);
    return IntStream.range(from, from + Integer.getInteger("pleach.folder.seeds", 20));
  }

  private void begin(int seed) {
    random = new Random(seed);
    steps.add("-Dpleach.folder.from=" + seed + " -Dpleach.folder.seeds=1");
    create(random.nextBoolean());
    devices.addAll(List.of(ann, join("bob"), join("cat")));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void sync_afterRandomDamage_deliversEveryDocument(int seed) {
    begin(seed);
    for (int step = 0; step < STEPS; step++) {
      steps.add(random.nextInt(12) < 5 ? damage() : use(anyDevice()));
    }
    devices.add(join("new"));

    syncRepeatedly(devices);

    assertComplete(devices);
  }

  /** The writers never return, so only the remaining device can repair their logs. */
  @ParameterizedTest
  @MethodSource("seeds")
  void join_remainingDeviceHasReadTheDamagedLogs_completes(int seed) {
    begin(seed);
    for (int step = 0; step < STEPS; step++) {
      steps.add(use(anyDevice()));
    }
    syncRepeatedly(devices);
    // An erasure may have deleted other logs before the remaining device has read them.
    earlierRecords.removeIf(record -> !records().contains(record.getKey()));
    TestDevice remaining = devices.remove(random.nextInt(devices.size()));
    devices.forEach(TestDevice::stop);
    for (int step = 0; step < 6; step++) {
      steps.add(random.nextBoolean() ? damage() : use(remaining));
    }
    TestDevice next = join("next");
    for (int round = 0; round < 4; round++) { // The applications are killed during the repair.
      for (TestDevice device : List.of(remaining, next)) {
        device.crashAtWrite(1 + random.nextInt(12), CrashPoint.BEFORE_COMMIT);
        network.pass(Duration.ofSeconds(40));
        if (device.isRunning()) {
          device.crashAtWrite(Integer.MAX_VALUE, CrashPoint.BEFORE_COMMIT);
          device.crash();
        }
        device.start();
      }
    }

    syncRepeatedly(List.of(remaining, next));

    assertComplete(List.of(remaining, next));
    remaining.stop();
    next.stop();
    assertComplete(List.of(join("alone")));
  }

  /**
   * A sync may delete a log only after it has uploaded everything that the log may contain. The
   * folder alone therefore never loses a document by a sync, including the documents in late files.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void sync_folderIsDamaged_deletesNoDocumentFromTheFolder(int seed) {
    begin(seed);
    intact.addAll(files().keySet()); // A reader needs the catalogue to find the notes.
    for (int step = 0; step < 2 * STEPS; step++) {
      int kind = random.nextInt(12);
      if (kind < 2) {
        steps.add(damage());
      } else if (kind < 5) {
        TestDevice writer = anyDevice();
        steps.add(writeLate(writer));
        steps.add(random.nextBoolean() ? replace(writer) : start(writer));
      } else if (kind < 6) {
        steps.add(replace(anyDevice()));
      } else {
        steps.add(write(anyDevice()));
      }
      for (TestDevice device : devices) {
        Map<String, byte[]> before = filesWithLateOnes();
        sync(device);
        if (!filesWithLateOnes().keySet().containsAll(before.keySet())) {
          assertThat(documentsIn(filesWithLateOnes()))
              .as("%s: %s", device, steps)
              .containsAll(documentsIn(before));
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void sync_filesAreOnlyLate_deletesNoLog(int seed) {
    begin(seed);
    for (int note = random.nextInt(16); note > 0; note--) {
      upload(ann, newId(), LARGE); // The log is close to a merge of its objects.
    }
    Set<String> logs = new TreeSet<>();
    for (int step = 0; step < STEPS / 2; step++) {
      TestDevice writer = random.nextBoolean() ? ann : anyDevice();
      steps.add(writeLate(writer));
      logs.addAll(records());
      if (random.nextInt(4) == 0) {
        devices.add(join("new " + step));
      }
      List<TestDevice> running = devices.stream().filter(one -> !one.equals(writer)).toList();
      syncRepeatedly(running);
      network.pass(Duration.ofMinutes(random.nextInt(30)));
      late.forEach(this::put);
      late.clear();
      writer.start();
    }

    syncRepeatedly(devices);

    assertThat(records()).as("%s", steps).containsAll(logs);
    assertComplete(devices);
  }

  private TestDevice anyDevice() {
    return devices.get(random.nextInt(devices.size()));
  }

  /** Performs a random step of ordinary use, and returns its description. */
  private String use(TestDevice device) {
    records().forEach(path -> earlierRecords.add(Map.entry(path, bytes(path))));
    switch (random.nextInt(8)) {
      case 0:
        device.restart();
        return device + " restarts";
      case 1:
      case 2:
        return device + " syncs: " + sync(device);
      case 3:
        int id = random.nextInt(nextId + 1);
        if (notes(device).findById(id).isPresent()) {
          notes(device).erase(Filter.eq("_id", id));
          expected.remove(id);
        }
        return device + " erases " + id + ": " + sync(device);
      default:
        return write(device);
    }
  }

  private int newId() {
    expected.add(nextId);
    return nextId++;
  }

  private String write(TestDevice device) {
    records().forEach(path -> earlierRecords.add(Map.entry(path, bytes(path))));
    upload(device, newId(), random.nextBoolean() ? LARGE : 4);
    return device + " writes";
  }

  /**
   * Writes a note, and holds back one of the new objects or the end of the new record. The writer
   * stops, because the file is not late in the writer's own copy of the folder.
   */
  @SuppressWarnings("ReferenceEquality")
  private String writeLate(TestDevice device) {
    List<TestDevice> others = devices.stream().filter(one -> !one.equals(device)).toList();
    others.forEach(TestDevice::stop);
    Map<String, byte[]> before = files();
    upload(device, newId(), LARGE);
    device.stop();
    List<String> changed =
        files().keySet().stream()
            .filter(path -> bytes(path) != before.get(path))
            .filter(path -> path.startsWith(CONTENTS) || records().contains(path))
            .toList();
    String path = changed.get(random.nextInt(changed.size()));
    late.put(path, bytes(path));
    if (path.startsWith(CONTENTS)) {
      remove(path);
    } else {
      put(path, CORRUPT);
    }
    others.forEach(TestDevice::start);
    return device + " writes, and " + path + " is late";
  }

  private static String start(TestDevice device) {
    device.start();
    return device + " starts";
  }

  private String replace(TestDevice device) {
    device.stop();
    devices.set(devices.indexOf(device), join("instead of " + device + " " + steps.size()));
    return device + " is replaced";
  }

  private String damage() {
    records().forEach(path -> earlierRecords.add(Map.entry(path, bytes(path))));
    Map.Entry<String, byte[]> record = earlierRecords.get(random.nextInt(earlierRecords.size()));
    String path = record.getKey();
    List<String> contents =
        files().keySet().stream()
            .filter(p -> p.startsWith(CONTENTS) && !intact.contains(p))
            .toList();
    switch (random.nextInt(contents.isEmpty() ? 4 : 6)) {
      case 0:
        put(path, record.getValue());
        return "roll back " + path;
      case 1:
        put(path, CORRUPT);
        return "corrupt " + path;
      case 2:
        remove(path);
        return "delete " + path;
      case 3:
        put(path + "-laptop", record.getValue());
        return "copy " + path;
      default:
        String content = contents.get(random.nextInt(contents.size()));
        remove(content);
        return "remove " + content;
    }
  }

  /** Returns the files after the sync tool has finished. A deletion wins against a late file. */
  @SuppressWarnings("ReferenceEquality")
  private Map<String, byte[]> filesWithLateOnes() {
    Map<String, byte[]> all = files();
    late.keySet().removeIf(path -> !path.startsWith(CONTENTS) && all.get(path) != CORRUPT);
    all.putAll(late);
    return all;
  }

  private void assertComplete(List<TestDevice> some) {
    for (TestDevice device : some) {
      SyncResult result = device.pleach().sync(TIMEOUT);
      assertThat(ids(device)).as("%s: %s", device, steps).isEqualTo(expected);
      assertThat(result.outcome())
          .as("%s: %s after %s", device, result, steps)
          .isEqualTo(SyncResult.Outcome.COMPLETE);
      assertThat(database(device).syncState().isLoading()).as("%s: %s", device, steps).isFalse();
    }
  }
}
