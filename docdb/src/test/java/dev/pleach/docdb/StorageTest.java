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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests sync through a shared folder between devices that are never online at the same time. */
class StorageTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path folder;

  private final Planted planted = new Planted();
  private final Node alice = Node.alone();
  private final Node bob = Node.alone();

  private StorageSync via(Node node) {
    return node.pleach().via("folder:" + folder.resolve("shared"));
  }

  private static void off(Node node) {
    node.pleach().close();
  }

  private void plant(Database database) throws IOException {
    Collection collection = database.createCollection(planted.word("collection"));
    InputStream data =
        new ByteArrayInputStream(planted.word("photo").getBytes(StandardCharsets.US_ASCII));
    Attachment photo = alice.pleach().attachments().put(data, "text/plain");
    collection.insertOne(
        Document.of("_id", planted.word("_id"))
            .with("text", planted.word("text"))
            .with("photo", photo));
  }

  private List<String> shown() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("shared"))) {
      return files
          .filter(Files::isRegularFile)
          .flatMap(file -> planted.in(read(file)).stream())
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

  private static String photo(Node node, Collection collection) throws IOException {
    Attachment photo = collection.find().first().orElseThrow().attachment("photo").orElseThrow();
    try (InputStream in = node.pleach().attachments().open(photo)) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void openDatabase_comesWholeWithItsAttachments_andTheFolderShowsNothing() throws IOException {
    Database database = alice.pleach().createDatabase();
    plant(database);
    via(alice);
    off(alice);

    via(bob);
    Collection collection =
        bob.join(database).awaitCollection(planted.word("collection"), PATIENCE);
    await().until(() -> collection.countDocuments(Filter.all()) == 1);
    assertThat(photo(bob, collection)).isEqualTo(planted.word("photo"));
    off(bob);
    assertThat(shown()).isEmpty();
  }

  /**
   * The joining device processes the invite first. An existing member processes the invite
   * afterwards.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void closedDatabase_isJoinedAndWrittenTo_thoughNobodyMeets(boolean isViaFromTheStart)
      throws IOException {
    if (isViaFromTheStart) {
      via(alice);
    }
    Database hers = alice.pleach().createClosedDatabase(planted.word("Alice"));
    plant(hers);
    Invite invite = hers.members().invite(InviteTerms.of(Role.WRITE).withName("Bob"));
    if (!isViaFromTheStart) {
      via(alice);
    }
    off(alice);

    StorageSync first = via(bob);
    bob.pleach().join(invite);
    first.sync().toCompletableFuture().join();
    Collection early =
        bob.pleach().database(hers.id()).awaitCollection(planted.word("collection"), PATIENCE);
    first.sync().toCompletableFuture().join();
    assertThatThrownBy(() -> early.insertOne(Document.of("_id", "too early")))
        .as("no member has received Bob's join yet")
        .isInstanceOf(NotAllowedException.class);
    off(bob);

    Node again = alice.restart();
    via(again).sync().toCompletableFuture().join();
    off(again);

    Node bobAgain = bob.restart();
    via(bobAgain).sync().toCompletableFuture().join();
    Collection collection =
        bobAgain.database(hers.id()).awaitCollection(planted.word("collection"), PATIENCE);
    await().until(() -> collection.countDocuments(Filter.all()) == 1);
    collection.insertOne(Document.of("_id", "bob's"));
    assertThat(photo(bobAgain, collection)).isEqualTo(planted.word("photo"));
    off(bobAgain);

    Node last = alice.restart();
    via(last);
    await()
        .until(
            () ->
                last.database(hers.id())
                        .collection(planted.word("collection"))
                        .countDocuments(Filter.all())
                    == 2);
    off(last);
    assertThat(shown()).isEmpty();
  }
}
