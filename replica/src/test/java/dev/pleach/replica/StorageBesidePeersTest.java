package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import org.junit.jupiter.api.Test;

/** Tests peers that are connected to each other and also share a remote storage. */
class StorageBesidePeersTest {
  private final InMemNetwork network = InMemNetwork.create();
  private final InMemStorage storage = new InMemStorage();

  private Replica open() {
    KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
    Transport transport = network.transport(new PeerId(keys.peerKey().publicKey()));
    Replica replica =
        Replica.open(
            ReplicaPorts.of(InMemStore.create(), keys, transport), ReplicaOptions.defaults());
    Device.await(replica.join(ScopeMembership.open(Histories.SECRET)));
    return replica;
  }

  @Test
  void whatAPeerBrought_isInTheStorageOnce() {
    try (Replica alice = open();
        Replica bob = open()) {
      StorageSync hers = alice.via(storage.open());
      StorageSync his = bob.via(storage.open());
      Device.await(hers.sync());
      Device.await(his.sync());
      Device.await(alice.connect(bob.listenAddresses().get(0)));
      for (int i = 0; i < 10; i++) {
        Device.set(alice, "list", "a" + i, "1");
        Device.set(bob, "list", "b" + i, "1");
      }
      Device.await(alice.awaitInSync());
      Device.await(bob.awaitInSync());
      StorageStatus first = Device.await(hers.sync());
      StorageStatus second = Device.await(his.sync());
      assertThat(first.blocksOut() + second.blocksOut()).isEqualTo(20);
      assertThat(first.blocksIn() + second.blocksIn()).isZero();
    }
  }

  /**
   * A device with access to the storage uploads the blocks that it receives from peers without
   * access.
   */
  @Test
  void peerWithoutTheStorage_isHeardThroughOneThatHasIt() {
    try (Replica phone = open();
        Replica laptop = open();
        Replica desktop = open()) {
      StorageSync written = laptop.via(storage.open());
      Device.await(phone.connect(laptop.listenAddresses().get(0)));
      Device.set(phone, "list", "milk", "2");
      Device.await(phone.awaitInSync());
      Device.await(written.sync());
      assertThat(Device.await(desktop.via(storage.open()).sync()).blocksIn()).isEqualTo(1);
    }
  }
}
