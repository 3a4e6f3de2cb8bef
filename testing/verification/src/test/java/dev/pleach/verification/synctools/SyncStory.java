package dev.pleach.verification.synctools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.dag.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.awaitility.core.ThrowingRunnable;

/**
 * Follows the guide from the first note to the recovery with the paper link. Each expectation comes
 * from the story's own record of what the users have written. Not thread-safe.
 */
final class SyncStory {
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(3);
  private static final String SHARED_TEXT = "shared";
  private static final String UNFINISHED_FILE = "Cloud/~pleach-1.tmp";

  /** The number of uploads after which a log has merged some of its files. */
  private static final int UPLOADS = 20;

  private final IsolatedHost host;
  private final SyncTool tool;
  private final Random random = new Random(1);
  private final Map<String, String> notes = new TreeMap<>();
  private final Map<String, String> photoHashes = new TreeMap<>();
  private final List<String> typedWords = new ArrayList<>();
  private final List<String> falseAlarms = new ArrayList<>();

  /** The devices that have lost their bucket in the current step, and may report the outage. */
  private final Set<Device> withOutage = new HashSet<>();

  SyncStory(IsolatedHost host, SyncTool tool) {
    this.host = host;
    this.tool = tool;
  }

  void run() throws IOException {
    tool.connect("desktop");
    Device desktop = new Device(host, "desktop", tool.address("desktop"));
    String paperLink = desktop.request("create");
    desktop.request("insert", SHARED_TEXT, "");
    for (int i = 0; i < 50; i++) {
      write(desktop, "note" + i, 100);
    }
    addPhoto(desktop, "beach");
    Files.createFile(host.home("desktop").resolve(UNFINISHED_FILE));
    Device laptop = join("laptop", desktop.request("inviteOwnDevice"), desktop);
    awaitAgreement("the second device", desktop, laptop);
    assertThat(host.home("laptop").resolve(UNFINISHED_FILE)).doesNotExist();
    host.run("desktop", "rclone copy " + tool.location() + " snapshot");

    editWhileDisconnected(desktop, laptop);
    Device bob = join("bob", desktop.request("invite", "Bob"), desktop);
    type(bob, "bob");
    awaitAgreement("another member", desktop, laptop, bob);
    eraseWhileDisconnected(desktop, laptop, bob);
    removeMember(desktop, laptop, bob);
    restoreSnapshot(desktop, laptop);
    recover(paperLink, desktop, laptop);
    assertThat(falseAlarms).isEmpty();
  }

  /** Starts the application on another computer, after the tool has downloaded the files. */
  private Device setUp(String computer, String source) throws IOException {
    tool.connect(computer);
    awaitDownload(computer, source);
    return new Device(host, computer, tool.address(computer));
  }

  private Device join(String computer, String link, Device inviter) throws IOException {
    inviter.request("sync");
    Device device = setUp(computer, inviter.name());
    device.request("join", link);
    awaitStep(computer + " has loaded", () -> assertThat(label(device)).isNotEqualTo("Loading"));
    assertHasAll(device);
    awaitStep(
        computer + " is accepted",
        () -> {
          label(inviter);
          label(device);
          assertThat(device.request("joinFailure")).isEmpty();
        });
    return device;
  }

  private void editWhileDisconnected(Device desktop, Device laptop) throws IOException {
    disconnect(laptop);
    for (int i = 0; i < UPLOADS; i++) {
      for (Device device : List.of(desktop, laptop)) {
        write(device, device.name() + i, 1_500);
        type(device, device.name() + i);
        upload(device);
      }
    }
    write(laptop, "note1", 100);
    addPhoto(laptop, "garden");
    laptop.killAndRestart();
    upload(laptop);
    tool.transfer();
    assertThat(laptop.request("label"))
        .isEqualTo(tool.isBucket() ? "Saving" : "In the sync folder");
    assertThat(desktop.request("label"))
        .isEqualTo(tool.isBucket() ? "Saved" : "In the sync folder");

    tool.connect("laptop");
    awaitStep("the laptop's work is saved", () -> assertThat(label(laptop)).isEqualTo("Saved"));
    if (!tool.isBucket()) {
      assertHasAll(desktop);
    }
    awaitAgreement("the disconnection and the kill", desktop, laptop);
  }

  private void eraseWhileDisconnected(Device desktop, Device laptop, Device bob)
      throws IOException {
    disconnect(bob);
    desktop.request("erase", "note2");
    notes.remove("note2");
    awaitAgreement("the erasure", desktop, laptop);
    write(bob, "offline", 100);
    upload(bob);
    tool.connect("bob");
    awaitAgreement("the return after the erasure", desktop, laptop, bob);
  }

  private void removeMember(Device desktop, Device laptop, Device bob) throws IOException {
    desktop.request("revoke", "Bob");
    write(desktop, "secret", 100);
    awaitAgreement("the removal", desktop, laptop);
    awaitDownload("bob", "desktop");
    bob.request("sync");
    assertThat(bob.request("reason")).isEqualTo("REMOVED");
    assertThat(bob.notes()).doesNotContainKey("secret");
    bob.kill();
    tool.disconnect("bob");
  }

