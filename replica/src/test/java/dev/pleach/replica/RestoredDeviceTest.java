package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Value;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import dev.pleach.replica.internal.StoreCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that no write of any device is lost when a device continues from an older backup of its
 * data.
 */
class RestoredDeviceTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);

  private static final List<String> DOCUMENTS = List.of("week", "other");

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final Random random = new Random(1);

  private final class Device {
    private final KeyStore keys;
    private final Store store;
    private final Transport transport;
    private final Replica replica;

    Device(KeyStore keys, Store store) {
      this.keys = keys;
      this.store = store;
      transport = network.transport(new PeerId(keys.peerKey().publicKey()));
      replica =
          Replica.open(scheduler.ports(store, keys, random, transport), ReplicaOptions.defaults());
      scheduler.await(replica.join(SCOPE));
    }

    void shutDown() {
      scheduler.await(replica.closeAsync());
      transport.close();
      scheduler.runUntilIdle();
    }

    void set(String day) {
      set("week", day);
    }

    void set(String document, String day) {
      scheduler.await(
          replica.edit(
              Histories.name(document), (editor, now) -> editor.set(Path.of(day), Value.of(true))));
    }

    void addOne() {
      scheduler.await(
          replica.edit(
              Histories.name("week"), (editor, now) -> editor.addToCounter(Path.of("n"), 1)));
    }

    Value week() {
      return scheduler
          .await(replica.read(Histories.name("week").documentId()))
          .orElseThrow()
          .toValue();
    }

    /** Returns the field names of all documents on this device, each prefixed with its document. */
    Set<String> days() {
      Set<String> days = new TreeSet<>();
      for (String document : DOCUMENTS) {
        scheduler
            .await(replica.read(Histories.name(document).documentId()))
            .ifPresent(
                state ->
                    ((Value.MapValue) state.toValue())
                        .entries()
                        .keySet()
                        .forEach(day -> days.add(document + " " + day)));
      }
      return days;
    }
  }

  private static Value days(String... days) {
    Map<String, Value> all = new TreeMap<>();
    List.of(days).forEach(day -> all.put(day, Value.of(true)));
    return Value.of(all);
  }

  private void connectAndSync(Device from, Device to) {
    if (from != to) {
      scheduler.await(from.replica.connect(to.replica.listenAddresses().get(0)));
      scheduler.advance(Duration.ofSeconds(20));
    }
  }

  @Test
  void restoredDevice_writesBeforeSync_losesNothingAndRenewsAuthorKey() {
    KeyStore keys = InMemKeyStore.create(random::nextBytes);
    final AuthorId before = AuthorId.of(keys.authorKey().publicKey());
    Device alice = new Device(keys, InMemStore.create());
    Device bob = new Device(InMemKeyStore.create(random::nextBytes), InMemStore.create());
    alice.set("monday");
    Store backup = StoreCopy.of(alice.store);
    alice.set("tuesday");
    connectAndSync(alice, bob);
    alice.shutDown();

    Device restored = new Device(keys, backup);
    restored.set("wednesday");
    connectAndSync(restored, bob);
    restored.set("thursday");
    scheduler.advance(Duration.ofSeconds(20));
    for (Device device : List.of(restored, bob)) {
      assertThat(device.week()).isEqualTo(days("monday", "tuesday", "wednesday", "thursday"));
      assertThat(StoreCheck.run(device.store, blocks -> {}).findings()).isEmpty();
      assertThat(scheduler.await(device.replica.convictions()))
          .containsExactly(new Conviction(Histories.name("week").documentId(), before));
    }
    ReplicaStatus status = scheduler.await(restored.replica.status());
    assertThat(status.formerAuthors()).containsExactly(before);
    assertThat(status.author()).isNotEqualTo(before);
    assertThat(AuthorId.of(restored.keys.authorKey().publicKey())).isEqualTo(status.author());
    assertThat(scheduler.await(bob.replica.status()).formerAuthors()).isEmpty();
  }

  @Test
  void restoredDevice_receivesOwnBlocksBeforeWriting_doesNotFork() {
    KeyStore keys = InMemKeyStore.create(random::nextBytes);
    Device alice = new Device(keys, InMemStore.create());
    Device bob = new Device(InMemKeyStore.create(random::nextBytes), InMemStore.create());
    alice.set("monday");
    Store backup = StoreCopy.of(alice.store);
    alice.set("tuesday");
    connectAndSync(alice, bob);
    alice.shutDown();
    Device restored = new Device(keys, backup);
    connectAndSync(restored, bob);
    restored.set("wednesday");
    scheduler.advance(Duration.ofSeconds(20));
    assertThat(bob.week()).isEqualTo(days("monday", "tuesday", "wednesday"));
    assertThat(scheduler.await(bob.replica.convictions())).isEmpty();
  }

  /**
   * A restored device never creates the same block twice, even if its key store always returns the
   * same key.
   */
  @Test
  void sameIncrement_beforeAndAfterRestore_isAppliedTwice() {
    KeyStore keys = InMemKeyStore.of(Histories.key(50), Histories.key(51));
    Device alice = new Device(keys, InMemStore.create());
    Device bob = new Device(InMemKeyStore.create(random::nextBytes), InMemStore.create());
    alice.set("monday");
    Store backup = StoreCopy.of(alice.store);
    alice.addOne();
    connectAndSync(alice, bob);
    alice.shutDown();
    Device restored = new Device(keys, backup);
    restored.addOne();
    connectAndSync(restored, bob);
    for (Device device : List.of(restored, bob)) {
      assertThat(device.week())
          .isEqualTo(Value.of(Map.of("monday", Value.of(true), "n", Value.of(2))));
    }
  }

  /** A third-party key store may not support key renewal. */
  @Test
  void restoredDevice_keyStoreCannotRenewKey_losesNothing() {
    KeyStore keys = InMemKeyStore.of(Histories.key(50), Histories.key(51));
    Device alice = new Device(keys, InMemStore.create());
    Device bob = new Device(InMemKeyStore.create(random::nextBytes), InMemStore.create());
    alice.set("monday");
    Store backup = StoreCopy.of(alice.store);
    alice.set("tuesday");
    connectAndSync(alice, bob);
    alice.shutDown();
    Device restored = new Device(keys, backup);
    restored.set("wednesday");
    connectAndSync(restored, bob);
    restored.set("thursday");
    bob.set("friday");
    scheduler.advance(Duration.ofSeconds(20));
    Value all = days("monday", "tuesday", "wednesday", "thursday", "friday");
    assertThat(restored.week()).isEqualTo(all);
    assertThat(bob.week()).isEqualTo(all);
  }

  /** One of three devices, with its backups and its currently running instance. */
  private final class RestorableDevice {
    private final KeyStore keys = InMemKeyStore.create(random::nextBytes);
    private final List<Store> backups = new ArrayList<>(List.of(InMemStore.create()));
    private Device device = new Device(keys, StoreCopy.of(backups.get(0)));

    void restore() {
      device.shutDown();
      device = new Device(keys, StoreCopy.of(backups.get(random.nextInt(backups.size()))));
    }
  }

  /**
   * All devices eventually have every write that any device has, regardless of the number of
   * restores.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  @Tag("long")
  void threeDevices_restoredRepeatedly_convergeOnAllRemainingWrites(long seed) {
    random.setSeed(seed);
    List<RestorableDevice> devices =
        List.of(new RestorableDevice(), new RestorableDevice(), new RestorableDevice());
    for (int day = 0; day < 40; day++) {
      RestorableDevice one = devices.get(random.nextInt(3));
      switch (random.nextInt(6)) {
        case 0 -> one.backups.add(StoreCopy.of(one.device.store));
        case 1 -> one.restore();
        case 2 -> connectAndSync(one.device, devices.get(random.nextInt(3)).device);
        default -> one.device.set(DOCUMENTS.get(random.nextInt(2)), "day" + day);
      }
    }
    Set<String> all = new TreeSet<>();
    devices.forEach(restorable -> all.addAll(restorable.device.days()));
    connectAndSync(devices.get(0).device, devices.get(1).device);
    connectAndSync(devices.get(2).device, devices.get(1).device);
    scheduler.advance(Duration.ofMinutes(2));
    for (RestorableDevice restorable : devices) {
      assertThat(restorable.device.days()).isEqualTo(all);
      assertThat(StoreCheck.run(restorable.device.store, blocks -> {}).findings()).isEmpty();
    }
  }
}
