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
  private final Device alice = new Device(storage::open);
  private final Device bob = new Device(storage::open);

  @Test
  void neverOnAtOnce_bothAreEqual() {
    alice.on(replica -> Device.set(replica, "list", "milk", "2"));
    bob.on(replica -> Device.set(replica, "list", "bread", "1"));
    StorageStatus last = alice.on(replica -> {});

    assertThat(last.findings()).isEmpty();
    assertThat(last.blocksIn()).isEqualTo(1);
    assertThat(alice.roots()).isEqualTo(bob.roots());
  }

  @Test
  void chunkThatIsLost_isWrittenAgainByWhoeverHasIt() {
    byte[] photo = new byte[1_000];
    Digest name = Digest.sha256(photo);
    alice.on(replica -> Device.await(replica.chunks().put(List.of(photo))));
    storage.open().contents().drop(name);
    bob.on(
        replica -> {
          replica.chunks().fetch(name);
          replica.chunks().fetch(name);
          Device.set(replica, "list", "milk", "2");
        });
    assertThat(storage.open().contents().get(name)).isEmpty();
    alice.on(replica -> {});
    assertThat(storage.open().contents().get(name)).contains(photo);
  }

  @Test
  void deviceThatWasRestored_fillsAnEmptiedFolderAlone() {
    CloudDrive.Folder folder = new CloudDrive().new Folder();
    Device restored = new Device(folder::open);
    restored.on(replica -> Device.set(replica, "list", "before", "1"));
    Store backup = StoreCopy.of(restored.store());
    restored.on(replica -> Device.set(replica, "list", "between", "1"));
    restored.use(backup);
    restored.on(replica -> Device.set(replica, "list", "after", "1"));
    folder.empty();
    restored.on(replica -> {});
    Device newcomer = new Device(folder::open);
    newcomer.on(replica -> {});
    assertThat(newcomer.fields("list")).isEqualTo(3);
  }

  @Test
  void folderIsEmptied_oneDeviceWritesAgainWhatAnotherWroteThatNeverComesBack() {
    CloudDrive.Folder folder = new CloudDrive().new Folder();
    Device gone = new Device(folder::open);
    gone.on(replica -> Device.set(replica, "list", "milk", "2"));
    Device stays = new Device(folder::open);
    stays.on(replica -> Device.set(replica, "list", "bread", "1"));
    folder.empty();
    stays.on(replica -> {});
    Device newcomer = new Device(folder::open);
    newcomer.on(replica -> {});
    assertThat(newcomer.fields("list")).isEqualTo(2);
  }
}
