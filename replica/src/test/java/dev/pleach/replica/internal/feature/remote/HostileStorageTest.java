package dev.pleach.replica.internal.feature.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.NameSystem.Named;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.Store;
import dev.pleach.replica.Histories;
import dev.pleach.replica.OfflineDevice;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaRoots;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.StorageFinding;
import dev.pleach.replica.StorageFinding.Forked;
import dev.pleach.replica.StorageFinding.Incomplete;
import dev.pleach.replica.StorageFinding.RolledBack;
import dev.pleach.replica.StorageFinding.Stale;
import dev.pleach.replica.StorageSync;
import dev.pleach.replica.StoreCopy;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a replica detects and reports each kind of misbehaviour of a remote storage, and loses
 * no local data.
 */
@Tag("long")
class HostileStorageTest {
  /** A value that is too long to be stored inline in a record. */
  private static final String LONG_VALUE =
      new Random(1)
          .ints(12_000, 'a', 'z')
          .mapToObj(Character::toString)
          .collect(Collectors.joining());

  private final InMemStorage memory = new InMemStorage();

  /** Transforms each content that is read. */
  private UnaryOperator<Optional<byte[]>> contentTransform = UnaryOperator.identity();

  /** Transforms each record that is read. */
  private UnaryOperator<Optional<byte[]>> recordTransform = UnaryOperator.identity();

  /** True if the storage hides all records. */
  private boolean isHidden;

  private int contentsPut;

  private final OfflineDevice alice = new OfflineDevice(memory::open);
  private final OfflineDevice bob = new OfflineDevice(this::open);
  private final OfflineDevice carol = new OfflineDevice(memory::open);

  private RemoteStorage open() {
    RemoteStorage delegate = memory.open();
    return new RemoteStorage(
        delegate.address(),
        new FaultyContentStore(delegate.contents()),
        new FaultyNameSystem(delegate.names()));
  }

  private final class FaultyContentStore implements ContentStore {
    private final ContentStore delegate;

    FaultyContentStore(ContentStore delegate) {
      this.delegate = delegate;
    }

    @Override
    public Digest put(byte[] content) {
      contentsPut++;
      return delegate.put(content);
    }

    @Override
    public Optional<byte[]> get(Digest name) {
      return contentTransform.apply(delegate.get(name));
    }

    @Override
    public boolean isOnThisDevice() {
      return delegate.isOnThisDevice();
    }

    @Override
    public boolean has(Digest name, int length) {
      return delegate.has(name, length);
    }

    @Override
    public void drop(Digest name) {
      delegate.drop(name);
    }

    @Override
    public void close() {
      delegate.close();
    }
  }

  private final class FaultyNameSystem implements NameSystem {
    private final NameSystem delegate;

    FaultyNameSystem(NameSystem delegate) {
      this.delegate = delegate;
    }

    @Override
    public SortedMap<String, String> list(String folder) {
      if (isHidden) {
        return new TreeMap<>();
      }
      SortedMap<String, String> names = delegate.list(folder);
      names.replaceAll((name, version) -> read(name).map(Named::version).orElse(version));
      return names;
    }

    @Override
    public Optional<Named> read(String name) {
      return isHidden
          ? Optional.empty()
          : recordTransform
              .apply(delegate.read(name).map(Named::bytes))
              .map(bytes -> new Named(bytes, Digest.sha256(bytes).toString()));
    }

    @Override
    public Optional<String> write(String name, byte[] bytes, Optional<String> last) {
      return delegate.write(name, bytes, last);
    }

    @Override
    public void delete(String name) {
      delegate.delete(name);
    }

    @Override
    public void close() {
      delegate.close();
    }
  }

  private static void write(OfflineDevice device, String field, String value) {
    device.runSession(replica -> OfflineDevice.set(replica, "list", field, value));
  }

  private List<StorageFinding> findings() {
    return bob.runSession(replica -> {}).findings();
  }

  /** Ends the faults, and asserts that Bob then receives everything. */
  private void assertRecovers() {
    contentTransform = UnaryOperator.identity();
    recordTransform = UnaryOperator.identity();
    assertThat(findings()).isEmpty();
    carol.runSession(replica -> {});
    assertThat(bob.roots()).isEqualTo(carol.roots());
  }

  @Test
  void sync_contentIsWithheld_reportsIncomplete() {
    write(alice, "a", LONG_VALUE);
    contentTransform = content -> Optional.empty();
    assertThat(findings()).singleElement().isInstanceOf(Incomplete.class);
    assertRecovers();
  }

  @Test
  void sync_contentsAreSwapped_reportsIncomplete() {
    write(alice, "a", LONG_VALUE);
    write(alice, "b", LONG_VALUE + LONG_VALUE);
    Map<Integer, byte[]> first = new ConcurrentHashMap<>(); // Fetches run concurrently.
    contentTransform = content -> content.map(bytes -> first.computeIfAbsent(0, any -> bytes));
    assertThat(findings()).singleElement().isInstanceOf(Incomplete.class);
    assertRecovers();
  }

  @Test
  void sync_contentIsTruncated_reportsIncomplete() {
    write(alice, "a", LONG_VALUE);
    contentTransform = content -> content.map(bytes -> Arrays.copyOf(bytes, 100));
    assertThat(findings()).singleElement().isInstanceOf(Incomplete.class);
    assertRecovers();
  }

