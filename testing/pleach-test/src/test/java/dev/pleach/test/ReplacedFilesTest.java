package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Update;
import dev.pleach.port.NameSystem.Named;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that replaced files stay in a cloud folder until a lost phone cannot endanger them. */
@Tag("long")
class ReplacedFilesTest {
  private static final String FOLDER = "folder:drive";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int OLD_NOTES = 20;

  /** The size of a note whose object is not merged with others. */
  private static final int LARGE_BYTES = 33_000;

  private final TestNetwork network = TestNetwork.of(1);
  private final CloudFolder drive = network.cloudFolder(FOLDER);
  private final TestDevice phone = install("phone");
  private final Random random = new Random(1);
  private String recoveryLink = "";
  private int nextId;

  /** The object that has the first note. */
  private String firstObject = "";

  /** The ways to remove the value of the first note from the storage. */
  enum Removal {
    ERASURE,
    PURGE
  }

  @BeforeEach
  void createDatabase() {
    DatabaseOptions options =
        DatabaseOptions.defaults().withRecoveryLink(link -> recoveryLink = link);
    phone.pleach().privateDatabase("db", options).createCollection("notes");
    network.pass(TIMEOUT);
    firstObject = uploadNote(100);
    upload(OLD_NOTES - 1, 100);
    network.pass(TIMEOUT);
  }

  @AfterEach
  void closeNetwork() {
    network.close();
  }

  private TestDevice install(String name) {
    TestDevice device = network.device(name);
    network.disconnectAll();
    return device.onStart(pleach -> pleach.syncThrough(FOLDER));
  }

  private static Collection notes(TestDevice device) {
    return AlbumFixture.notes(device);
  }

  private void upload(int count, int bytes) {
    for (int i = 0; i < count; i++) {
      byte[] content = new byte[bytes];
      random.nextBytes(content);
      notes(phone).insertOne(Document.of("_id", nextId++, "content", content));
      network.pass(Duration.ofSeconds(6));
    }
  }

  /** Uploads one note, and returns the path of its object. */
  private String uploadNote(int bytes) {
    List<String> before = objects();
    upload(1, bytes);
    List<String> added = objects().stream().filter(path -> !before.contains(path)).toList();
    assertThat(added).hasSize(1);
    return added.get(0);
  }

  private List<String> objects() {
    return paths(path -> path.startsWith("contents/"));
  }

  private List<String> paths(Predicate<String> filter) {
    return drive.localFolder(phone).paths().stream().filter(filter).toList();
  }

  private Map<String, Named> files() {
    Map<String, Named> files = new TreeMap<>();
    SharedFolder folder = drive.localFolder(phone);
    folder.paths().forEach(path -> files.put(path, folder.file(path).orElseThrow()));
    return files;
  }

  private void remove(Removal removal) {
    if (removal == Removal.ERASURE) {
      notes(phone).eraseById(0);
    } else {
      notes(phone).updateOne(Filter.eq("_id", 0), Update.set("content", "replaced"));
      notes(phone).purgeHistory(Filter.eq("_id", 0));
    }
    network.pass(TIMEOUT);
  }

  /** Takes the sync tool offline, and returns the files of the cloud. */
  private Map<String, Named> goOffline() {
    network.pass(TIMEOUT);
    assertThat(drive.isUploaded(phone)).isTrue();
    drive.setOnline(phone, false);
    return files();
  }

  /**
   * Loses the phone during the worst upload, which delivers all deletions and all changes of
   * existing files, but no new file. Then checks what a new phone recovers.
   */
  private void assertOlderNotesSurvive(Map<String, Named> cloud, int olderNotes) {
    phone.stop();
    Map<String, Named> uploaded = files();
    uploaded.keySet().retainAll(cloud.keySet());
    TestDevice next = network.device("next");
    network.disconnectAll();
    drive.setOnline(next, false);
    uploaded.forEach((path, file) -> drive.localFolder(next).replace(path, Optional.of(file)));
    assertThat(recover(next))
        .containsAll(IntStream.range(1, olderNotes).mapToObj(String::valueOf).toList());
  }

  private List<String> recover(TestDevice next) {
    next.pleach().syncThrough(FOLDER);
    next.pleach().join(Invite.parse(recoveryLink), "next").setName("db");
    network.pass(Duration.ofMinutes(20));
    List<String> ids = new ArrayList<>();
    notes(next)
        .find()
        .toList()
        .forEach(note -> ids.add(String.valueOf(note.get("_id").orElseThrow())));
    return ids;
  }

  @ParameterizedTest
  @EnumSource
  void recovery_phoneIsLostAfterARemoval_hasTheOlderNotes(Removal removal) {
    Map<String, Named> cloud = goOffline();
    remove(removal);
    pause(Duration.ofHours(23));
    network.pass(Duration.ofMinutes(20));

    assertOlderNotesSurvive(cloud, OLD_NOTES);
  }

