package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Diagnosis;
import dev.pleach.docdb.Diagnosis.State;
import dev.pleach.docdb.Diagnosis.Write;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.replica.CollectionRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Produces one cause of a missing document in each test, and reads the report. With {@code
 * -Dpleach.diagnosis.folder=FOLDER}, the tests also save the reports for a reader.
 */
@Tag("long")
class DiagnosisTest extends HostFixture {
  private static final String VALUE = "confidential value";

  private final List<String> secrets =
      new ArrayList<>(List.of(VALUE, database(owner).address(), created.recoveryInvite().link()));
  private String testName = "";

  @BeforeEach
  void rememberName(TestInfo test) {
    testName = test.getTestMethod().orElseThrow().getName();
  }

  private static void write(TestDevice device, Object id) {
    notes(device).insertOne(Document.of("_id", id, "text", VALUE));
  }

  private TestDevice addMember(String name, Role role, String... patterns) {
    Invite invite = invite(name, role);
    secrets.add(invite.link());
    TestDevice device = network.device(name);
    device.pleach().join(invite, "phone", List.of(patterns)).setName("db");
    network.settle();
    return device;
  }

  private TestDevice addWriter(String name) {
    return addMember(name, Role.WRITE, "*");
  }

  /** Returns a report, and checks the rules that apply to every report. */
  private Diagnosis diagnose(TestDevice device) {
    network.pass(Duration.ofSeconds(10));
    long writes = device.writeCount();
    Diagnosis report = device.pleach().diagnose();
    assertThat(device.writeCount()).as("the commits of the store").isEqualTo(writes);
    assertThat(report.toText() + report.toJson()).doesNotContain(secrets);
    assertThat(Document.parse(report.toJson())).isEqualTo(report.toDocument());
    String folder = System.getProperty("pleach.diagnosis.folder");
    if (folder != null) {
      try {
        Files.writeString(
            Path.of(folder, testName + "-" + device.name() + ".txt"), report.toText());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return report;
  }

  private static Write assertOnlyWrite(Diagnosis report, State state, String reason, String id) {
    assertThat(report.writes()).as(report.toText()).hasSize(1);
    Write write = report.writes().get(0);
    assertThat(write.state()).isEqualTo(state);
    assertThat(write.reason()).isEqualTo(reason);
    assertThat(write.database()).isEqualTo("db");
    assertThat(write.collection()).contains("notes");
    assertThat(write.id()).contains(Value.of(id));
    assertThat(report.toText()).contains(reason, "_id \"" + id + "\"");
    return write;
  }

  @Test
  void diagnose_allIsSynced_listsOnlyVersionsAndPeers() throws IOException {
    TestDevice bob = addWriter("bob");
    write(bob, "a");
    network.settle();

    Document report = diagnose(bob).toDocument();

    for (String list : List.of("writes", "collections", "problems", "pendingRemovals")) {
      assertThat(report.list(list)).as(list).contains(List.of());
    }
    assertThat(report.bool("databases.0.isSaved")).contains(true);
    assertThat(report.text("peers.0.device")).contains("owner");
    assertThat(report.bool("peers.0.isConnected")).contains(true);
    assertThat(Files.readString(Path.of(System.getProperty("pleach.root", "../.."), "pom.xml")))
        .contains("<version>" + report.text("versions.pleach").orElseThrow() + "</version>");
  }

  @Test
  void diagnose_noPeerForDays_namesTheUnsentDocumentAfterARestart() {
    TestDevice bob = addWriter("bob");
    network.partition(bob);
    Instant written = bob.now();
    write(bob, "late");
    bob.stop();
    network.pass(Duration.ofDays(3));
    bob.start();

    Diagnosis report = diagnose(bob);

    Write write = assertOnlyWrite(report, State.UNSENT, "no_route", "late");
    assertThat(write.device()).contains("bob (phone) on this device");
    assertThat(write.since().orElseThrow())
        .isBetween(written.minusSeconds(60), written.plusSeconds(1));
    assertThat(report.toText()).contains("3 days ago");
  }

  @Test
  void diagnose_applicationIsSetOffline_namesTheSetting() {
    TestDevice bob = addWriter("bob");
    bob.pleach().setOnline(false);
    write(bob, "a");
    assertOnlyWrite(diagnose(bob), State.UNSENT, "offline", "a");
  }

  @Test
  void diagnose_hostIsFull_namesTheRefusedDocument() {
    TestDevice smallHost = newHost("small host", 20_000);
    hostAt(database(owner), smallHost);
    byte[] scan = new byte[30_000];
    new Random(1).nextBytes(scan);
    notes(owner).insertOne(Document.of("_id", "large", "scan", scan));

    assertOnlyWrite(diagnose(owner), State.REFUSED, "quota", "large");
    assertThat(diagnose(smallHost).writes())
        .extracting(Write::reason)
        .containsExactly("refused_here");
  }

  @Test
  void diagnose_diskIsFull_namesTheStoreAndTheSender() {
    TestDevice bob = addWriter("bob");
    bob.fillDisk();
    notes(owner).updateOne(Filter.eq("_id", "first"), Update.set("text", VALUE));
    network.pass(Duration.ofMinutes(5));

    Diagnosis report = diagnose(bob);

    assertThat(assertOnlyWrite(report, State.REFUSED, "refused_here", "first").device())
        .contains("owner");
    assertThat(report.toDocument().text("problems.0.kind")).contains("store_failed");
    assertThat(report.toText()).contains("noticed 5 minutes ago");
  }

  @Test
  void diagnose_authorWasRemoved_bothSidesNameTheWrite() {
    TestDevice bob = addWriter("bob");
    TestDevice carol = addWriter("carol");
    network.partition(owner);
    write(bob, "late");
    members(owner).revoke("bob");
    network.settle();
    heal();

    assertThat(notes(carol).findById("late")).isEmpty();
    assertThat(assertOnlyWrite(diagnose(carol), State.HIDDEN, "author_revoked", "late").device())
        .contains("bob (phone)");
    assertOnlyWrite(diagnose(bob), State.REFUSED, "writes_revoked", "late");
    assertThat(diagnose(owner).toText()).contains("removed or signed out");

    members(owner).acceptWrites("bob");
    network.settle();
    assertThat(carol.pleach().diagnose().writes()).isEmpty();
  }

  @Test
  void diagnose_demotedAdminChangesAProtectedField_namesTheRule() {
    database(owner).setRules("notes", CollectionRules.NONE.withField("price", Role.ADMIN));
    TestDevice bob = addMember("bob", Role.ADMIN, "*");
    network.partition(owner);
    members(owner).grant("bob", Role.WRITE, List.of());
    notes(bob).updateOne(Filter.eq("_id", "first"), Update.set("price", VALUE));
    heal();

    assertOnlyWrite(diagnose(owner), State.HIDDEN, "rule_violated", "first");
  }

  @Test
  void diagnose_connectionEndsInATransaction_namesTheWaitingDocument() {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      team.transfer(bob);
      team.meetUntilWaiting(bob, team.ann);
      team.ann.restart();
      team.network.pass(Duration.ofSeconds(10));

      List<Write> writes = diagnose(team.ann).writes();

      assertThat(writes).hasSize(1);
      Write write = writes.get(0);
      assertThat(write.reason()).isEqualTo("transaction_incomplete");
      assertThat(write.id()).contains(Value.of("x"));
      assertThat(write.device()).contains("bob");
      assertThat(write.remedy())
          .contains(write.collection().equals(Optional.of("till")) ? "'bank'" : "'till'");
    }
  }

  @Test
  void diagnose_collectionWasDropped_namesTheCollection() {
    TestDevice bob = addWriter("bob");
    database(owner).dropCollectionEverywhere("notes");
    network.settle();

    assertThat(diagnose(bob).writes())
        .extracting(write -> write.reason() + " " + write.collection().orElseThrow())
        .containsExactly("collection_dropped notes");
  }

  @Test
  void diagnose_collectionIsNotSelected_namesThePatterns() {
    Document report = diagnose(addMember("bob", Role.WRITE, "other*")).toDocument();

    assertThat(report.text("collections.0.collection")).contains("notes");
    assertThat(report.text("collections.0.reason")).contains("not_synced");
  }

  @Test
  void diagnose_collectionWasEvicted_namesTheEviction() {
    TestDevice bob = addWriter("bob");
    assertThat(database(bob).evictCollection("notes", UnsentChanges.KEEP)).isTrue();

    assertThat(diagnose(bob).toText()).contains("\"notes\": evicted");
  }

  @Test
  void diagnose_memberIsLimitedToACollection_namesTheLimit() {
    assertThat(diagnose(add("bob", Role.WRITE, "notes")).toText())
        .contains("limited to the collections [notes]");
  }

  @Test
  void diagnose_subscriberReachesOnlyTheHost_namesTheFilterWithoutItsValues() {
    hostAt(database(owner), host);
    TestDevice bob = addMember("bob", Role.WRITE);
    bob.pleach().setScansHosts(false);
    database(bob).subscriptions("notes").subscribe("mine", Filter.eq("text", VALUE));
    network.settle();
    owner.stop();

    Document report = diagnose(bob).toDocument();

    assertThat(report.text("collections.0.reason")).contains("subscriptions_only");
    assertThat(report.text("collections.0.coverage")).contains("peer_cannot_filter");
  }

  @Test
  void diagnose_nobodyDownloadsAPhoto_namesItsDocument() throws IOException {
    TestDevice bob = addWriter("bob");
    attach(bob, "receipt");
    network.settle();

    Write write = assertOnlyWrite(diagnose(bob), State.UNSENT, "attachment_not_fetched", "receipt");
    assertThat(write.subject()).isEqualTo(Diagnosis.Subject.ATTACHMENT);
  }

  @Test
  void diagnose_noDeviceReadsTheFolder_namesTheFolder() {
    TestDevice bob = addWriter("bob");
    network.cloudFolder("file:///drive/notes");
    network.partition(bob);
    bob.pleach().syncThrough("file:///drive/notes");
    write(bob, "a");
    network.pass(Duration.ofMinutes(1));

    assertOnlyWrite(diagnose(bob), State.UNSENT, "folder_not_read", "a");
  }

  @Test
  void diagnose_inviteHasExpired_namesTheInvite() {
    Invite invite = invite("bob", Role.WRITE);
    secrets.add(invite.link());
    network.pass(Duration.ofDays(9));
    TestDevice bob = join(network.device("bob"), invite);

    Document report = diagnose(bob).toDocument();

    assertThat(report.text("databases.0.reason")).contains("invite_expired");
    assertThat(report.text("databases.0.role")).contains("none");
  }

  @Test
  void diagnose_databaseIsLeftOffline_listsThePendingRemoval() {
    TestDevice bob = addWriter("bob");
    network.partition(bob);
    write(bob, "a");
    bob.pleach().leaveDatabase(database(bob).id());

    Document report = diagnose(bob).toDocument();

    assertThat(report.text("pendingRemovals.0.database")).contains("db");
    assertThat(report.text("pendingRemovals.0.reason")).contains("no_peer");
    assertThat(report.text("writes.0.state")).contains("unsent");
  }

  @Test
  void diagnose_collectionIsEvictedOffline_stillNamesItsUnsentDocument() {
    TestDevice bob = addWriter("bob");
    network.partition(bob);
    write(bob, "a");
    database(bob).evictCollection("notes", UnsentChanges.KEEP);

    Diagnosis report = diagnose(bob);

    assertOnlyWrite(report, State.UNSENT, "no_route", "a");
    assertThat(report.toDocument().text("pendingRemovals.0.collection")).contains("notes");
  }

  @Test
  void diagnose_manyWritesWithLongIds_isBoundedAndKeepsEachReason() {
    addWriter("bob");
    database(owner).createCollection("old").insertOne(Document.of("_id", 1));
    database(owner).dropCollectionEverywhere("old");
    network.settle();
    network.partition(owner);
    notes(owner)
        .insertMany(
            IntStream.range(0, 1_000)
                .mapToObj(i -> Document.of("_id", i + "x".repeat(900)))
                .toList());

    Diagnosis report = diagnose(owner);

    assertThat(report.writes()).hasSize(Diagnosis.WRITES_MAX);
    assertThat(report.writes().get(0).reason()).isEqualTo("collection_dropped");
    assertThat(report.omittedWrites()).isEqualTo(1_001 - Diagnosis.WRITES_MAX);
    assertThat(report.toJson()).hasSizeLessThan(150_000);
    assertThat(report.toText()).contains("and 801 more");
  }

  @Test
  void diagnose_otherCollectionsHaveManyUnsentWrites_stillListsTheOnlyNote() {
    addWriter("bob");
    network.partition(owner);
    for (String log : List.of("log 1", "log 2", "log 3")) {
      database(owner)
          .createCollection(log)
          .insertMany(IntStream.range(0, 210).mapToObj(i -> Document.of("_id", i)).toList());
    }
    write(owner, "mine");

    assertThat(diagnose(owner).toText()).contains("_id \"mine\"");
  }

  @Test
  void diagnose_unsentErasure_namesNoDocument() {
    addWriter("bob");
    network.partition(owner);
    notes(owner).eraseById("first");

    assertThat(diagnose(owner).writes())
        .extracting(Write::subject)
        .containsExactly(Diagnosis.Subject.ERASURE);
  }

  @Test
  void diagnose_hostRefusesWhatAMemberHas_namesTheDocumentUntilTheHostingEnds() {
    TestDevice smallHost = newHost("small host", 20_000);
    hostAt(database(owner), smallHost);
    addWriter("bob");
    byte[] scan = new byte[30_000];
    new Random(1).nextBytes(scan);
    notes(owner).insertOne(Document.of("_id", "large", "scan", scan));
    network.pass(Duration.ofMinutes(10));
    assertOnlyWrite(diagnose(owner), State.REFUSED, "refused_by_peer", "large");

    database(owner).stopHostingAt(smallHost.address().text(), "user", UnsentChanges.DISCARD);

    assertThat(diagnose(owner).writes()).isEmpty();
  }

  @Test
  void toText_idsWithControlCharactersAndLinks_showsNeither() {
    network.partition(owner);
    write(owner, "a\u001b[2J\u009b\nb");
    write(owner, created.recoveryInvite().link());

    assertThat(diagnose(owner).toText())
        .doesNotContain("\u001b", "\u009b", "\nb")
        .contains("[link]");
  }

  @Test
  void guide_example_savesTheReport(@TempDir Path folder) throws IOException {
    network.partition(owner);
    write(owner, "a");
    Pleach pleach = owner.pleach();
    Path file = folder.resolve("report.txt");

    Diagnosis report = pleach.diagnose();
    Files.writeString(file, report.toText());

    assertThat(Files.readString(file)).contains("unsent: no_route", "_id \"a\"");
  }
}
