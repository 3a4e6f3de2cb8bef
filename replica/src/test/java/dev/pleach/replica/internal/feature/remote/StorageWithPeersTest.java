package dev.pleach.replica.internal.feature.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.replica.Histories;
import dev.pleach.replica.OfflineDevice;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.StorageStatus;
import dev.pleach.replica.StorageSync;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests peers that are connected to each other and also share a remote storage. */
@Tag("long")
class StorageWithPeersTest {
  private final InMemNetwork network = InMemNetwork.create();
  private final InMemStorage storage = new InMemStorage();

  private Replica open() {
    KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
    Transport transport = network.transport(new PeerId(keys.peerKey().publicKey()));
    Replica replica =
        Replica.open(
            ReplicaPorts.of(InMemStore.create(), keys, transport), ReplicaOptions.defaults());
    OfflineDevice.await(replica.join(ScopeMembership.open(Histories.SECRET)));
    return replica;
  }

  @Test
  void sync_blocksReceivedFromPeer_areUploadedOnlyOnce() {
    try (Replica alice = open();
        Replica bob = open()) {
      StorageSync aliceSync = alice.via(storage.open());
      StorageSync bobSync = bob.via(storage.open());
      OfflineDevice.await(aliceSync.sync());
      OfflineDevice.await(bobSync.sync());
      OfflineDevice.await(alice.connect(bob.listenAddresses().get(0)));
      for (int i = 0; i < 10; i++) {
        OfflineDevice.set(alice, "list", "a" + i, "1");
        OfflineDevice.set(bob, "list", "b" + i, "1");
      }
      OfflineDevice.await(alice.awaitInSync());
      OfflineDevice.await(bob.awaitInSync());
      StorageStatus first = OfflineDevice.await(aliceSync.sync());
      StorageStatus second = OfflineDevice.await(bobSync.sync());
      assertThat(first.blocksOut() + second.blocksOut()).isEqualTo(20);
      assertThat(first.blocksIn() + second.blocksIn()).isZero();
    }
  }

  /**
   * A device with access to the storage uploads the blocks that it receives from peers without
   * access.
   */
  @Test
  void sync_peerHasNoStorage_itsBlocksAreUploadedByConnectedPeer() {
    try (Replica phone = open();
        Replica laptop = open();
        Replica desktop = open()) {
      StorageSync laptopSync = laptop.via(storage.open());
      OfflineDevice.await(phone.connect(laptop.listenAddresses().get(0)));
      OfflineDevice.set(phone, "list", "milk", "2");
      OfflineDevice.await(phone.awaitInSync());
      OfflineDevice.await(laptopSync.sync());
      assertThat(OfflineDevice.await(desktop.via(storage.open()).sync()).blocksIn()).isEqualTo(1);
    }
  }
}
