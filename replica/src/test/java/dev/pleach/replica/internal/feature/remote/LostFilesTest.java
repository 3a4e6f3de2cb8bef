package dev.pleach.replica.internal.feature.remote;

import static dev.pleach.replica.OfflineDevice.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentName;
import dev.pleach.replica.CloudDrive;
import dev.pleach.replica.CloudDrive.Folder;
import dev.pleach.replica.CorruptibleStore;
import dev.pleach.replica.Histories;
import dev.pleach.replica.OfflineDevice;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.StorageSync;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the remaining devices repair a remote storage that has lost the files of a writer that
 * never returns.
 */
@Tag("long")
class LostFilesTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);

  private final Random random = new Random(1);
  private final CloudDrive drive = new CloudDrive();
  private final Folder folder = drive.new Folder();
  private final SortedMap<String, byte[]> files = folder.filesByName();
  private final OfflineDevice departed = new OfflineDevice(folder::open, random);
  private final OfflineDevice remaining = new OfflineDevice(folder::open, random);

  /** Writes a value that is too long to be stored inline in a record. */
  private void write(OfflineDevice device, String document, String field) {
    byte[] noise = new byte[3_000];
    random.nextBytes(noise);
    device.runSession(
        replica -> OfflineDevice.set(replica, document, field, HexFormat.of().formatHex(noise)));
  }

  /** Lets both devices write, and returns the record name of the device that never returns. */
  private String writeOnBothDevices() {
    write(departed, "list", "milk");
    String record = files.lastKey();
    write(remaining, "list", "bread");
    return record;
  }

  private int fieldCountOnNewDevice(String document) {
    OfflineDevice newDevice = new OfflineDevice(folder::open, random);
    newDevice.runSession(replica -> {});
    return newDevice.fieldCount(document);
  }

  private void assertRepairedOnce(int fields) {
    assertThat(remaining.runSession(replica -> {}).blocksOut())
        .as("only the lost block is written")
        .isEqualTo(1);
    assertThat(remaining.runSession(replica -> {}).blocksOut()).isZero();
    assertThat(fieldCountOnNewDevice("list")).isEqualTo(fields);
  }

  @Test
  void sync_recordIsTruncated_anotherDeviceRewritesItsBlocks() {
    files.compute(writeOnBothDevices(), (name, bytes) -> Arrays.copyOf(bytes, bytes.length / 2));
    assertRepairedOnce(2);
  }

  @Test
  void sync_recordIsDeleted_anotherDeviceRewritesItsBlocks() {
    files.remove(writeOnBothDevices());
    assertRepairedOnce(2);
  }

  @Test
  void sync_recordIsRolledBack_anotherDeviceRewritesItsBlocks() {
    String record = writeOnBothDevices();
    byte[] older = files.get(record);
    write(departed, "list", "eggs");
    remaining.runSession(replica -> {});
    files.put(record, older);
    assertRepairedOnce(3);
  }

  @Test
  void sync_recordIsMissingForOneSync_rewritesNothing() {
    String record = writeOnBothDevices();
    try (Replica replica = remaining.open()) {
      await(replica.join(SCOPE));
      StorageSync sync = replica.via(folder.open());
      await(replica.roots());
      await(sync.sync());
      byte[] bytes = files.remove(record);
      await(sync.sync());
      files.put(record, bytes);
      assertThat(await(sync.sync()).blocksOut()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sync_objectIsLost_deletesTheLogUnlessALocalBlockIsCorrupt(boolean isCorrupt) {
    write(departed, "list", "milk");
    String record = files.lastKey();
    remaining.runSession(replica -> {});
    files.remove(files.firstKey());
    CorruptibleStore store = new CorruptibleStore(remaining.store());
    remaining.replaceStore(store);
    if (isCorrupt) {
      try (Replica replica = departed.open()) {
        await(replica.heads(Histories.name("list").documentId())).heads().forEach(store::corrupt);
      }
    }
    OfflineDevice newDevice = new OfflineDevice(folder::open, random);

    for (int round = 0; round < 3; round++) {
      newDevice.runSession(replica -> {});
      try (Replica replica = remaining.open()) {
        await(replica.join(SCOPE));
        StorageSync sync = replica.via(folder.open());
        await(sync.sync());
        await(sync.sync());
      }
    }

    assertThat(files.containsKey(record)).isEqualTo(isCorrupt);
  }

  @Test
  void sync_twoDevicesRepairLogsConcurrently_retainsBlocksThatBothHad() {
    Folder other = drive.new Folder();
    Map<OfflineDevice, Folder> foldersByDevice = new LinkedHashMap<>();
    foldersByDevice.put(remaining, folder);
    foldersByDevice.put(new OfflineDevice(other::open, random), other);
    write(departed, "list", "milk");
    other.filesByName().putAll(files);
    Map<OfflineDevice, Set<String>> lost = new HashMap<>();
    foldersByDevice.forEach(
        (device, deviceFolder) -> {
          write(device, "other", "first");
          deviceFolder.deleteAllFiles();
          device.runSession(replica -> {}); // Both logs now contain the field "milk".
          Set<String> before = Set.copyOf(deviceFolder.filesByName().keySet());
          write(device, "other", "second");
          lost.put(device, new HashSet<>(deviceFolder.filesByName().keySet()));
          lost.get(device).removeAll(before);
        });
    syncFolders(other);
    foldersByDevice.forEach(
        (device, deviceFolder) -> {
          assertThat(deviceFolder.filesByName().keySet().removeAll(lost.get(device))).isTrue();
          device.runSession(replica -> {});
        });
    syncFolders(other);
    assertThat(fieldCountOnNewDevice("list")).isEqualTo(1);
  }

  private void syncFolders(Folder other) {
    List.of(folder, other, folder).forEach(one -> one.sync(random, 1));
  }

  @Test
  void erase_documentIsOnlyInReplacedContent_removesDocumentFromStorage() {
    write(departed, "x", "secret");
    remaining.runSession(replica -> {});
    files.compute(
        files.lastKey(),
        (name, record) -> StorageFiles.withAllReplaced(SCOPE, record, departed.keys().peerKey()));
    DocumentName name = Histories.name("x");
    assertThat(StorageFiles.documents(SCOPE, folder.files())).contains(name.documentId());

    remaining.runSession(
        replica -> await(replica.erasures().erase(SCOPE.scopeId(), SCOPE, List.of(name))));

    assertThat(StorageFiles.documents(SCOPE, folder.files())).doesNotContain(name.documentId());
  }
}
