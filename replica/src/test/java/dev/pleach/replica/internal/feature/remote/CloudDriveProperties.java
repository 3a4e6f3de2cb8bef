package dev.pleach.replica.internal.feature.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.port.Store;
import dev.pleach.replica.CloudDrive;
import dev.pleach.replica.CloudDrive.Folder;
import dev.pleach.replica.Histories;
import dev.pleach.replica.OfflineDevice;
import dev.pleach.replica.StoreCopy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Tests that three mostly offline devices converge through a file sync service that delivers files
 * late and in any order.
 */
@Tag("long")
class CloudDriveProperties {
  private static final int STEPS = 15;
  private static final List<String> DOCUMENTS = List.of("a", "b");

  private CloudDrive drive = new CloudDrive();
  private final List<Folder> folders = new ArrayList<>();
  private final List<OfflineDevice> devices = new ArrayList<>();
  private final Map<String, String> written = new TreeMap<>();

  private void setUp(Random random) {
    drive = new CloudDrive();
    folders.clear();
    devices.clear();
    written.clear();
    for (int i = 0; i < 3; i++) {
      Folder folder = drive.new Folder();
      folders.add(folder);
      devices.add(new OfflineDevice(folder::open, random));
    }
  }

  private void write(Random random, OfflineDevice device) {
    String document = DOCUMENTS.get(random.nextInt(DOCUMENTS.size()));
    String field = "f" + written.size();
    String value = Long.toHexString(random.nextLong()).repeat(random.nextInt(3) + 1);
    byte[] noise = new byte[random.nextInt(4) * 1_000];
    random.nextBytes(noise);
    String paddedValue = value + HexFormat.of().formatHex(noise);
    device.runSession(replica -> OfflineDevice.set(replica, document, field, paddedValue));
    written.put(document + " " + field, "x");
  }

  /** Delivers all files, and lets every device sync with its folder. */
  private void syncAll(Random random) {
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < devices.size(); i++) {
        folders.get(i).sync(random, 1);
        devices.get(i).runSession(replica -> {});
        folders.get(i).sync(random, 1);
      }
    }
  }

  private static Map<String, String> read(OfflineDevice device) {
    Map<String, String> found = new TreeMap<>();
    device.runSession(
        replica -> {
          for (String document : DOCUMENTS) {
            OfflineDevice.await(replica.read(Histories.name(document).documentId()))
                .ifPresent(
                    state ->
                        ((Value.MapValue) state.toValue())
                            .entries()
                            .keySet()
                            .forEach(field -> found.put(document + " " + field, "x")));
          }
        });
    return found;
  }

  private void assertConverged() {
    for (OfflineDevice device : devices) {
      assertThat(read(device)).isEqualTo(written);
      assertThat(device.roots()).isEqualTo(devices.get(0).roots());
    }
  }

  @Property(tries = 12)
  void sync_filesArriveLateAndOutOfOrder_allDevicesConverge(@ForAll Random random) {
    setUp(random);
    for (int i = 0; i < STEPS; i++) {
      int deviceIndex = random.nextInt(devices.size());
      if (random.nextBoolean()) {
        write(random, devices.get(deviceIndex));
      }
      folders.get(deviceIndex).sync(random, random.nextDouble());
    }
    syncAll(random);
    assertConverged();
  }

  @Property(tries = 8)
  void sync_filesAreCorrupt_newDeviceReceivesEverything(@ForAll Random random) {
    setUp(random);
    writeAndRestoreRandomly(random);
    syncAll(random);
    devices.remove(0); // The device never returns.
    folders.remove(0);
    folders.get(0).corruptFiles(random);
    folders.get(0).sync(random, 1);
    assertNewDeviceConverges(random);
  }

  @Property(tries = 8)
  void sync_folderIsEmptied_newDeviceReceivesEverything(@ForAll Random random) {
    setUp(random);
    writeAndRestoreRandomly(random);
    syncAll(random);
    folders.get(0).deleteAllFiles();
    folders.get(0).sync(random, 1);
    assertNewDeviceConverges(random);
  }

  private void assertNewDeviceConverges(Random random) {
    Folder folder = drive.new Folder();
    folders.add(folder);
    devices.add(new OfflineDevice(folder::open, random));
    syncAll(random);
    assertConverged();
  }

  @Property(tries = 12)
  void sync_devicesAreRestoredFromBackups_allDevicesConverge(@ForAll Random random) {
    setUp(random);
    writeAndRestoreRandomly(random);
    syncAll(random);
    assertConverged();
  }

  /** Lets random devices write, and occasionally restores a device from a backup. */
  private void writeAndRestoreRandomly(Random random) {
    Map<OfflineDevice, Store> backups = new HashMap<>();
    for (int i = 0; i < STEPS; i++) {
      int deviceIndex = random.nextInt(devices.size());
      OfflineDevice device = devices.get(deviceIndex);
      write(random, device);
      folders.get(deviceIndex).sync(random, 1);
      if (random.nextInt(4) == 0) {
        backups.put(device, StoreCopy.of(device.store()));
      } else if (random.nextInt(4) == 0 && backups.containsKey(device)) {
        device.replaceStore(StoreCopy.of(backups.get(device)));
      }
    }
  }
}
