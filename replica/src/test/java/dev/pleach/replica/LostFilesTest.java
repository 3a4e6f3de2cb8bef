package dev.pleach.replica;

import static dev.pleach.replica.Device.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentName;
import dev.pleach.replica.CloudDrive.Folder;
import dev.pleach.replica.internal.remote.StorageFiles;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

/**
 * Tests that the remaining devices repair a remote storage that has lost the files of a writer that
 * never returns.
 */
class LostFilesTest {
  private static final ScopeMembership SCOPE = ScopeMembership.open(Histories.SECRET);

  private final Random random = new Random(1);
  private final CloudDrive drive = new CloudDrive();
  private final Folder folder = drive.new Folder();
  private final SortedMap<String, byte[]> files = folder.byName();
  private final Device gone = new Device(folder::open, random);
  private final Device stays = new Device(folder::open, random);

  /** Writes a value that is too long to be stored inline in a record. */
  private void write(Device device, String document, String field) {
    byte[] noise = new byte[3_000];
    random.nextBytes(noise);
    device.on(replica -> Device.set(replica, document, field, HexFormat.of().formatHex(noise)));
  }

  /** Lets both devices write, and returns the record name of the device that never returns. */
  private String bothHaveWritten() {
    write(gone, "list", "milk");
    String record = files.lastKey();
    write(stays, "list", "bread");
    return record;
  }

  private int fieldsOfANewcomer(String document) {
    Device newcomer = new Device(folder::open, random);
    newcomer.on(replica -> {});
    return newcomer.fields(document);
  }

  private void assertMendedOnce(int fields) {
    assertThat(stays.on(replica -> {}).blocksOut())
        .as("only the lost block is written")
        .isEqualTo(1);
    assertThat(stays.on(replica -> {}).blocksOut()).isZero();
    assertThat(fieldsOfANewcomer("list")).isEqualTo(fields);
  }

  @Test
  void recordIsCutOff_anotherWritesItsBlocksAgain() {
    files.compute(bothHaveWritten(), (name, bytes) -> Arrays.copyOf(bytes, bytes.length / 2));
    assertMendedOnce(2);
  }

  @Test
  void recordIsDeleted_anotherWritesItsBlocksAgain() {
    files.remove(bothHaveWritten());
    assertMendedOnce(2);
  }

  @Test
  void recordIsRolledBack_anotherWritesItsBlocksAgain() {
    String record = bothHaveWritten();
    byte[] older = files.get(record);
    write(gone, "list", "eggs");
    stays.on(replica -> {});
    files.put(record, older);
    assertMendedOnce(3);
  }

  @Test
  void recordIsAwayForOneLook_nothingIsWrittenAgain() {
    String record = bothHaveWritten();
    try (Replica replica = stays.open()) {
      await(replica.join(SCOPE));
      StorageSync sync = replica.via(folder.open());
      await(replica.roots());
      await(sync.sync());
      byte[] bytes = files.remove(record);
      await(sync.sync());
      files.put(record, bytes);
      assertThat(await(sync.sync()).blocksOut()).isZero();
    }
  }

  @Test
  void twoMendTheirLogsApart_neitherLeavesToTheOtherWhatBothHad() {
    Folder other = drive.new Folder();
    Map<Device, Folder> two = new LinkedHashMap<>();
    two.put(stays, folder);
    two.put(new Device(other::open, random), other);
    write(gone, "list", "milk");
    other.byName().putAll(files);
    Map<Device, Set<String>> lost = new HashMap<>();
    two.forEach(
        (device, its) -> {
          write(device, "other", "first");
          its.empty();
          device.on(replica -> {}); // Both logs now contain the field "milk".
          Set<String> before = Set.copyOf(its.byName().keySet());
          write(device, "other", "second");
          lost.put(device, new HashSet<>(its.byName().keySet()));
          lost.get(device).removeAll(before);
        });
    meet(other);
    two.forEach(
        (device, its) -> {
          assertThat(its.byName().keySet().removeAll(lost.get(device))).isTrue();
          device.on(replica -> {});
        });
    meet(other);
    assertThat(fieldsOfANewcomer("list")).isEqualTo(1);
  }

  private void meet(Folder other) {
    List.of(folder, other, folder).forEach(one -> one.sync(random, 1));
  }

  @Test
  void erasedDocumentIsInAReplacedContentAlone_isSwept() {
    write(gone, "x", "secret");
    stays.on(replica -> {});
    files.compute(
        files.lastKey(),
        (name, record) -> StorageFiles.withAllReplaced(SCOPE, record, gone.keys().peerKey()));
    DocumentName name = Histories.name("x");
    assertThat(StorageFiles.documents(SCOPE, folder.files())).contains(name.documentId());

    stays.on(replica -> await(replica.erasures().erase(SCOPE.scopeId(), SCOPE, List.of(name))));

    assertThat(StorageFiles.documents(SCOPE, folder.files())).doesNotContain(name.documentId());
  }
}
