package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.dag.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Upgrades devices that sync through a folder with the earlier build. With {@code saved=written},
 * the folder works like a bucket, and with {@code saved=read} like the folder of a cloud drive.
 */
@Tag("integration")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EarlierBuildLogsTest {
  private static final String SUFFIX = "-needs-a-newer-pleach";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final OfflineProgram current = new OfflineProgram();
  private final List<Device> running = new ArrayList<>();
  private Optional<PeerProcess> earlier = Optional.empty();
  @TempDir private Path folder;

  @BeforeAll
  void startEarlierBuild() throws IOException {
    earlier = Optional.of(new PeerProcess(Build.EARLIER, OfflineProgram.class));
  }

  @AfterEach
  void stopDevices() throws IOException {
    for (Device device : List.copyOf(running)) {
      device.stop();
    }
  }

  @AfterAll
  void stopEarlierBuild() {
    earlier.ifPresent(PeerProcess::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"written", "read"})
  void sync_oneOfTwoDevicesIsUpgraded_neverCompletesOnTheOtherAndLosesNothing(String saved)
      throws IOException {
    Device ann = new Device("ann", "shared", saved).start(Build.EARLIER);
    String paper = ann.run("create");
    ann.write("a1", "erased by ann", "erased by bob");
    Device bob = new Device("bob", "shared", saved).start(Build.EARLIER);
    bob.run("join", ann.run("invite"));
    awaitIds("[a1, erased by ann, erased by bob]", ann, bob);
    awaitComplete(ann, bob);

    ann.stop().start(Build.CURRENT).write("a2");
    bob.write("b1");
    assertThat(bob.run("sync")).startsWith("PARTIAL").contains(SUFFIX);
    assertThat(bob.run("isCurrent")).isEqualTo("false");
    awaitIds("[a1, a2, b1, erased by ann, erased by bob]", ann);
    Device fresh = new Device("fresh", "shared", saved).start(Build.EARLIER);
    fresh.run("join", paper);
    for (int i = 0; i < 3; i++) {
      assertThat(fresh.run("sync")).doesNotStartWith("COMPLETE");
    }
    assertThat(fresh.run("isComplete")).isEqualTo("false");
    fresh.stop();

    ann.stop();
    Map<Path, Digest> newRecords = files("shared", EarlierBuildLogsTest::isNewRecord);
    bob.run("erase", "erased by bob");
    for (int i = 0; i < 3; i++) {
      assertThat(bob.run("sync")).startsWith("PARTIAL");
    }
    assertThat(files("shared", EarlierBuildLogsTest::isNewRecord)).isEqualTo(newRecords);
    ann.start(Build.CURRENT).run("erase", "erased by ann");
    awaitIds("[a1, a2, b1]", ann);

    bob.run("sync");
    bob.stop().startWithoutFolder(Build.EARLIER).run("insert", "b2, unsent");
    bob.stop().start(Build.CURRENT);
    awaitIds("[a1, a2, b1, b2, unsent]", bob, ann);
    awaitComplete(ann, bob);
    ann.stop();
    bob.stop();
    assertNewDeviceHas("[a1, a2, b1, b2, unsent]", paper);
  }

  @ParameterizedTest
  @ValueSource(strings = {"written", "read"})
  void sync_upgradeAfterAnErasure_keepsTheEarlierFiles(String saved) throws IOException {
    Device ann = new Device("ann", "shared", saved).start(Build.EARLIER);
    String paper = ann.run("create");
    ann.write("a1", "a2", "erased").run("erase", "erased");
    ann.write().stop();
    Map<Path, Digest> before = files("shared", _ -> true);

    ann.start(Build.CURRENT).write().stop().start(Build.CURRENT).write();
    assertThat(ann.run("isSaved")).isEqualTo(String.valueOf(saved.equals("written")));

    ann.write("a3").stop();
    assertThat(files("shared", _ -> true)).containsAllEntriesOf(before);
    assertNewDeviceHas("[a1, a2, a3]", paper);
  }

  @Test
  void sync_recordsOfTheEarlierLogAreLate_isCompleteWithAllDocuments() throws IOException {
    Device ann = new Device("ann", "ann-drive", "read").start(Build.EARLIER);
    String paper = ann.run("create");
    ann.write("a1").stop().start(Build.CURRENT).write("a2").stop();
    copy("ann-drive", "shared", path -> isNewRecord(path) || !path.startsWith("records"));

    assertNewDeviceHas("[a1, a2]", paper);
  }

  @Test
  void isSaved_earlierLogWasNotRead_becomesTrueAfterARead() throws IOException {
    Device ann = new Device("ann", "ann-drive", "read").start(Build.EARLIER);
    String paper = ann.run("create");
    ann.write("a1");
    copy("ann-drive", "bob-drive", _ -> true);
    Device bob = new Device("bob", "bob-drive", "read").start(Build.CURRENT);
    bob.run("join", paper);
    awaitIds("[a1]", bob);
    ann.write("a2").stop().start(Build.CURRENT).write();

    for (int i = 0; i < 3; i++) {
      exchange(ann, bob, path -> !isNewRecord(path) && !path.startsWith("contents"));
    }
    assertThat(bob.run("ids")).isEqualTo("[a1]");
    assertThat(ann.run("isSaved")).isEqualTo("false");

    awaitSaved(ann, bob);
    assertThat(bob.run("ids")).isEqualTo("[a1, a2]");
  }

  @Test
  void isSaved_attachmentWasUnconfirmedAtTheUpgrade_becomesTrueAfterARead() throws IOException {
    Device ann = new Device("ann", "ann-drive", "read").start(Build.EARLIER);
    String paper = ann.run("create");
    ann.write("a1").run("attach", "a1");
    ann.write().stop().start(Build.CURRENT).write();
    assertThat(ann.run("isSaved")).isEqualTo("false");

    copy("ann-drive", "bob-drive", _ -> true);
    Device bob = new Device("bob", "bob-drive", "read").start(Build.CURRENT);
    bob.run("join", paper);

    awaitSaved(ann, bob);
  }

  @ParameterizedTest
  @EnumSource(Build.class)
  void isSaved_storageNeedsAReaderAfterARestart_isFalseUntilARead(Build first) throws IOException {
    Device ann = new Device("ann", "ann-drive", "written").start(first);
    String paper = ann.run("create");
    ann.write("a1").run("attach", "a1");
    assertThat(ann.write().run("isSaved")).isEqualTo("true");

    for (int i = 0; i < 2; i++) {
      assertThat(ann.restart("read").write().run("countUnsent")).isEqualTo("1, 1");
      assertThat(ann.run("isSaved")).isEqualTo("false");
      assertThat(ann.restart("written").write().run("isSaved")).isEqualTo("true");
    }

    ann.restart("read").write();
    copy("ann-drive", "bob-drive", _ -> true);
    Device bob = new Device("bob", "bob-drive", "read").start(Build.CURRENT);
    bob.run("join", paper);
    awaitSaved(ann, bob);
    assertThat(ann.restart("read").write().run("isSaved")).isEqualTo("true");
  }

  @ParameterizedTest
  @ValueSource(strings = {"older records", "lost records", "lost objects"})
  void sync_earlierLogIsDamaged_writesItsDataAgain(String damage) throws IOException {
    Device ann = new Device("ann", "shared", "read").start(Build.EARLIER);
    String paper = ann.run("create");
    ann.write("a1");
    copy("shared", "older", _ -> true);
    ann.write("a2").stop();
    if (damage.equals("older records")) {
      copy("older", "shared", _ -> true);
    } else {
      String part = damage.equals("lost records") ? "records" : "contents";
      for (Path path : files("shared", one -> one.startsWith(part) && !isNewRecord(one)).keySet()) {
        Files.delete(folder.resolve("shared").resolve(path));
      }
    }

    ann.start(Build.CURRENT).write();

    Device next = new Device("next", "shared", "read").start(Build.CURRENT);
    next.run("join", paper);
    awaitIds("[a1, a2]", next, ann);
    awaitComplete(next, ann);
  }

  @ParameterizedTest
  @ValueSource(strings = {"erase", "purge"})
  void removal_afterTheUpgrade_deletesTheObjectOfTheEarlierLog(String removal) throws IOException {
    Device ann = new Device("ann", "shared", "read").start(Build.EARLIER);
    String paper = ann.run("create");
    ann.write("kept");
    Map<Path, Digest> before = files("shared", _ -> true);
    ann.write("secret").stop();
    Map<Path, Digest> secret = files("shared", one -> one.startsWith("contents"));
    secret.keySet().removeAll(before.keySet());
    assertThat(secret).isNotEmpty();

    ann.start(Build.CURRENT).write().run(removal, "secret");
    ann.write().stop();

    // The new device confirms the new log, which permits the deletion.
    assertNewDeviceHas(removal.equals("erase") ? "[kept]" : "[kept, secret]", paper);
    ann.start(Build.CURRENT).write().stop();
    assertThat(files("shared", secret::containsKey)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void createCollection_beforeTheFirstSync_keepsTheResultOfAnEarlierDrop(boolean isCreatedAgain)
      throws IOException {
    Device ann = new Device("ann", "shared", "written").start(Build.EARLIER);
    String link = ann.run("createPublic");
    ann.run("createNotes");
    ann.write("a1").run("drop");
    if (isCreatedAgain) {
      ann.run("createNotes");
    }
    ann.write().stop().start(Build.CURRENT);
    Device bob = new Device("bob", "shared", "written").startWithoutFolder(Build.CURRENT);
    bob.run("join", link);
    bob.run("createNotes");

    bob.stop().start(Build.CURRENT).write();

    awaitComplete(ann, bob);
    awaitAll("collections", isCreatedAgain ? "[notes]" : "[]", ann, bob);
  }

  private void assertNewDeviceHas(String ids, String recoveryLink) throws IOException {
    Device next = new Device("next", "shared", "written").start(Build.CURRENT);
    next.run("join", recoveryLink);
    awaitIds(ids, next);
    awaitComplete(next);
  }

  private static void awaitIds(String ids, Device... devices) {
    awaitAll("ids", ids, devices);
  }

  private static void awaitComplete(Device... devices) {
    awaitAll("sync", "COMPLETE []", devices);
  }

  /** Syncs the devices until each of them gives a response to a command. */
  private static void awaitAll(String command, String response, Device... devices) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              for (Device device : devices) {
                device.run("sync");
              }
              for (Device device : devices) {
                assertThat(device.run(command)).as(device.name).isEqualTo(response);
              }
            });
  }

  private void awaitSaved(Device ann, Device bob) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              exchange(ann, bob, _ -> true);
              assertThat(ann.run("isSaved")).isEqualTo("true");
            });
  }

  /** Copies some files of Ann to Bob, and Bob's own files back. No device runs meanwhile. */
  private void exchange(Device ann, Device bob, Predicate<Path> isDelivered) throws IOException {
    ann.stop();
    bob.stop();
    copy("ann-drive", "bob-drive", isDelivered.and(path -> !bob.written.contains(path)));
    Map<Path, Digest> before = files("bob-drive", _ -> true);
    bob.start(Build.CURRENT).write().stop();
    Map<Path, Digest> ofAnn = files("ann-drive", _ -> true);
    files("bob-drive", path -> !ofAnn.containsKey(path) || !before.containsKey(path))
        .forEach((path, _) -> bob.written.add(path));
    copy("bob-drive", "ann-drive", bob.written::contains);
    ann.start(Build.CURRENT).write();
    bob.startWithoutFolder(Build.CURRENT);
  }

  private static boolean isNewRecord(Path path) {
    return path.toString().endsWith(SUFFIX);
  }

  /** Returns the hashes of the matching files of a folder, by their relative paths. */
  private Map<Path, Digest> files(String name, Predicate<Path> filter) throws IOException {
    Path root = folder.resolve(name);
    Map<Path, Digest> found = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path path : all.filter(Files::isRegularFile).map(root::relativize).toList()) {
        if (filter.test(path)) {
          found.put(path, Digest.sha256(Files.readAllBytes(root.resolve(path))));
        }
      }
    }
    return found;
  }

  private void copy(String from, String to, Predicate<Path> filter) throws IOException {
    for (Path path : files(from, filter).keySet()) {
      Path target = folder.resolve(to).resolve(path);
      Files.createDirectories(target.getParent());
      Files.copy(folder.resolve(from).resolve(path), target, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /** A data folder that either build can open. */
  private final class Device {
    private final String name;
    private final String sharedAddress;
    private String saved;
    private final List<Path> written = new ArrayList<>();
    private Build build = Build.EARLIER;

    Device(String name, String sharedFolder, String saved) {
      this.name = name;
      this.sharedAddress = "folder:" + folder.resolve(sharedFolder);
      this.saved = saved;
    }

    Device restart(String nextSaved) throws IOException {
      saved = nextSaved;
      return stop().start(Build.CURRENT);
    }

    Device start(Build next) throws IOException {
      startWithoutFolder(next).run("syncThrough", sharedAddress + "?saved=" + saved);
      return this;
    }

    Device startWithoutFolder(Build next) {
      build = next;
      running.add(this);
      return this;
    }

    Device stop() throws IOException {
      run("stop");
      running.remove(this);
      return this;
    }

    /** Inserts notes, and then syncs. */
    Device write(String... ids) throws IOException {
      for (String id : ids) {
        run("insert", id);
      }
      run("sync");
      return this;
    }

    String run(String command) throws IOException {
      return run(command, "");
    }

    String run(String command, String argument) throws IOException {
      String data = folder.resolve(name).toString();
      return build == Build.CURRENT
          ? current.execute(command, data, argument)
          : earlier.orElseThrow().request(command, data, argument);
    }
  }
}
