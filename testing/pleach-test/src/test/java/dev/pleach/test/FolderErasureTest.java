package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.port.NameSystem.Named;
import dev.pleach.replica.Problem;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the status after an erasure has deleted a log that its writer continues. */
@Tag("long")
class FolderErasureTest extends AlbumFixture {
  private static final String ADDRESS = "folder:/cloud/notes";

  private final CloudFolder drive = network.cloudFolder(ADDRESS);
  private final List<Problem> problems = new ArrayList<>();
  private TestDevice laptop;

  @BeforeEach
  void addLaptop() {
    create(false);
    laptop = add("laptop");
    network.disconnectAll();
    drive.setDelay(Duration.ofMillis(100), Duration.ofMillis(100));
    List.of(ann, laptop).forEach(this::useFolder);
    insertLarge(laptop, "old");
    network.settle();
  }

  private void useFolder(TestDevice device) {
    device.onStart(
        pleach -> {
          pleach.watchProblems(
              problem -> {
                if (problem.kind() != Problem.Kind.DIAL_FAILED) {
                  problems.add(problem);
                }
              });
          pleach.syncThrough(ADDRESS);
        });
  }

  /** Inserts a note that is too large for a record, and therefore becomes a content object. */
  private static void insertLarge(TestDevice device, String id) {
    byte[] content = new byte[5_000];
    new Random(id.hashCode()).nextBytes(content);
    notes(device).insertOne(Document.of("_id", id, "content", content));
  }

  /** Lets Ann delete the log that the laptop continues offline. The laptop's application stops. */
  private void eraseWhileLaptopWritesOffline(String id) {
    drive.setOnline(laptop, false);
    insertLarge(laptop, "new");
    laptop.stop();
    eraseWithoutReader(id);
  }