  /** Restores the whole storage from the history of the drive, with the current time. */
  private void restoreSnapshot(Device desktop, Device laptop) throws IOException {
    host.run(
        "desktop",
        "find snapshot -type f -exec touch {} +; rclone sync --checksum snapshot "
            + tool.location());
    write(desktop, "restored on the desktop", 100);
    write(laptop, "restored on the laptop", 100);
    awaitAgreement("the restored storage", desktop, laptop);
  }

  private void recover(String paperLink, Device desktop, Device laptop) throws IOException {
    List<String> lost = List.of(desktop.request("peerId"), laptop.request("peerId"));
    desktop.kill();
    laptop.kill();
    Device replacement = setUp("replacement", "laptop");
    replacement.request("recover", paperLink);
    awaitStep(
        "the recovery",
        () -> {
          assertThat(label(replacement)).isNotEqualTo("Loading");
          assertThat(replacement.request("joinFailure")).isEmpty();
          assertHasAll(replacement);
        });
    for (String peer : lost) {
      replacement.request("removeDevice", peer);
    }
    write(replacement, "recovered", 100);
    assertHasAll(replacement);
    awaitSettled("the recovery", replacement);
  }

  private void write(Device device, String id, int bytes) throws IOException {
    String text = HexFormat.of().formatHex(randomBytes(bytes));
    device.request(notes.put(id, text) == null ? "insert" : "set", id, text);
  }

  private void type(Device device, String word) throws IOException {
    device.request("type", SHARED_TEXT, word);
    typedWords.add(word);
  }

  private void addPhoto(Device device, String id) throws IOException {
    byte[] photo = randomBytes(500_000);
    Files.write(host.home(device.name()).resolve(id), photo);
    device.request("addPhoto", id);
    notes.put(id, "");
    photoHashes.put(id, Digest.sha256(photo).hex());
  }

  private byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Writes the changes into the storage, unless the call would only wait for its timeout. */
  private void upload(Device device) throws IOException {
    if (!withOutage.contains(device)) {
      device.request("sync");
    }
  }

  private void disconnect(Device device) throws IOException {
    tool.disconnect(device.name());
    if (tool.isBucket()) {
      withOutage.add(device);
    }
  }

  /** Lets the tool finish its download before the application starts, as the guide says. */
  private void awaitDownload(String computer, String source) {
    if (!tool.isBucket()) {
      awaitStep(
          "the download to " + computer,
          () ->
              assertThat(
                      host.tryRun(
                          computer,
                          "rclone check -q --exclude '~pleach-*' ../"
                              + source
                              + "/Cloud/notes Cloud/notes"))
                  .isTrue());
    }
  }

  /** A bucket sends no notifications, and its polls are too rare for a test. */
  private String label(Device device) throws IOException {
    if (tool.isBucket()) {
      device.request("sync");
    }
    return device.request("label");
  }

  private void assertHasAll(Device device) throws IOException {
    Map<String, String> found = new TreeMap<>(device.notes());
    assertThat(found.remove(SHARED_TEXT).split(" +"))
        .as("the shared text on %s", device.name())
        .filteredOn(word -> !word.isEmpty())
        .containsExactlyInAnyOrderElementsOf(typedWords);
    assertThat(found.keySet()).as("the notes on %s", device.name()).isEqualTo(notes.keySet());
    assertThat(found).as("the notes on %s", device.name()).isEqualTo(notes);
  }

  /** Waits until all work is saved on all given devices, and checks that no false alarm remains. */
  private void awaitAgreement(String step, Device... devices) throws IOException {
    awaitStep(
        step,
        () -> {
          List<String> labels = new ArrayList<>();
          for (Device device : devices) {
            labels.add(label(device));
          }
          assertThat(labels).containsOnly("Saved");
          for (Device device : devices) {
            assertHasAll(device);
          }
        });
    for (Device device : devices) {
      awaitSettled(step, device);
    }
  }

  private void awaitSettled(String step, Device device) throws IOException {
    awaitStep(step + ", on " + device.name(), () -> assertSettled(device));
    boolean hadOutage = withOutage.remove(device);
    device.takeAlarms().stream()
        .filter(line -> !(hadOutage && line.contains("cannot be reached")))
        .forEach(line -> falseAlarms.add(device.name() + " after " + step + ": " + line));
  }

  private void assertSettled(Device device) throws IOException {
    assertThat(device.request("sync")).isEqualTo("COMPLETE");
    assertThat(device.request("findings")).isEqualTo("[]");
    assertThat(device.request("reason")).isEmpty();
    assertThat(device.request("isCurrent")).isEqualTo("true");
    for (Map.Entry<String, String> photo : photoHashes.entrySet()) {
      assertThat(device.request("photoHash", photo.getKey())).isEqualTo(photo.getValue());
    }
  }

  private void awaitStep(String step, ThrowingRunnable assertion) {
    await(step)
        .atMost(STEP_TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(
            () -> {
              tool.transfer();
              assertion.run();
            });
  }
}
