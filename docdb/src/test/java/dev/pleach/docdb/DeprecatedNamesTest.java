package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.port.Topic;
import dev.pleach.replica.MembersHandle;
import dev.pleach.replica.PeerStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the deprecated names of renamed methods still have their original effect. */
@SuppressWarnings("deprecation")
@Tag("long")
class DeprecatedNamesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Document NOTE = Document.of("_id", "a", "n", 1);

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);
  private final Database database = alice.pleach().createDatabase();
  private final Collection notes = database.createCollection("notes");

  record Note(String id, int n) {}

  @AfterEach
  void close() {
    alice.close();
    bob.close();
    networkExecutor.shutdown();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Test
  void isClosed_returnsWhetherTheDatabaseIsPrivate() {
    Database privateDatabase = alice.pleach().createPrivateDatabase("Alice");
    assertThat(privateDatabase.isClosed()).isTrue();
    assertThat(privateDatabase.id().isClosed()).isTrue();
    assertThat(database.isClosed()).isFalse();
    assertThat(database.id().isClosed()).isFalse();
  }

  @Test
  void createClosedDatabase_createsAPrivateDatabaseWithOneKey() {
    Database created = alice.pleach().createClosedDatabase("Alice");
    assertThat(created.isPrivate()).isTrue();
    assertThat(created.members().hasKeyPerCollection()).isFalse();
  }

  @Test
  void createClosedDatabaseWithKeyPerCollection_createsAPrivateDatabaseWithSeparateKeys() {
    Database created = alice.pleach().createClosedDatabaseWithKeyPerCollection("Alice");
    assertThat(created.isPrivate()).isTrue();
    assertThat(created.members().hasKeyPerCollection()).isTrue();
  }

  @Test
  void foundDatabase_createsAPrivateDatabase() {
    MembersHandle oneKey = join(alice.pleach().replica().foundDatabase("Alice"));
    MembersHandle separateKeys = join(alice.pleach().replica().foundDatabase("Alice", true));
    assertThat(oneKey.database().isPrivate()).isTrue();
    assertThat(join(oneKey.state()).hasKeyPerCollection()).isFalse();
    assertThat(join(separateKeys.state()).hasKeyPerCollection()).isTrue();
  }

  @Test
  void commit_runsATransaction() {
    TransactionResult result =
        database.commit(transaction -> transaction.collection("notes").insertOne(NOTE));
    assertThat(result.commits()).isNotEmpty();
    assertThat(notes.findById("a")).contains(NOTE);
  }

  @Test
  void keepAndKept_setAndReturnTheSyncedCollections() {
    database.keep(List.of("notes", "jobs/*"));
    assertThat(database.syncedCollections()).containsExactlyInAnyOrder("notes", "jobs/*");
    assertThat(database.kept()).isEqualTo(database.syncedCollections());
  }

  @Test
  void dropCollectionAndCollectionsHere_evictAndListLocalCollections() {
    database.createCollection("jobs");
    assertThat(database.collectionsHere()).containsExactly("jobs", "notes");
    database.dropCollection("jobs");
    assertThat(database.collectionsHere()).containsExactly("notes");
  }

  @Test
  void awaitHere_waitsForTheInitialSync() {
    database.createCollection("jobs").insertOne(NOTE);
    notes.insertOne(NOTE);
    Database joined = bob.join(database);
    joined.setSyncedCollections(List.of());
    bob.replicateWith(alice);
    await().until(() -> joined.collectionNames().containsAll(List.of("notes", "jobs")));
    assertThat(joined.localCollections()).isEmpty();
    assertThat(joined.awaitHere("notes", TIMEOUT)).isTrue();
    assertThat(joined.collection("notes").findById("a")).contains(NOTE);
    assertThat(join(joined.awaitHereAsync("jobs", TIMEOUT))).isTrue();
    assertThat(joined.collection("jobs").findById("a")).contains(NOTE);
  }

  @Test
  void collectionsLeftOut_listsTheCollectionsOverTheLimit() {
    Database joined = bob.restartWithCollectionLimit(1).join(database);
    joined.createCollection("jobs");
    bob.replicateWith(alice);
    await().untilAsserted(() -> assertThat(joined.collectionsLeftOut()).containsExactly("notes"));
  }

  @Test
  void isHere_returnsWhetherTheAttachmentIsLocal() throws IOException {
    Attachments attachments = alice.pleach().attachments();
    Attachment attachment = attachments.put(new ByteArrayInputStream(new byte[100]), "image/png");
    assertThat(attachments.isHere(attachment)).isTrue();
    assertThat(bob.pleach().attachments().isHere(attachment)).isFalse();
  }

  @Test
  void misfits_listsTheSchemaViolations() {
    notes.insertOne(NOTE);
    notes.setSchema(Document.parse("{\"properties\": {\"n\": {\"minimum\": 2}}}"));
    assertThat(notes.misfits()).extracting(Misfit::id).containsExactly(Value.of("a"));
  }

  @Test
  void misfits_ofATypedCollection_listsTheDocumentsThatCannotBeMapped() {
    notes.insertMany(List.of(NOTE, Document.of("_id", "b", "n", "not a number")));
    assertThat(database.collection("notes", Note.class).misfits())
        .extracting(Misfit::id)
        .containsExactly(Value.of("b"));
  }

  @Test
  void forgetHistory_purgesTheHistoryAndRetainsTheContent() {
    notes.insertOne(NOTE);
    notes.updateOne(Filter.all(), Update.set("n", 2));
    notes.updateOne(Filter.all(), Update.set("n", 3));
    assertThat(notes.forgetHistory(Filter.all())).isEqualTo(1);
    assertThat(notes.history("a", "n"))
        .extracting(FieldRevision::value)
        .doesNotContain(Optional.of(Value.of(2L)));
    assertThat(notes.findById("a")).contains(Document.of("_id", "a", "n", 3));
  }

  @Test
  void saveAndMerge_exportAndImportADocument() {
    notes.insertOne(NOTE);
    Collection bobNotes = bob.join(database).createCollection("notes");
    assertThat(bobNotes.merge(notes.save("a"))).isTrue();
    assertThat(bobNotes.findById("a")).contains(NOTE);
  }

  @Test
  void via_syncsThroughRemoteStorage(@TempDir Path folder) {
    notes.insertOne(NOTE);
    Collection bobNotes = bob.join(database).createCollection("notes");
    join(alice.pleach().via("folder:" + folder).sync());
    join(bob.pleach().via("folder:" + folder).sync());
    Eventually.contains(bobNotes, NOTE);
  }

  @Test
  void trouble_returnsTheJoinFailure() {
    Members members = alice.pleach().createPrivateDatabase("Alice").members();
    Invite expired =
        members.invite(InviteTerms.of(Role.WRITE).withExpires(Optional.of(Duration.ofHours(1))));
    alice.setClockAheadBy(Duration.ofHours(2));
    Database joined = bob.pleach().join(expired);
    await()
        .untilAsserted(
            () -> assertThat(joined.members().trouble().orElse("")).contains("valid until"));
    assertThat(members.trouble()).isEmpty();
  }

  @Test
  void ownUncounted_listsTheRevokedLocalWrites() {
    Database owned = alice.pleach().createPrivateDatabase("Alice");
    Collection aliceNotes = owned.createCollection("notes");
    Invite invite = owned.members().invite(InviteTerms.of(Role.WRITE).withName("Bob"));
    Database joined = bob.pleach().join(invite);
    Collection bobNotes = joined.awaitCollection("notes", TIMEOUT);
    bobNotes.insertOne(NOTE);
    Eventually.contains(aliceNotes, NOTE);
    network.cut(alice.peerId(), bob.peerId());
    bobNotes.insertOne(Document.of("_id", "late"));
    owned.members().revoke("Bob");
    network.mend(alice.peerId(), bob.peerId());
    bob.replicateWith(alice);
    await()
        .untilAsserted(
            () ->
                assertThat(joined.members().ownUncounted())
                    .isEqualTo(Map.of("notes", List.of(Value.of("late")))));
  }

  @Test
  void meet_discoversThePeersOfTheTopic() {
    Topic topic = new Topic("deprecated names");
    try (Node carol = new Node(network)) {
      for (Node node : List.of(bob, carol)) {
        node.join(database);
        node.replicateWith(alice);
      }
      for (Node node : List.of(alice, bob, carol)) {
        assertThat(node.pleach().replica().meet(topic).topic()).isEqualTo(topic);
      }
      await()
          .untilAsserted(
              () ->
                  assertThat(join(bob.pleach().replica().status()).peers())
                      .extracting(PeerStatus::peer)
                      .contains(carol.peerId()));
    }
  }
}