  @Test
  void sync_recordIsTruncated_reportsIncomplete() {
    write(alice, "a", "1");
    recordTransform = record -> record.map(bytes -> Arrays.copyOf(bytes, bytes.length - 1));
    assertThat(findings()).singleElement().isInstanceOf(Incomplete.class);
    assertRecovers();
  }

  @Test
  void sync_olderRecordIsReturned_reportsRolledBack() {
    write(alice, "a", "1");
    Map<Integer, byte[]> older = new HashMap<>();
    recordTransform = record -> record.map(bytes -> older.computeIfAbsent(0, any -> bytes));
    assertThat(findings()).isEmpty();
    recordTransform = UnaryOperator.identity();
    write(alice, "b", "1");
    assertThat(findings()).isEmpty();
    ReplicaRoots before = bob.roots();

    recordTransform = record -> Optional.of(older.get(0));
    assertThat(findings()).hasAtLeastOneElementOfType(RolledBack.class);
    assertThat(bob.roots()).isEqualTo(before);
    assertRecovers();
  }

  @Test
  void sync_ownRecordIsHidden_failsWithoutRepeatingUploads() {
    isHidden = true;
    try (Replica offline = bob.open()) {
      offline.join(ScopeMembership.open(Histories.SECRET)).toCompletableFuture().join();
      OfflineDevice.set(offline, "list", "a", LONG_VALUE);
    }
    assertThatThrownBy(this::findings).hasMessageContaining("cannot be found");
    int before = contentsPut;
    assertThat(before).isPositive();
    assertThatThrownBy(this::findings).hasMessageContaining("cannot be found");
    assertThat(contentsPut).isEqualTo(before);
    isHidden = false;
    assertRecovers();
  }

  @Test
  void sync_recordSeenByAnotherDeviceIsWithheld_reportsStale() {
    write(alice, "a", "1");
    Map<Digest, byte[]> seen = new HashMap<>();
    memory
        .open()
        .names()
        .list(Histories.SECRET.storageFolder())
        .forEach(
            (name, version) -> {
              byte[] bytes = memory.open().names().read(name).orElseThrow().bytes();
              seen.put(Digest.sha256(bytes), bytes);
            });
    byte[] old = seen.values().iterator().next();
    write(alice, "b", "1");
    byte[] withheld =
        memory.open().names().list(Histories.SECRET.storageFolder()).keySet().stream()
            .map(name -> memory.open().names().read(name).orElseThrow().bytes())
            .findFirst()
            .orElseThrow();
    write(carol, "c", "1");

    recordTransform = record -> record.map(bytes -> Arrays.equals(bytes, withheld) ? old : bytes);
    assertThat(findings()).hasAtLeastOneElementOfType(Stale.class);
    assertRecovers();
  }

  @Test
  void sync_twoDevicesUseCopiesOfOneStore_reportsForkedAndReadsBoth() {
    write(alice, "a", "1");
    write(alice, "b", "1");
    String folder = Histories.SECRET.storageFolder();
    NameSystem names = memory.open().names();
    String name = names.list(folder).firstKey();
    NameSystem.Named before = names.read(name).orElseThrow();
    Store copy = StoreCopy.of(alice.store());
    write(alice, "c", "1");
    byte[] first = names.read(name).orElseThrow().bytes();

    // The copy has not seen that write. Its record replaces the other record, as when a file sync
    // service picks one of two conflicting versions.
    names.write(name, before.bytes(), Optional.of(names.read(name).orElseThrow().version()));
    alice.replaceStore(copy);
    write(alice, "d", "1");
    names.write(folder + "/conflict", first, Optional.empty());
    assertThat(findings()).hasAtLeastOneElementOfType(Forked.class);
    alice.runSession(replica -> {});
    findings();
    assertThat(bob.roots()).isEqualTo(alice.roots());
  }

  @Test
  void sync_contentIsLost_writerUploadsContentAgain() {
    write(alice, "a", LONG_VALUE);
    Digest lost = findOnlyContent();
    memory.open().contents().drop(lost);
    assertThat(findings()).singleElement().isInstanceOf(Incomplete.class);
    alice.runSession(replica -> {});
    assertThat(findings()).isEmpty();
    assertThat(bob.roots()).isEqualTo(alice.roots());
  }

  /** Loses a content that the writer would later merge with adjacent contents. */
  @Test
  void sync_contentIsLostWhileWriterIsRunning_continues() {
    write(alice, "a", LONG_VALUE);
    Digest lost = findOnlyContent();
    alice.runSession(
        replica -> {
          memory.open().contents().drop(lost);
          StorageSync sync = replica.via(memory.open());
          for (int i = 0; i < 20; i++) {
            OfflineDevice.set(replica, "list", "b" + i, LONG_VALUE.substring(i) + i);
            OfflineDevice.await(sync.sync());
          }
        });
    alice.runSession(replica -> {});
    assertThat(findings()).isEmpty();
    assertThat(bob.roots()).isEqualTo(alice.roots());
  }

  private Digest findOnlyContent() {
    Map<Integer, Digest> found = new HashMap<>();
    contentTransform =
        content -> {
          content.ifPresent(bytes -> found.put(0, Digest.sha256(bytes)));
          return Optional.empty();
        };
    assertThat(findings()).isNotEmpty();
    contentTransform = UnaryOperator.identity();
    return found.get(0);
  }
}
