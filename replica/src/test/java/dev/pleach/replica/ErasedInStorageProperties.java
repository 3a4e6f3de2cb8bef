package dev.pleach.replica;

import static dev.pleach.replica.Device.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.Store;
import dev.pleach.replica.CloudDrive.Folder;
import dev.pleach.replica.internal.remote.StorageFiles;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Tests that erased documents are removed from a remote storage. The devices never run at the same
 * time, and a file sync service delivers their files late and in any order. The files are encrypted
 * and reveal no plaintext anyway, so the tests check what a new device can read from them.
 */
@Tag("long")
class ErasedInStorageProperties {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);
  private static final List<String> KEPT = List.of("a", "b");
  private static final List<String> ERASED = List.of("x", "y");
  private static final int STEPS = 15;

  private CloudDrive drive = new CloudDrive();
  private final List<Folder> folders = new ArrayList<>();
  private final List<Device> devices = new ArrayList<>();
  private final Map<String, Integer> fields = new TreeMap<>();

  private void begin(Random random) {
    drive = new CloudDrive();
    folders.clear();
    devices.clear();
    fields.clear();
    IntStream.range(0, 3).forEach(i -> add(random));
  }

  private Device add(Random random) {
    Folder folder = drive.new Folder();
    folders.add(folder);
    devices.add(new Device(folder::open, random));
    return devices.get(devices.size() - 1);
  }

  private void write(Random random, int who, String document) {
    byte[] noise = new byte[random.nextInt(4) * 1_000];
    random.nextBytes(noise);
    String field = "f" + fields.merge(document, 1, Integer::sum);
    devices
        .get(who)
        .on(replica -> Device.set(replica, document, field, HexFormat.of().formatHex(noise)));
  }

  private void erase(int who, String document) {
    List<DocumentName> names = List.of(Histories.name(document));
    devices.get(who).on(replica -> await(replica.erasures().erase(SCOPE.scopeId(), SCOPE, names)));
  }

  private void meet(Random random) {
    for (int round = 0; round < 4; round++) {
      for (int i = 0; i < devices.size(); i++) {
        folders.get(i).sync(random, 1);
        devices.get(i).on(replica -> {});
        folders.get(i).sync(random, 1);
      }
    }
  }

  /** Returns the documents that have blocks in any file, including files that no log refers to. */
  private Set<DocumentId> inFiles(Random random) {
    folders.get(0).sync(random, 1);
    return StorageFiles.documents(SCOPE, folders.get(0).files());
  }

  private void assertErasedAndWhole(Random random) {
    List<DocumentId> erased = ERASED.stream().map(key -> Histories.name(key).documentId()).toList();
    assertThat(inFiles(random)).isNotEmpty().doesNotContainAnyElementsOf(erased);
    ReplicaRoots roots = devices.get(0).roots();
    devices.forEach(device -> assertThat(device.roots()).isEqualTo(roots));

    Device newcomer = add(random);
    folders.get(folders.size() - 1).sync(random, 1);
    assertThat(newcomer.on(replica -> {}).findings()).isEmpty();
    assertThat(newcomer.roots()).isEqualTo(roots);
    KEPT.forEach(key -> assertThat(newcomer.fields(key)).isEqualTo(fields.getOrDefault(key, 0)));
  }

  private void live(Random random, double delivered) {
    for (int i = 0; i < STEPS; i++) {
      int who = random.nextInt(devices.size());
      write(random, who, (random.nextBoolean() ? KEPT : ERASED).get(random.nextInt(2)));
      folders.get(who).sync(random, delivered);
    }
  }

  @Property(tries = 5)
  void twoEraseApart_noFileKeepsIt_andNothingElseIsLost(@ForAll Random random) {
    begin(random);
    live(random, random.nextDouble());
    erase(0, "x");
    erase(1, "y");
    for (int i = 0; i < STEPS; i++) {
      int who = random.nextInt(devices.size());
      write(random, who, KEPT.get(random.nextInt(2)));
      folders.get(who).sync(random, random.nextDouble());
    }
    meet(random);
    assertErasedAndWhole(random);
  }

  @Property(tries = 2)
  void logOfADeviceThatIsGoneForEver_isSweptByAnother(@ForAll Random random) {
    begin(random);
    live(random, 1);
    // These writes make the device merge the entries of its log.
    IntStream.range(0, 40).forEach(i -> write(random, 2, i % 2 == 0 ? "x" : "a"));
    folders.remove(2).sync(random, 1);
    devices.remove(2);
    folders.get(0).sync(random, 1);
    ERASED.forEach(key -> erase(0, key));
    meet(random);
    assertErasedAndWhole(random);
  }

  @Property(tries = 2)
  void deviceRestoredFromBeforeTheErasure_bringsNothingBack(@ForAll Random random) {
    begin(random);
    live(random, 1);
    meet(random);
    Store backup = StoreCopy.of(devices.get(1).store());
    ERASED.forEach(key -> erase(0, key));
    meet(random);
    devices.get(1).use(backup);
    meet(random);
    assertErasedAndWhole(random);
  }

  @Property(tries = 2)
  void scopeThatWasDiscarded_comesBackFromTheStorage(@ForAll Random random) {
    begin(random);
    write(random, 0, "a");
    write(random, 1, "b");
    meet(random);
    devices.get(0).on(replica -> await(replica.discard(SCOPE.scopeId())));
    assertThat(devices.get(0).fields("a")).isZero();

    devices.get(0).on(replica -> {});

    KEPT.forEach(key -> assertThat(devices.get(0).fields(key)).isEqualTo(1));
  }
}
