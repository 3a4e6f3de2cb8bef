package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.dag.member.Role;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.StorageSync;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests sync through a shared folder between devices that are never online at the same time. */
class RemoteStorageSyncTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path folder;

  private final PlaintextMarkers markers = new PlaintextMarkers();
  private final Node alice = Node.isolated();
  private final Node bob = Node.isolated();

  private StorageSync syncThroughFolder(Node node) {
    return node.pleach().syncThrough("folder:" + folder.resolve("shared"));
  }

  private static void shutDown(Node node) {
    node.pleach().close();
  }

  private void writeMarkers(Database database) throws IOException {
    Collection collection = database.createCollection(markers.word("collection"));
    InputStream data =
        new ByteArrayInputStream(markers.word("photo").getBytes(StandardCharsets.US_ASCII));
    Attachment photo = alice.pleach().attachments().put(data, "text/plain");
    collection.insertOne(
        Document.of("_id", markers.word("_id"))
            .with("text", markers.word("text"))
            .with("photo", photo));
  }

  private List<String> markersInFolder() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("shared"))) {
      return files
          .filter(Files::isRegularFile)
          .flatMap(file -> markers.findIn(read(file)).stream())
          .toList();
    }
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static String readPhoto(Node node, Collection collection) throws IOException {
    Attachment photo = collection.find().first().orElseThrow().attachment("photo").orElseThrow();
    try (InputStream in = node.pleach().attachments().open(photo)) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void publicDatabase_syncsWithAttachments_andFolderContainsNoPlaintext() throws IOException {
    Database database = alice.pleach().createDatabase();
    writeMarkers(database);
    syncThroughFolder(alice);
    shutDown(alice);

    syncThroughFolder(bob);
    Collection collection = bob.join(database).awaitCollection(markers.word("collection"), TIMEOUT);
    await().until(() -> collection.countDocuments(Filter.all()) == 1);
    assertThat(readPhoto(bob, collection)).isEqualTo(markers.word("photo"));
    shutDown(bob);
    assertThat(markersInFolder()).isEmpty();
  }

  /**
   * The joining device processes the invite first. An existing member processes the invite
   * afterwards.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void privateDatabase_peersNeverConnect_canBeJoinedAndWritten(boolean usesFolderFromStart)
      throws IOException {
    if (usesFolderFromStart) {
      syncThroughFolder(alice);
    }
    Database aliceDatabase = ApiBridge.createPrivateDatabase(alice.pleach(), markers.word("Alice"));
    writeMarkers(aliceDatabase);
    Invite invite = aliceDatabase.members().invite(InviteTerms.of(Role.WRITE).withName("Bob"));
    if (!usesFolderFromStart) {
      syncThroughFolder(alice);
    }
    shutDown(alice);

    StorageSync firstSync = syncThroughFolder(bob);
    bob.pleach().join(invite);
    firstSync.sync().toCompletableFuture().join();
    Collection collectionBeforeAdmission =
        bob.pleach()
            .database(aliceDatabase.id())
            .awaitCollection(markers.word("collection"), TIMEOUT);
    firstSync.sync().toCompletableFuture().join();
    assertThatThrownBy(() -> collectionBeforeAdmission.insertOne(Document.of("_id", "too early")))
        .as("no member has received Bob's join yet")
        .isInstanceOf(NotAllowedException.class);
    shutDown(bob);

    Node restartedAlice = alice.restart();
    syncThroughFolder(restartedAlice).sync().toCompletableFuture().join();
    shutDown(restartedAlice);

    Node restartedBob = bob.restart();
    syncThroughFolder(restartedBob).sync().toCompletableFuture().join();
    Collection collection =
        restartedBob
            .database(aliceDatabase.id())
            .awaitCollection(markers.word("collection"), TIMEOUT);
    await().until(() -> collection.countDocuments(Filter.all()) == 1);
    collection.insertOne(Document.of("_id", "bob's"));
    assertThat(readPhoto(restartedBob, collection)).isEqualTo(markers.word("photo"));
    shutDown(restartedBob);

    Node aliceAtEnd = alice.restart();
    syncThroughFolder(aliceAtEnd);
    await()
        .until(
            () ->
                aliceAtEnd
                        .database(aliceDatabase.id())
                        .collection(markers.word("collection"))
                        .countDocuments(Filter.all())
                    == 2);
    shutDown(aliceAtEnd);
    assertThat(markersInFolder()).isEmpty();
  }
}
