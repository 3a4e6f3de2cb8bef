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

/**
 * Simulates a device without a network, which runs only occasionally and syncs through a remote
 * storage.
 */
public final class OfflineDevice {
  private final Random random;
  private final KeyStore keys;
  private final Supplier<RemoteStorage> storage;
  private Store store = InMemStore.create();

  private long millis = 1_700_000_000_000L;

  public OfflineDevice(Supplier<RemoteStorage> storage) {
    this(storage, new Random());
  }

  /** Creates a device whose keys, clock and file names are derived from a seed. */
  public OfflineDevice(Supplier<RemoteStorage> storage, Random seeds) {
    this.storage = storage;
    this.random = new Random(seeds.nextLong());
    this.keys = InMemKeyStore.create(random::nextBytes);
  }

  /** Opens the device's replica without joining a scope or syncing. */
  public Replica open() {
    millis += random.nextInt(1_000);
    long now = millis;
    ReplicaPorts defaults = ReplicaPorts.of(store, keys);
    Entropy entropy = new Random(random.nextLong())::nextBytes;
    return Replica.open(
        new ReplicaPorts(
            store, keys, defaults.scheduler(), defaults.ticker(), () -> now, entropy, List.of()),
        ReplicaOptions.defaults());
  }

  public KeyStore keys() {
    return keys;
  }

  public Store store() {
    return store;
  }

  /** Replaces the store, as if a backup had been restored or the disk had been copied. */
  public void replaceStore(Store other) {
    store = other;
  }

  /** An action that a device performs while its replica is open. */
  public interface SessionAction {
    void run(Replica replica);
  }

  /**
   * Opens the replica, syncs with the storage, runs an action, syncs again, and closes the replica.
   *
   * @return the status of the storage after the last sync
   */
  public StorageStatus runSession(SessionAction action) {
    Replica replica = open();
    try (RemoteStorage opened = storage.get()) {
      try {
        await(replica.join(ScopeMembership.open(Histories.SECRET)));
        StorageSync sync = replica.via(opened);
        await(replica.roots()); // Lets the initial sync run before the action.
        await(sync.sync());
        action.run(replica);
        return await(sync.sync());
      } finally {
        replica.close();
      }
    }
  }

  /**
   * Runs an action like {@link #runSession}, but does not wait for the syncs and ignores their
   * failures.
   */
  public void runSessionIgnoringSyncFailures(SessionAction action) {
    Replica replica = open();
    try (RemoteStorage opened = storage.get()) {
      await(replica.join(ScopeMembership.open(Histories.SECRET)));
      replica.via(opened);
      action.run(replica);
      replica.close();
    }
  }

  /** Returns the number of fields that a document has on this device. */
  public int fieldCount(String document) {
    Replica replica = open();
    try {
      return await(replica.read(Histories.name(document).documentId()))
          .map(state -> ((Value.MapValue) state.toValue()).entries().size())
          .orElse(0);
    } finally {
      replica.close();
    }
  }

  public ReplicaRoots roots() {
    Replica replica = open();
    try {
      return await(replica.roots());
    } finally {
      replica.close();
    }
  }

  public static void set(Replica replica, String document, String field, String value) {
    await(
        replica.edit(
            Histories.name(document),
            (editor, now) -> editor.set(Path.of(field), Value.of(value))));
  }

  public static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