  @Test
  void recovery_phoneWasOffForDaysAfterAnErasure_hasTheOlderNotes() {
    Map<String, Named> cloud = goOffline();
    remove(Removal.ERASURE);
    phone.stop();
    network.pass(Duration.ofDays(3));
    phone.start();
    network.pass(TIMEOUT);

    assertOlderNotesSurvive(cloud, OLD_NOTES);
  }

  @ParameterizedTest
  @CsvSource({"0, 200", "20, 30"})
  void recovery_syncToolWasOfflineForLong_hasTheOlderNotes(int days, int uploads) {
    Map<String, Named> cloud = goOffline();
    upload(uploads, 100);
    pause(Duration.ofDays(days));
    upload(2, 100);

    assertOlderNotesSurvive(cloud, OLD_NOTES);
  }

  @Test
  void recovery_uploadHasANewPage_hasTheOlderNotes() {
    upload(170, LARGE_BYTES);
    int olderNotes = nextId;
    Map<String, Named> cloud = goOffline();
    upload(30, LARGE_BYTES);

    assertOlderNotesSurvive(cloud, olderNotes);
  }

  @Test
  void recovery_uploadRewritesALongLog_hasTheOlderNotes() {
    upload(140, LARGE_BYTES);
    int olderNotes = nextId;
    String lost = uploadNote(LARGE_BYTES);
    Map<String, Named> cloud = goOffline();
    drive.localFolder(phone).replace(lost, Optional.empty());
    phone.restart();
    network.pass(TIMEOUT);

    assertOlderNotesSurvive(cloud, olderNotes);
  }

  private void pause(Duration duration) {
    phone.stop();
    network.pass(duration);
    phone.start();
  }

  @ParameterizedTest
  @EnumSource
  void removal_phoneRunsOnlyBriefly_deletesTheOldFilesAfterADay(Removal removal) {
    remove(removal);
    List<String> objects = objects();
    for (int i = 0; i < 3; i++) {
      pause(Duration.ofHours(7));
      phone.pleach().sync(TIMEOUT);
      assertThat(objects()).isEqualTo(objects).contains(firstObject);
    }
    pause(Duration.ofHours(4));
    phone.pleach().sync(TIMEOUT);

    assertThat(objects()).doesNotContain(firstObject);
    network.pass(TIMEOUT);
    phone.stop();
    assertThat(recover(install("next"))).hasSize(OLD_NOTES - (removal == Removal.ERASURE ? 1 : 0));
  }

  @Test
  void erase_anotherDeviceReadsTheNewLog_deletesTheOldFilesAtOnce() {
    TestDevice laptop = install("laptop");
    recover(laptop);

    remove(Removal.ERASURE);
    network.settle();

    assertThat(objects()).doesNotContain(firstObject);
    assertThat(notes(laptop).countDocuments()).isEqualTo(OLD_NOTES - 1);
    assertThat(AlbumFixture.state(phone).isSaved()).isTrue();
    assertThat(AlbumFixture.state(laptop).isSaved()).isTrue();
  }

  @Test
  void erase_whileADeletionWaits_addsNoCopyAndIsCompletedLater() {
    remove(Removal.ERASURE);
    List<String> logs = paths(path -> path.endsWith("pleach"));

    notes(phone).eraseById(1);
    network.pass(TIMEOUT);
    assertThat(paths(path -> path.endsWith("pleach"))).isEqualTo(logs);

    for (int day = 0; day < 2; day++) {
      pause(Duration.ofDays(1));
      network.pass(Duration.ofMinutes(20));
    }
    assertThat(paths(path -> path.endsWith("pleach")))
        .hasSize(logs.size() - 1)
        .filteredOn(path -> !logs.contains(path))
        .hasSize(1);
  }

  @Test
  void erase_recordNoLongerListsTheReplacedObject_deletesTheObjectAndTheManifests() {
    upload(200, 100);
    List<String> manifests = paths(path -> path.contains("-manifests/") && !path.endsWith("-0"));
    assertThat(objects()).contains(firstObject);

    remove(Removal.ERASURE);
    pause(Duration.ofDays(1));
    network.pass(Duration.ofMinutes(20));

    assertThat(files()).doesNotContainKey(firstObject);
    assertThat(paths(manifests::contains)).isEmpty();
  }

  @Test
  void upload_replacementIsAMonthOld_deletesTheReplacedObjects() {
    upload(200, 100);
    pause(Duration.ofDays(29));
    upload(1, 100);
    assertThat(objects()).contains(firstObject);

    pause(Duration.ofDays(2));
    upload(1, 100);

    assertThat(objects()).doesNotContain(firstObject);
    network.pass(TIMEOUT);
    phone.stop();
    assertThat(recover(install("next"))).hasSize(nextId);
  }

  @Test
  void upload_anotherDeviceHasReadTheReplacement_deletesTheReplacedObjects() {
    upload(200, 100);
    recover(install("laptop"));

    upload(64, 100);

    assertThat(objects()).doesNotContain(firstObject);
  }
}
