package dev.pleach.test;

import static dev.pleach.test.MemberFixture.activeDevices;
import static dev.pleach.test.MemberFixture.assertNotes;
import static dev.pleach.test.MemberFixture.database;
import static dev.pleach.test.MemberFixture.insert;
import static dev.pleach.test.MemberFixture.members;
import static dev.pleach.test.MemberFixture.notes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.docdb.Update;
import dev.pleach.port.NameSystem;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.Subscription;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the recovery from a sync folder and the recovery link, after all devices were lost. */
@Tag("long")
class FolderRecoveryTest {
  private static final String FOLDER = "folder:shared";
  private static final Duration WAIT = Duration.ofMinutes(1);

  private final ByteArrayOutputStream archive = new ByteArrayOutputStream();
  private TestNetwork network;
  private CloudFolder drive;
  private TestDevice laptop;
  private String recoveryLink = "";

  @BeforeEach
  void createDatabase() throws IOException {
    startNetwork(1);
  }

  private void startNetwork(long seed) throws IOException {
    network = TestNetwork.of(seed);
    drive = network.cloudFolder(FOLDER);
    laptop = install("laptop");
    archive.reset();
    DatabaseOptions options =
        DatabaseOptions.defaults()
            .withMemberName("laptop")
            .withRecoveryLink(link -> recoveryLink = link);
    laptop.pleach().privateDatabase("db", options).createCollection("notes");
    insert(laptop, "first");
    database(laptop).backup(archive);
    pass();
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

  private void pass() {
    network.pass(Duration.ofMinutes(3));
  }

  private TestDevice enterLink(TestDevice device) {
    device.pleach().join(Invite.parse(recoveryLink), device.name()).setName("db");
    return device;
  }

  private TestDevice restore(TestDevice device) throws IOException {
    device.pleach().restore(new ByteArrayInputStream(archive.toByteArray()));
    device.pleach().databases().get(0).setName("db");
    return device;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removeDevice_thiefStillWritesToTheFolder_revokesThoseWrites(boolean syncsFirst) {
    TestDevice bob = install("bob");
    bob.pleach().join(members(laptop).invite(InviteTerms.of(Role.WRITE)), "bob").setName("db");
    pass();
    laptop.stop();
    TestDevice replacement = enterLink(install("replacement"));
    pass();

    RevocationResult result =
        members(replacement).removeDevice(laptop.peerId(), syncsFirst ? WAIT : Duration.ZERO);
    pass();
    laptop.start();
    insert(laptop, "stolen");
    network.pass(Duration.ofMinutes(20));

    assertThat(result.isFinal()).isEqualTo(syncsFirst);
    assertThat(members(replacement).revokedWrites("laptop")).containsOnlyKeys("notes");
    assertNotes(replacement, "first");
    assertNotes(bob, "first");
  }

  /** Checks that a device has all notes without a secret in its memory, and that it may write. */
  private void assertRecovered(TestDevice device, String... ids) {
    device.restart();
    pass();
    assertNotes(device, ids);
    assertThat(members(device).joinFailure()).isEmpty();
    assertThat(device.pleach().sync(WAIT).isComplete()).isTrue();
    assertThat(database(device).syncState().isLoading()).isFalse();
    insert(device, "recovered");
    pass();
    device.stop();

    List<String> all = new ArrayList<>(List.of(ids));
    all.add("recovered");
    TestDevice next = enterLink(install("after " + device.name()));
    pass();
    assertNotes(next, all.toArray(String[]::new));
  }

  /**
   * Lets a second laptop replace the first laptop, which changes the content key, and then stops
   * the second laptop. Its files stay out of the cloud until its sync tool is set online.
   */
  private TestDevice replaceWithoutUpload(boolean usesLink) throws IOException {
    laptop.stop();
    TestDevice second = install("second");
    pass();
    drive.setOnline(second, false);
    if (usesLink) {
      enterLink(second);
    } else {
      restore(second);
    }
    pass();
    members(second).removeDevice(laptop.peerId());
    insert(second, "second");
    pass();
    second.stop();
    return second;
  }

  /** Uploads an update that is too large for a record, and therefore gets a file of its own. */
  private void uploadLargeUpdate(int length) {
    byte[] content = new byte[length];
    new Random(length).nextBytes(content);
    notes(laptop).updateOne(Filter.eq("_id", "first"), Update.set("content", content));
    pass();
  }

  private static Database recover(Pleach pleach, String folder, String recoveryLink) {
    pleach.syncThrough(folder);
    Database database = pleach.join(Invite.parse(recoveryLink), "replacement");
    database.awaitCollection("notes", Duration.ofMinutes(1));
    return database;
  }

  @Test
  void join_onlyLaptopIsLost_restoresEverythingAndExcludesTheLaptop() throws IOException {
    byte[] content = new byte[200_000];
    new Random(1).nextBytes(content);
    Attachment photo =
        laptop.pleach().attachments().put(new ByteArrayInputStream(content), "image/jpeg");
    notes(laptop).insertOne(Document.of("_id", "photo", "photo", photo));
    pass();
    laptop.stop();
    TestDevice replacement = network.device("replacement");
    network.disconnectAll();

    recover(replacement.pleach(), FOLDER, recoveryLink).setName("db");
    pass();

    assertNotes(replacement, "first", "photo");
    try (InputStream in = replacement.pleach().attachments().open(photo)) {
      assertThat(in.readAllBytes()).isEqualTo(content);
    }
    assertThat(members(replacement).removeDevice(laptop.peerId(), WAIT).warnings()).isEmpty();
    insert(replacement, "later");
    laptop.start();
    insert(laptop, "stolen");
    pass();
    assertNotes(replacement, "first", "photo", "later");
    assertThat(notes(laptop).findById("later")).isEmpty();
    assertThat(activeDevices(replacement)).containsExactly("replacement");
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void join_newerLogArrivesLate_getsAllKeysAndTheHighestRank(
      boolean hasArchive, boolean hasSecondUsedLink) throws IOException {
    TestDevice second = replaceWithoutUpload(hasSecondUsedLink);
    TestDevice third = install("third");
    enterLink(hasArchive ? restore(third) : third);
    pass();
    insert(third, "third");
    network.pass(Duration.ofHours(2));

    drive.setOnline(second, true);
    pass();

    second.start();
    pass();
    assertThatThrownBy(() -> members(second).removeDevice(third.peerId()))
        .hasMessageContaining("outranks");
    second.stop();
    assertRecovered(third, "first", "second", "third");
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void join_filesArriveInAnyOrder_getsEverything(boolean hasArchive, boolean hasSecondUsedLink)
      throws IOException {
    TestDevice second = replaceWithoutUpload(hasSecondUsedLink);
    drive.setOnline(second, true);
    pass();
    drive.setDelay(Duration.ofSeconds(1), Duration.ofHours(1));
    TestDevice third = install("third");

    enterLink(hasArchive ? restore(third) : third);
    network.pass(Duration.ofHours(3));

    drive.recover();
    members(third).removeDevice(second.peerId());
    assertThat(activeDevices(third)).hasSize(1);
    assertRecovered(third, "first", "second");
  }

  /** The seed decides where the removal lies in the order of the member log. */
  @ParameterizedTest
  @ValueSource(longs = {2, 3, 4, 5, 6, 7})
  void join_removalOfTheArchivesDeviceArrivesAfterAWrite_keepsTheWrite(long seed)
      throws IOException {
    network.close();
    startNetwork(seed);
    TestDevice second = replaceWithoutUpload(true);
    drive.setOnline(second, true);
    pass();
    drive.setDelay(Duration.ofSeconds(1), Duration.ofHours(1));
    TestDevice third = enterLink(restore(install("third")));
    insert(third, "early");
    network.pass(Duration.ofHours(3));
    drive.recover();
    second.start();
    pass();

    assertNotes(second, "first", "second", "early");
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void sync_newerLogArrivesAfterTheSecretWasDiscarded_asksForTheLinkAgain(
      boolean hasArchive, boolean isRestarted) throws IOException {
    TestDevice second = replaceWithoutUpload(false);
    TestDevice third = install("third");
    enterLink(hasArchive ? restore(third) : third);
    pass();
    insert(third, "third");
    if (isRestarted) {
      third.restart();
    } else {
      network.pass(Duration.ofHours(25));
    }
    drive.setOnline(second, true);
    pass();

    assertThat(notes(third).findById("second")).isEmpty();
    assertThat(database(third).syncState().reason().orElseThrow().remedy())
        .contains("recovery link");
    assertThat(third.pleach().sync(WAIT).unreachable().values())
        .anyMatch(message -> message.contains("recovery link"));
    enterLink(third);
    assertRecovered(third, "first", "second", "third");
  }

  @Test
  void join_memberLogStaysIncomplete_recoversAfterAWait() {
    laptop.stop();
    String logs =
        ScopeMembership.memberLog(Invite.parse(recoveryLink).database()).secret().storageFolder();
    TestDevice replacement = install("replacement");
    drive
        .localFolder(replacement)
        .replace(
            "records/" + logs + "/" + "0".repeat(32),
            Optional.of(new NameSystem.Named(new byte[0], "empty")));

    enterLink(replacement);
    pass();
    assertThat(members(replacement).self()).isEmpty();
    network.pass(Duration.ofMinutes(10));

    assertThat(members(replacement).joinFailure()).isEmpty();
    insert(replacement, "later");
    assertNotes(replacement, "first", "later");
  }

  @Test
  void removeDevice_lastWritesArriveAfterTheRemoval_reportsAndAcceptsTheWrites() {
    drive.setOnline(laptop, false);
    insert(laptop, "late");
    pass();
    laptop.stop();
    TestDevice replacement = enterLink(install("replacement"));
    pass();
    members(replacement).removeDevice(laptop.peerId());
    List<Problem> problems = new ArrayList<>();
    Subscription watch = replacement.pleach().watchProblems(problems::add);

    drive.setOnline(laptop, true);
    pass();

    watch.close();
    assertNotes(replacement, "first");
    assertThat(problems).extracting(Problem::kind).contains(Problem.Kind.MEMBER_WRITES_REVOKED);
    members(replacement).acceptWrites("laptop");
    assertRecovered(replacement, "first", "late");
  }

  /**
   * A write of a removed device has no effect until the last write that the removal lists arrives.
   */
  @Test
  void watchProblems_lastWriteOfARemovedDeviceIsLate_reportsNoRevokedWrites() throws IOException {
    uploadLargeUpdate(100_000);
    List<String> earlierFiles = drive.localFolder(laptop).paths();
    uploadLargeUpdate(5_000);
    List<String> lateFiles = new ArrayList<>(drive.localFolder(laptop).paths());
    lateFiles.removeAll(earlierFiles);
    drive.setOnline(replaceWithoutUpload(true), true);
    TestDevice third = install("third");
    pass();
    SharedFolder folder = drive.localFolder(third);
    lateFiles.forEach(path -> folder.replace(path, Optional.empty()));
    List<Problem> problems = new ArrayList<>();
    third.onStart(pleach -> pleach.watchProblems(problems::add));

    enterLink(third);
    pass();
    lateFiles.forEach(path -> folder.replace(path, drive.localFolder(laptop).file(path)));
    network.pass(Duration.ofMinutes(10));

    assertNotes(third, "first", "second");
    assertThat(problems)
        .extracting(Problem::kind)
        .doesNotContain(Problem.Kind.MEMBER_WRITES_REVOKED);
  }

  @Test
  void join_lateEntriesAfterALaterRecovery_doesNotRegainTheHighestRank() throws IOException {
    TestDevice second = replaceWithoutUpload(true);
    TestDevice stolen = enterLink(install("stolen"));
    pass();
    TestDevice last = install("last");
    pass();
    // The stolen device keeps its secret, because the last device never reads its whole log.
    drive.setOnline(stolen, false);
    members(stolen).inviteOwnDevice(Optional.empty());
    enterLink(last);
    pass();
    last.stop();
    drive.setOnline(stolen, true);
    pass();

    drive.setOnline(second, true);
    pass();

    assertThatThrownBy(() -> members(stolen).removeDevice(last.peerId()))
        .hasMessageContaining("outranks");
  }

  @Test
  void join_twoDevicesRecoverConcurrently_stopRepeating() {
    laptop.stop();
    TestDevice one = enterLink(install("one"));
    TestDevice other = enterLink(install("other"));
    pass();
    insert(one, "one");
    insert(other, "other");

    network.settle();

    assertNotes(one, "first", "one", "other");
    assertNotes(other, "first", "one", "other");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void join_inviteWithoutARunningMember_namesTheRecoveryLink(boolean isPermanent) {
    Invite invite =
        members(laptop)
            .inviteOwnDevice(isPermanent ? Optional.empty() : Optional.of(Duration.ofHours(1)));
    pass();
    laptop.stop();
    TestDevice replacement = install("replacement");
    replacement.pleach().join(invite).setName("db");
    pass();

    assertThat(members(replacement).joinFailure().orElseThrow())
        .contains("running member", "recovery link");
    assertThat(database(replacement).syncState().reason().orElseThrow().remedy())
        .contains("running member", "recovery link");
    network.pass(Duration.ofHours(2));
    enterLink(replacement);
    pass();
    assertRecovered(replacement, "first");
  }
}