  /** Erases a note, and lets the day pass after which Ann deletes the old logs. */
  private void eraseWithoutReader(String id) {
    notes(ann).eraseById(id);
    network.pass(Duration.ofHours(25));
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 600, 1_500, 2_000})
  void upload_logWasDeletedAMomentAgo_reportsNoProblem(int millisAfterErasure) {
    notes(ann).eraseById("first");
    network.pass(Duration.ofMillis(millisAfterErasure));
    notes(laptop).insertOne(Document.of("_id", "new"));
    network.settle();

    assertThat(problems).isEmpty();
    assertThat(state(laptop).isSaved()).isTrue();
    assertThat(notes(ann).countDocuments()).isEqualTo(2);
    network.assertConverged();
  }

  @Test
  void upload_copyOfTheDeviceHasContinuedTheLog_reportsAProblem() {
    TestDevice copy = network.copy(laptop, "copy");
    copy.crash();
    network.disconnectAll();
    drive.setOnline(copy, true);
    network.settle(); // The copy must start with a complete folder.
    copy.start();
    useFolder(copy);
    network.settle();

    notes(copy).insertOne(Document.of("_id", "from the copy"));
    network.pass(Duration.ofMillis(400));
    notes(laptop).insertOne(Document.of("_id", "new"));
    network.settle();

    assertThat(problems).anyMatch(problem -> problem.message().contains("another writer"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sync_deletedLogWasContinued_isComplete(boolean isRestarted) {
    eraseWhileLaptopWritesOffline("first");
    if (isRestarted) {
      ann.restart();
    }
    drive.setOnline(laptop, true);
    network.settle();

    assertThat(ann.pleach().sync(TIMEOUT).unreachable()).isEmpty();
    assertThat(notes(ann).countDocuments()).isEqualTo(2);
    assertThat(problems).isEmpty();
  }

  @Test
  void sync_newPartOfTheContinuedLogIsMissing_isPartial() {
    List<byte[]> oldFiles = drive.localFolder(laptop).files();
    eraseWhileLaptopWritesOffline("first");
    SharedFolder folder = drive.localFolder(laptop);
    folder.files().stream()
        .filter(file -> !oldFiles.contains(file))
        .forEach(file -> folder.replace("contents/" + Digest.sha256(file).hex(), Optional.empty()));
    drive.setOnline(laptop, true);
    network.settle();

    SyncResult result = ann.pleach().sync(TIMEOUT);

    assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);
    assertThat(result.unreachable().get(ADDRESS)).contains("1 of its parts");
  }

  @Test
  void join_writerHasContinuedADeletedLog_findsARepairedLog() {
    drive.setOnline(laptop, false);
    insertLarge(laptop, "new");
    eraseWithoutReader("first");
    drive.setOnline(laptop, true);
    network.settle();
    Invite invite = ownInvite();
    ann.stop();
    laptop.stop();

    TestDevice next = add("next", invite, options -> {});
    useFolder(next);
    network.settle();

    assertThat(next.pleach().sync(TIMEOUT).isComplete()).isTrue();
    assertThat(notes(next).countDocuments()).isEqualTo(2);
  }

  @Test
  void restore_deletionsReachedTheWriterAfterTheirReport_laterWorkIsSaved() {
    DeviceSnapshot backup = ann.snapshot();
    insertLarge(laptop, "after the backup");
    deliverDeletionsAfterTheirReport();

    ann.restore(backup);
    network.settle();
    notes(laptop).insertOne(Document.of("_id", "later"));
    network.settle();

    assertThat(state(laptop).isSaved()).isTrue();
    assertThat(ann.pleach().sync(TIMEOUT).unreachable()).isEmpty();
    assertThat(notes(ann).countDocuments()).isEqualTo(5);
    assertThat(problems).isEmpty();
  }

  @Test
  void join_deletionsReachedTheWriterAfterTheirReport_findsARepairedLog() {
    deliverDeletionsAfterTheirReport();
    Invite invite = ownInvite();
    ann.stop();
    laptop.stop();

    TestDevice next = add("next", invite, options -> {});
    useFolder(next);
    network.settle();

    assertThat(next.pleach().sync(TIMEOUT).unreachable()).isEmpty();
    assertThat(notes(next).countDocuments()).isEqualTo(3);
  }

  @Test
  void join_writerHasRestartedBeforeTheDeletions_findsARepairedLog() {
    deliverDeletionsAfterTheirReport(
        () -> {
          laptop.restart();
          network.settle();
        });
    Invite invite = ownInvite();
    ann.stop();
    laptop.stop();
    TestDevice next = add("next", invite, options -> {});
    useFolder(next);
    network.pass(Duration.ofMinutes(20));

    assertThat(next.pleach().sync(TIMEOUT).unreachable()).doesNotContainKey(ADDRESS);
    assertThat(notes(next).countDocuments()).isEqualTo(3);
  }

  private void deliverDeletionsAfterTheirReport() {
    deliverDeletionsAfterTheirReport(() -> {});
  }

  /**
   * Lets the laptop continue a log that Ann has deleted. Ann reports the deleted objects as
   * missing, and the sync tool of the laptop delivers the report before the deletions.
   */
  private void deliverDeletionsAfterTheirReport(Runnable beforeDeletions) {
    // The laptop would start a new log if its own log contained the erased note.
    notes(ann).insertOne(Document.of("_id", "only in the log of Ann"));
    network.settle();
    SharedFolder folder = drive.localFolder(laptop);
    Map<String, Named> deleted = new TreeMap<>();
    for (byte[] file : folder.files()) {
      String path = "contents/" + Digest.sha256(file).hex();
      folder.file(path).ifPresent(object -> deleted.put(path, object));
    }
    eraseWhileLaptopWritesOffline("only in the log of Ann");
    drive.setOnline(laptop, true);
    network.settle();
    deleted.keySet().removeIf(path -> folder.file(path).isPresent());
    assertThat(deleted).isNotEmpty();

    deleted.forEach((path, object) -> folder.replace(path, Optional.of(object)));
    laptop.start();
    network.settle();
    beforeDeletions.run();
    deleted.keySet().forEach(path -> folder.replace(path, Optional.empty()));
    network.settle();
  }
}
