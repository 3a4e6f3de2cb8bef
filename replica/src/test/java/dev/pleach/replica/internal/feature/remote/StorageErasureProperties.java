package dev.pleach.replica.internal.feature.remote;

import static dev.pleach.replica.OfflineDevice.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.Store;
import dev.pleach.replica.CloudDrive;
import dev.pleach.replica.CloudDrive.Folder;
import dev.pleach.replica.Histories;
import dev.pleach.replica.OfflineDevice;
import dev.pleach.replica.ReplicaRoots;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.StoreCopy;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Tests that erased documents are removed from a remote storage. The devices never run at the same
 * time, and a file sync service delivers their files late and in any order. The files are encrypted
 * and reveal no plaintext anyway, so the tests check what a new device can read from them.
 */
@Tag("long")
@Tag("extended")
class StorageErasureProperties {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);
  private static final List<String> RETAINED = List.of("a", "b");
  private static final List<String> ERASED = List.of("x", "y");
  private static final int STEPS = 15;

  private CloudDrive drive = new CloudDrive();
  private final List<Folder> folders = new ArrayList<>();
  private final List<OfflineDevice> devices = new ArrayList<>();
  private final Map<String, Integer> fieldCounts = new TreeMap<>();

  private void setUp(Random random) {
    drive = new CloudDrive(random.nextBoolean());
    folders.clear();
    devices.clear();
    fieldCounts.clear();
    IntStream.range(0, 3).forEach(i -> addDevice(random));
  }

  private OfflineDevice addDevice(Random random) {
    Folder folder = drive.new Folder();
    folders.add(folder);
    devices.add(new OfflineDevice(folder::open, random));
    return devices.get(devices.size() - 1);
  }

  private void write(Random random, int deviceIndex, String document) {
    byte[] noise = new byte[random.nextInt(4) * 1_000];
    random.nextBytes(noise);
    String field = "f" + fieldCounts.merge(document, 1, Integer::sum);
    devices
        .get(deviceIndex)
        .runSession(
            replica ->
                OfflineDevice.set(replica, document, field, HexFormat.of().formatHex(noise)));
  }

  private void erase(int deviceIndex, String document) {
    List<DocumentName> names = List.of(Histories.name(document));
    devices
        .get(deviceIndex)
        .runSession(replica -> await(replica.erasures().erase(SCOPE.scopeId(), SCOPE, names)));
  }

  private void syncAll(Random random) {
    for (int round = 0; round < 4; round++) {
      for (int i = 0; i < devices.size(); i++) {
        folders.get(i).sync(random, 1);
        devices.get(i).runSession(replica -> {});
        folders.get(i).sync(random, 1);
      }
    }
  }

  /** Returns the documents that have blocks in any file, including files that no log refers to. */
  private Set<DocumentId> documentsInFiles(Random random) {
    folders.get(0).sync(random, 1);
    return StorageFiles.documents(SCOPE, folders.get(0).files());
  }

  private void assertErasedAndOthersIntact(Random random) {
    List<DocumentId> erased = ERASED.stream().map(key -> Histories.name(key).documentId()).toList();
    assertThat(documentsInFiles(random)).isNotEmpty().doesNotContainAnyElementsOf(erased);
    ReplicaRoots roots = devices.get(0).roots();
    devices.forEach(device -> assertThat(device.roots()).isEqualTo(roots));

    OfflineDevice newDevice = addDevice(random);
    folders.get(folders.size() - 1).sync(random, 1);
    assertThat(newDevice.runSession(replica -> {}).findings()).isEmpty();
    assertThat(newDevice.roots()).isEqualTo(roots);
    RETAINED.forEach(
        key -> assertThat(newDevice.fieldCount(key)).isEqualTo(fieldCounts.getOrDefault(key, 0)));
  }

  private void writeRandomly(Random random, double deliveryProbability) {
    for (int i = 0; i < STEPS; i++) {
      int deviceIndex = random.nextInt(devices.size());
      write(random, deviceIndex, (random.nextBoolean() ? RETAINED : ERASED).get(random.nextInt(2)));
      folders.get(deviceIndex).sync(random, deliveryProbability);
    }
  }

  @Property(tries = 5)
  void erase_concurrentlyOnTwoDevices_removesOnlyErasedDocumentsFromFiles(@ForAll Random random) {
    setUp(random);
    writeRandomly(random, random.nextDouble());
    erase(0, "x");
    erase(1, "y");
    for (int i = 0; i < STEPS; i++) {
      int deviceIndex = random.nextInt(devices.size());
      write(random, deviceIndex, RETAINED.get(random.nextInt(2)));
      folders.get(deviceIndex).sync(random, random.nextDouble());
    }
    syncAll(random);
    assertErasedAndOthersIntact(random);
  }

  @Property(tries = 2)
  void erase_writerNeverReturns_anotherDevicePurgesItsLog(@ForAll Random random) {
    setUp(random);
    writeRandomly(random, 1);
    // These writes make the device merge the entries of its log.
    IntStream.range(0, 40).forEach(i -> write(random, 2, i % 2 == 0 ? "x" : "a"));
    folders.remove(2).sync(random, 1);
    devices.remove(2);
    folders.get(0).sync(random, 1);
    ERASED.forEach(key -> erase(0, key));
    syncAll(random);
    assertErasedAndOthersIntact(random);
  }

  @Property(tries = 2)
  void erase_deviceIsRestoredFromEarlierBackup_documentsStayErased(@ForAll Random random) {
    setUp(random);
    writeRandomly(random, 1);
    syncAll(random);
    Store backup = StoreCopy.of(devices.get(1).store());
    ERASED.forEach(key -> erase(0, key));
    syncAll(random);
    devices.get(1).replaceStore(backup);
    syncAll(random);
    assertErasedAndOthersIntact(random);
  }

  @Property(tries = 2)
  void discard_scopeIsJoinedAgain_isDownloadedFromStorage(@ForAll Random random) {
    setUp(random);
    write(random, 0, "a");
    write(random, 1, "b");
    syncAll(random);
    devices.get(0).runSession(replica -> await(replica.discard(SCOPE.scopeId())));
    assertThat(devices.get(0).fieldCount("a")).isZero();

    devices.get(0).runSession(replica -> {});

    RETAINED.forEach(key -> assertThat(devices.get(0).fieldCount(key)).isEqualTo(1));
  }
}
