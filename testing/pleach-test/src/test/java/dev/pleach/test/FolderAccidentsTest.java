package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.port.NameSystem.Named;
import dev.pleach.replica.Problem;
import dev.pleach.replica.StorageSync;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which accidents of a sync folder are reported, in private and in public databases. */
@Tag("long")
class FolderAccidentsTest {
  private static final String ADDRESS = "folder:/cloud/notes";

  private final TestNetwork network = TestNetwork.of(1);
  private final CloudFolder drive = network.cloudFolder(ADDRESS);
  private final List<Problem> problems = new ArrayList<>();
  private final Map<String, StorageSync> storages = new TreeMap<>();

  /** The folder that Ann finds at the address instead of the folder of her sync tool. */
  private Optional<SharedFolder> otherFolder = Optional.empty();

  private TestDevice ann;
  private TestDevice bob;

  @AfterEach
  void close() {
    network.close();
  }

  private TestDevice device(String name) {
    TestDevice[] device = new TestDevice[1];
    device[0] =
        network.device(
            name,
            options ->
                options.storages(
                    any ->
                        otherFolder
                            .filter(folder -> name.equals("ann"))
                            .orElseGet(() -> drive.localFolder(device[0]))
                            .open(() -> true, () -> {})));
    network.disconnectAll();
    return device[0].onStart(
        pleach -> {
          pleach.watchProblems(
              problem -> {
                if (problem.kind() != Problem.Kind.DIAL_FAILED) { // The devices are partitioned.
                  problems.add(problem);
                }
              });
          storages.put(name, pleach.syncThrough(ADDRESS));
        });
  }

  private Invite createAlone(boolean isPrivate) {
    ann = device("ann");
    Database database =
        isPrivate
            ? ann.pleach()
                .privateDatabase("notes", DatabaseOptions.defaults().withRecoveryLink(_ -> {}))
            : ApiBridge.createDatabase(ann.pleach());
    database.createCollection("notes");
    Invite invite =
        isPrivate ? database.members().inviteOwnDevice(Optional.empty()) : database.invite();
    write(ann, 1);
    return invite;
  }

  private void create(boolean isPrivate) {
    Invite invite = createAlone(isPrivate);
    bob = device("bob");
    bob.pleach().join(invite);
    network.settle();
    write(bob, 2);
  }

