package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.Store;
import dev.pleach.replica.StorageFinding.Forked;
import dev.pleach.replica.StorageFinding.Incomplete;
import dev.pleach.replica.StorageFinding.RolledBack;
import dev.pleach.replica.StorageFinding.Stale;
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
import org.junit.jupiter.api.Test;

/**
 * Tests that a replica detects and reports each kind of misbehaviour of a remote storage, and loses
 * no local data.
 */
class HostileStorageTest {
  /** A value that is too long to be stored inline in a record. */
  private static final String LONG =
      new Random(1)
          .ints(12_000, 'a', 'z')
          .mapToObj(Character::toString)
          .collect(Collectors.joining());

  private final InMemStorage memory = new InMemStorage();

  /** Transforms each content that is read. */
  private UnaryOperator<Optional<byte[]>> contents = UnaryOperator.identity();

  /** Transforms each record that is read. */
  private UnaryOperator<Optional<byte[]>> records = UnaryOperator.identity();

  /** True if the storage hides all records. */
  private boolean isHidden;

  private int contentsPut;

  private final Device alice = new Device(memory::open);
  private final Device bob = new Device(this::open);
  private final Device carol = new Device(memory::open);

  private RemoteStorage open() {
    RemoteStorage sound = memory.open();
    return new RemoteStorage(
        sound.address(), new Contents(sound.contents()), new Names(sound.names()));
  }

  private final class Contents implements ContentStore {
    private final ContentStore sound;

    Contents(ContentStore sound) {
      this.sound = sound;
    }

    @Override
    public Digest put(byte[] content) {
      contentsPut++;
      return sound.put(content);
    }

    @Override
    public Optional<byte[]> get(Digest name) {
      return contents.apply(sound.get(name));
    }

    @Override
    public boolean has(Digest name, int length) {
      return sound.has(name, length);
    }

    @Override
    public void drop(Digest name) {
      sound.drop(name);
    }

    @Override
    public void close() {
      sound.close();
    }
  }

  private final class Names implements NameSystem {
    private final NameSystem sound;

    Names(NameSystem sound) {
      this.sound = sound;
    }

    @Override
    public SortedMap<String, String> list(String folder) {
      if (isHidden) {
        return new TreeMap<>();
      }
      SortedMap<String, String> names = sound.list(folder);
      names.replaceAll((name, version) -> read(name).map(Named::version).orElse(version));
      return names;
    }

    @Override
    public Optional<Named> read(String name) {
      return isHidden
          ? Optional.empty()
          : records
              .apply(sound.read(name).map(Named::bytes))
              .map(bytes -> new Named(bytes, Digest.sha256(bytes).toString()));
    }

    @Override
    public Optional<String> write(String name, byte[] bytes, Optional<String> last) {
      return sound.write(name, bytes, last);
    }

    @Override
    public void delete(String name) {
      sound.delete(name);
    }

    @Override
    public void close() {
      sound.close();
    }
  }

  private static void write(Device device, String field, String value) {
    device.on(replica -> Device.set(replica, "list", field, value));
  }

  private List<StorageFinding> findings() {
    return bob.on(replica -> {}).findings();
  }

  /** Ends the faults, and asserts that Bob then receives everything. */
  private void assertHeals() {
    contents = UnaryOperator.identity();
    records = UnaryOperator.identity();
    assertThat(findings()).isEmpty();
    carol.on(replica -> {});
    assertThat(bob.roots()).isEqualTo(carol.roots());
  }

  @Test
  void contentIsWithheld_isIncomplete() {
    write(alice, "a", LONG);
    contents = content -> Optional.empty();
    assertThat(findings()).singleElement().isInstanceOf(Incomplete.class);
    assertHeals();
  }

  @Test
  void contentsAreSwapped_areIncomplete() {
    write(alice, "a", LONG);
    write(alice, "b", LONG + LONG);
    Map<Integer, byte[]> first = new ConcurrentHashMap<>(); // Fetches run concurrently.
    contents = content -> content.map(bytes -> first.computeIfAbsent(0, any -> bytes));
    assertThat(findings()).singleElement().isInstanceOf(Incomplete.class);
    assertHeals();
  }

