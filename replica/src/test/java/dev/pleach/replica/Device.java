package dev.pleach.replica;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.Store;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A device without network: now and then it is on, and looks into a storage. */
final class Device {
  private final Random chance;
  private final KeyStore keys;
  private final Supplier<RemoteStorage> storage;
  private Store store = InMemStore.create();

  private long millis = 1_700_000_000_000L;

  Device(Supplier<RemoteStorage> storage) {
    this(storage, new Random());
  }

  /** Makes one whose keys, clock and names of files follow from a seed. */
  Device(Supplier<RemoteStorage> storage, Random seeds) {
    this.storage = storage;
    this.chance = new Random(seeds.nextLong());
    this.keys = InMemKeyStore.create(chance::nextBytes);
  }

  /** Turns the device on, and nothing else. */
  Replica open() {
    millis += chance.nextInt(1_000);
    long now = millis;
    ReplicaPorts real = ReplicaPorts.of(store, keys);
    Entropy entropy = new Random(chance.nextLong())::nextBytes;
    return Replica.open(
        new ReplicaPorts(
            store, keys, real.scheduler(), real.ticker(), () -> now, entropy, List.of()),
        ReplicaOptions.defaults());
  }

  KeyStore keys() {
    return keys;
  }

  Store store() {
    return store;
  }

  /** As after a backup was restored, or the disk was copied. */
  void use(Store other) {
    store = other;
  }

  /** Something that a device does while it is on. */
  interface Work {
    void with(Replica replica);
  }

  /**
   * Turns the device on, reads, works, writes, and turns it off.
   *
   * @return how things stood with the storage in the end
   */
  StorageStatus on(Work work) {
    Replica replica = open();
    try (RemoteStorage opened = storage.get()) {
      try {
        await(replica.join(ScopeMembership.open(Histories.SECRET)));
        StorageSync sync = replica.via(opened);
        await(replica.roots()); // the look at the start goes first, and so not beside the work
        await(sync.sync());
        work.with(replica);
        return await(sync.sync());
      } finally {
        replica.close();
      }
    }
  }

  /** As {@link #on}, whatever the storage does. */
  void tryOn(Work work) {
    Replica replica = open();
    try (RemoteStorage opened = storage.get()) {
      await(replica.join(ScopeMembership.open(Histories.SECRET)));
      replica.via(opened);
      work.with(replica);
      replica.close();
    }
  }

  /** Returns how many fields a document has here. */
  int fields(String document) {
    Replica replica = open();
    try {
      return await(replica.read(Histories.name(document).documentId()))
          .map(state -> ((Value.MapValue) state.toValue()).entries().size())
          .orElse(0);
    } finally {
      replica.close();
    }
  }

  ReplicaRoots roots() {
    Replica replica = open();
    try {
      return await(replica.roots());
    } finally {
      replica.close();
    }
  }

  static void set(Replica replica, String document, String field, String value) {
    await(
        replica.edit(
            Histories.name(document),
            (editor, now) -> editor.set(Path.of(field), Value.of(value))));
  }

  static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
