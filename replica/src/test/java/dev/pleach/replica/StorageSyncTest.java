package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.dag.Digest;
import dev.pleach.port.Store;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests sync through a remote storage between devices that never run at the same time. */
class StorageSyncTest {
  private final InMemStorage storage = new InMemStorage();
  private final OfflineDevice alice = new OfflineDevice(storage::open);
  private final OfflineDevice bob = new OfflineDevice(storage::open);

  @Test
  void sync_devicesNeverRunTogether_converge() {
    alice.runSession(replica -> OfflineDevice.set(replica, "list", "milk", "2"));
    bob.runSession(replica -> OfflineDevice.set(replica, "list", "bread", "1"));
    StorageStatus last = alice.runSession(replica -> {});

    assertThat(last.findings()).isEmpty();
    assertThat(last.blocksIn()).isEqualTo(1);
    assertThat(alice.roots()).isEqualTo(bob.roots());
  }

  @Test
  void sync_chunkIsLost_deviceWithChunkUploadsItAgain() {
    byte[] photo = new byte[1_000];
    Digest name = Digest.sha256(photo);
    alice.runSession(
        replica -> OfflineDevice.await(replica.internal().chunks().put(List.of(photo))));
    storage.open().contents().drop(name);
    bob.runSession(
        replica -> {
          replica.internal().chunks().fetch(name);
          replica.internal().chunks().fetch(name);
          OfflineDevice.set(replica, "list", "milk", "2");
        });
    assertThat(storage.open().contents().get(name)).isEmpty();
    alice.runSession(replica -> {});
    assertThat(storage.open().contents().get(name)).contains(photo);
  }

  @Test
  void sync_folderIsEmptied_restoredDeviceUploadsEverything() {
    CloudDrive.Folder folder = new CloudDrive().new Folder();
    OfflineDevice restored = new OfflineDevice(folder::open);
    restored.runSession(replica -> OfflineDevice.set(replica, "list", "before", "1"));
    Store backup = StoreCopy.of(restored.store());
    restored.runSession(replica -> OfflineDevice.set(replica, "list", "between", "1"));
    restored.replaceStore(backup);
    restored.runSession(replica -> OfflineDevice.set(replica, "list", "after", "1"));
    folder.deleteAllFiles();
    restored.runSession(replica -> {});
    OfflineDevice newDevice = new OfflineDevice(folder::open);
    newDevice.runSession(replica -> {});
    assertThat(newDevice.fieldCount("list")).isEqualTo(3);
  }

  @Test
  void sync_folderIsEmptied_uploadsBlocksOfDepartedDevice() {
    CloudDrive.Folder folder = new CloudDrive().new Folder();
    OfflineDevice departed = new OfflineDevice(folder::open);
    departed.runSession(replica -> OfflineDevice.set(replica, "list", "milk", "2"));
    OfflineDevice remaining = new OfflineDevice(folder::open);
    remaining.runSession(replica -> OfflineDevice.set(replica, "list", "bread", "1"));
    folder.deleteAllFiles();
    remaining.runSession(replica -> {});
    OfflineDevice newDevice = new OfflineDevice(folder::open);
    newDevice.runSession(replica -> {});
    assertThat(newDevice.fieldCount("list")).isEqualTo(2);
  }
}