  @Test
  void contentIsCutOff_isIncomplete() {
    write(alice, "a", LONG);
    contents = content -> content.map(bytes -> Arrays.copyOf(bytes, 100));
    assertThat(findings()).singleElement().isInstanceOf(Incomplete.class);
    assertHeals();
  }

  @Test
  void recordIsCutOffOrChanged_isIncomplete() {
    write(alice, "a", "1");
    records = record -> record.map(bytes -> Arrays.copyOf(bytes, bytes.length - 1));
    assertThat(findings()).singleElement().isInstanceOf(Incomplete.class);
    assertHeals();
  }

  @Test
  void olderRecordComesBack_isRolledBack() {
    write(alice, "a", "1");
    Map<Integer, byte[]> older = new HashMap<>();
    records = record -> record.map(bytes -> older.computeIfAbsent(0, any -> bytes));
    assertThat(findings()).isEmpty();
    records = UnaryOperator.identity();
    write(alice, "b", "1");
    assertThat(findings()).isEmpty();
    ReplicaRoots before = bob.roots();

    records = record -> Optional.of(older.get(0));
    assertThat(findings()).hasAtLeastOneElementOfType(RolledBack.class);
    assertThat(bob.roots()).isEqualTo(before);
    assertHeals();
  }

  @Test
  void whatADeviceWritesIsHidden_isTold_andNotWrittenAgainAndAgain() {
    isHidden = true;
    assertThatThrownBy(() -> write(bob, "a", LONG)).hasMessageContaining("cannot be found");
    int before = contentsPut;
    assertThat(before).isPositive();
    assertThatThrownBy(this::findings).hasMessageContaining("cannot be found");
    assertThat(contentsPut).isEqualTo(before);
    isHidden = false;
    assertHeals();
  }

  @Test
  void newerRecordIsHeldBack_isStaleOnceSomebodyElseHasSeenIt() {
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
    byte[] held =
        memory.open().names().list(Histories.SECRET.storageFolder()).keySet().stream()
            .map(name -> memory.open().names().read(name).orElseThrow().bytes())
            .findFirst()
            .orElseThrow();
    write(carol, "c", "1");

    records = record -> record.map(bytes -> Arrays.equals(bytes, held) ? old : bytes);
    assertThat(findings()).hasAtLeastOneElementOfType(Stale.class);
    assertHeals();
  }

  @Test
  void twoDevicesUseOneCopyOfData_isForkedAndBothAreRead() {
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
    alice.use(copy);
    write(alice, "d", "1");
    names.write(folder + "/conflict", first, Optional.empty());
    assertThat(findings()).hasAtLeastOneElementOfType(Forked.class);
    alice.on(replica -> {});
    findings();
    assertThat(bob.roots()).isEqualTo(alice.roots());
  }

  @Test
  void contentIsLostForEver_itsWriterWritesItAgain() {
    write(alice, "a", LONG);
    Digest lost = theOnlyContent();
    memory.open().contents().drop(lost);
    assertThat(findings()).singleElement().isInstanceOf(Incomplete.class);
    alice.on(replica -> {});
    assertThat(findings()).isEmpty();
    assertThat(bob.roots()).isEqualTo(alice.roots());
  }

  /** Loses a content that the writer would later merge with adjacent contents. */
  @Test
  void contentIsLostWhileItsWriterGoesOn_nothingStops() {
    write(alice, "a", LONG);
    Digest lost = theOnlyContent();
    alice.on(
        replica -> {
          memory.open().contents().drop(lost);
          StorageSync sync = replica.via(memory.open());
          for (int i = 0; i < 20; i++) {
            Device.set(replica, "list", "b" + i, LONG.substring(i) + i);
            Device.await(sync.sync());
          }
        });
    alice.on(replica -> {});
    assertThat(findings()).isEmpty();
    assertThat(bob.roots()).isEqualTo(alice.roots());
  }

  private Digest theOnlyContent() {
    Map<Integer, Digest> found = new HashMap<>();
    contents =
        content -> {
          content.ifPresent(bytes -> found.put(0, Digest.sha256(bytes)));
          return Optional.empty();
        };
    assertThat(findings()).isNotEmpty();
    contents = UnaryOperator.identity();
    return found.get(0);
  }
}