  private void write(TestDevice device, int id) {
    byte[] noise = new byte[DamagedFolderFixture.LARGE];
    new Random(id).nextBytes(noise);
    DamagedFolderFixture.notes(device).insertOne(Document.of("_id", id, "noise", noise));
    network.settle();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void upload_secondSyncOfTheFolderFailsAndIsClosed_firstSyncDeliversTheWrite(boolean isPrivate) {
    create(isPrivate);
    DamagedFolderFixture.notes(ann).insertOne(Document.of("_id", 3));
    NetworkInspector.failAfterNextWrite(ann);

    StorageSync second = ann.pleach().syncThrough(ADDRESS);
    network.settle();
    second.close();
    network.pass(Duration.ofMinutes(10));

    assertThat(DamagedFolderFixture.ids(bob)).containsExactlyInAnyOrder(1, 2, 3);
    assertThat(DamagedFolderFixture.database(ann).syncState().isSaved()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void upload_twoSyncsOfTheFolder_continueTheSameLogs(boolean isPrivate) {
    create(isPrivate);
    List<String> logs = records();
    ann.pleach().syncThrough(ADDRESS);

    for (int id = 3; id <= 8; id++) {
      write(ann, id);
    }

    assertThat(DamagedFolderFixture.ids(bob)).hasSize(8);
    assertThat(records()).isNotEmpty().isEqualTo(logs);
    assertThat(problems).isEmpty();
  }

  private List<String> records() {
    return drive.localFolder(ann).paths().stream()
        .filter(one -> one.startsWith("records"))
        .toList();
  }

  private void restartWith(Optional<SharedFolder> folder) {
    ann.stop();
    otherFolder = folder;
    problems.clear();
    ann.start();
    network.pass(Duration.ofMinutes(1));
  }

  private void assertReportedOnce() {
    assertThat(problems).extracting(Problem::kind).containsExactly(Problem.Kind.STORAGE_FAILED);
    assertThat(problems.get(0).message()).contains(ADDRESS, "renamed", "mounted");
    assertThat(isOngoing()).isTrue();
  }

  private boolean isOngoing() {
    return ann.pleach().replica().ongoingProblems().stream()
        .anyMatch(one -> one.problem().kind() == Problem.Kind.STORAGE_FAILED);
  }

  private void assertNoAlarm() {
    network.pass(Duration.ofMinutes(20));
    assertThat(problems).isEmpty();
    for (TestDevice device : network.devices()) {
      assertThat(storages.get(device.name()).status().findings()).isEmpty();
      assertThat(DamagedFolderFixture.database(device).syncState().isLoading()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void start_driveIsNotMounted_reportsAtEachStartUntilTheDriveReturns(boolean isPrivate) {
    create(isPrivate);
    Optional<SharedFolder> belowMountPoint = Optional.of(new SharedFolder(ADDRESS, path -> {}));

    for (int start = 0; start < 3; start++) {
      restartWith(belowMountPoint);
      write(ann, 10 + start);
      assertReportedOnce();
    }

    restartWith(Optional.empty());
    assertNoAlarm();
    assertThat(DamagedFolderFixture.ids(bob)).containsExactly(1, 2, 10, 11, 12);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void start_folderOfTheOnlyDeviceWasRenamed_reportsOnce(boolean isPrivate) {
    createAlone(isPrivate);
    Optional<SharedFolder> empty = Optional.of(new SharedFolder(ADDRESS, path -> {}));

    restartWith(empty);
    assertReportedOnce();

    restartWith(empty); // No other device will ever end the problem.
    assertNoAlarm();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sync_folderIsEmptied_endsTheProblemWhenAnotherDeviceHasWritten(boolean isPrivate) {
    create(isPrivate);
    bob.stop();

    restoreEverywhere(Map.of());
    network.pass(Duration.ofMinutes(1));
    assertReportedOnce();

    problems.clear();
    bob.start();
    network.settle();
    assertThat(isOngoing()).isFalse();
    assertNoAlarm();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sync_folderIsEmptiedAndTheOtherDeviceIsGone_endsTheProblemAfterAWeek(boolean isPrivate) {
    create(isPrivate);
    bob.stop();
    Optional<SharedFolder> empty = Optional.of(new SharedFolder(ADDRESS, path -> {}));
    restartWith(empty);
    ann.setClockOffset(Duration.ofDays(6));
    restartWith(empty);
    assertReportedOnce();

    ann.setClockOffset(Duration.ofDays(8));
    write(ann, 3);
    network.pass(Duration.ofMinutes(10));
    assertThat(isOngoing()).isFalse();
    restartWith(empty);
    assertThat(problems).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sync_folderIsRestored_raisesNoAlarm(boolean isPrivate) {
    create(isPrivate);
    SharedFolder folder = drive.localFolder(ann);
    Map<String, Named> earlier = new TreeMap<>();
    folder.paths().forEach(path -> earlier.put(path, folder.file(path).orElseThrow()));
    write(ann, 3);
    write(bob, 4);
    DamagedFolderFixture.database(ann).createCollection("later").insertOne(Document.of("_id", 1));
    network.settle();

    restoreEverywhere(earlier);
    write(bob, 5);

    assertNoAlarm();
    assertThat(DamagedFolderFixture.ids(ann)).containsExactly(1, 2, 3, 4, 5);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void upload_bucketWasRestoredSinceTheLastPoll_raisesNoAlarm(boolean isPrivate) {
    SharedFolder bucket = new SharedFolder(ADDRESS);
    otherFolder = Optional.of(bucket);
    createAlone(isPrivate);
    network.pass(Duration.ofMinutes(1));
    Map<String, Named> earlier = new TreeMap<>();
    bucket.paths().forEach(path -> earlier.put(path, bucket.file(path).orElseThrow()));
    write(ann, 2);
    network.pass(Duration.ofMinutes(21));

    earlier.forEach((path, file) -> bucket.replace(path, Optional.of(file)));
    write(ann, 3);

    assertNoAlarm();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void erase_filesArriveInAnyOrder_raisesNoAlarm(boolean isPrivate) {
    create(isPrivate);
    drive.setDelay(Duration.ofSeconds(1), Duration.ofMinutes(1));

    for (int id = 10; id < 16; id++) {
      write(id % 2 == 0 ? ann : bob, id);
      DamagedFolderFixture.notes(id % 3 == 0 ? ann : bob).eraseById(id);
      network.pass(Duration.ofSeconds(7L * id));
      (id % 2 == 0 ? bob : ann).restart();
      network.settle();
    }
    assertNoAlarm();

    DamagedFolderFixture.database(ann).eraseCollection("notes");
    assertNoAlarm();
  }

  /** Replaces the files of both devices at once. The cloud follows with the next changes. */
  private void restoreEverywhere(Map<String, Named> files) {
    for (TestDevice device : network.devices()) {
      SharedFolder folder = drive.localFolder(device);
      List<String> paths = new ArrayList<>(folder.paths());
      paths.addAll(files.keySet());
      paths.forEach(path -> folder.replace(path, Optional.ofNullable(files.get(path))));
    }
  }
}
