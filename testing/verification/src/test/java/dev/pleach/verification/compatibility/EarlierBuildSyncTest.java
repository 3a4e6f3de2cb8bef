package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Syncs the current build with a real build of an earlier commit, in both directions.
 *
 * <p>Run .ci/earlier-build first. The script needs the full Git history, and builds the commit once
 * into target/earlier-build.
 */
@Tag("integration")
@Tag("long")
class EarlierBuildSyncTest {
  /** The number of edits of one document that each peer sends at once after reconnecting. */
  private static final int OFFLINE_INCREMENTS = 100;

  @TempDir private Path folder;

  @ParameterizedTest(name = "{0} and {1}")
  @CsvSource({"EARLIER, CURRENT", "CURRENT, EARLIER", "RECENT, CURRENT", "CURRENT, SINGLE_REMOVAL"})
  @Tag("extended")
  void syncThrough_bothBuildsWriteRecords_bothHaveEveryEdit(Build first, Build second)
      throws IOException {
    String shared = folder.resolve("shared").toString();
    String link;
    try (PeerProcess owner = new PeerProcess(first, folder.resolve("owner"))) {
      owner.createDatabase(false);
      link = owner.invite();
    }
    List<Document> written = new ArrayList<>();
    // The peers never run together, so only the folder can deliver the documents.
    for (int turn = 0; turn < 3; turn++) {
      boolean isOwner = turn % 2 == 0;
      Path data = folder.resolve(isOwner ? "owner" : "guest");
      try (PeerProcess peer = new PeerProcess(isOwner ? first : second, data)) {
        peer.request("syncThrough", shared);
        if (!isOwner) {
          peer.join(link);
        }
        peer.awaitDocuments(written);
        Document note = Document.of("_id", "turn " + turn);
        peer.insert(List.of(note));
        written.add(note);
      }
    }
  }

  @ParameterizedTest(name = "created by {0}, private: {1}")
  @CsvSource({"EARLIER, false", "EARLIER, true", "CURRENT, false", "CURRENT, true"})
  void sync_bothBuildsEdit_bothHaveEveryEdit(Build creator, boolean isPrivate) throws IOException {
    try (PeerProcess earlier = new PeerProcess(Build.EARLIER, folder.resolve("earlier"));
        PeerProcess current = new PeerProcess(Build.CURRENT, folder.resolve("current"))) {
      PeerProcess owner = creator == Build.EARLIER ? earlier : current;
      PeerProcess guest = creator == Build.EARLIER ? current : earlier;
      owner.createDatabase(isPrivate);

      joinAndReceiveExistingDocuments(owner, guest);
      editWhileConnected(owner, guest);
      current.deleteAndUndo("text");
      // Only a later edit proves that the peer has received the undo, and not just the delete.
      for (String body : List.of("milks", "milk")) {
        current.update("text", json("{'$editText': {'body': '" + body + "'}}"));
        earlier.awaitDocuments(documentsBeforeGoingOffline(3, body));
      }
      editWhileOffline(owner, guest);
      for (String id : List.of("counter", "fields", "list", "text")) {
        current.deleteAndUndo(id);
      }
      guest.setOnline(true);

      List<Document> merged =
          withUnchangedDocuments(
              "{'_id': 'counter', 'n': " + (3 + 1_010 * OFFLINE_INCREMENTS) + "}",
              "{'_id': 'fields', 'place': {'x': 5, 'y': 6}}",
              "{'_id': 'list', 'items': ['b', 'c']}",
              "{'_id': 'text', 'body': 'fresh milk and crème'}",
              "{'_id': 'new of owner'}",
              "{'_id': 'new of guest'}");
      owner.awaitDocuments(merged);
      guest.awaitDocuments(merged);

      assertThat(guest.sync()).isEqualTo("COMPLETE HERE");
      Document last = json("{'_id': 'last'}");
      guest.insert(List.of(last));
      guest.evict();
      assertThat(owner.documents()).contains(last);
    }
  }

  private static void joinAndReceiveExistingDocuments(PeerProcess owner, PeerProcess guest)
      throws IOException {
    owner.insert(documentsBeforeGoingOffline(0, ""));
    guest.join(owner.invite());
    guest.awaitDocuments(documentsBeforeGoingOffline(0, ""));
  }

  private static void editWhileConnected(PeerProcess owner, PeerProcess guest) throws IOException {
    owner.update("counter", json("{'$inc': {'n': 1}}"));
    guest.update("counter", json("{'$inc': {'n': 2}}"));
    guest.update("text", json("{'$editText': {'body': 'milk'}}"));
    owner.awaitDocuments(documentsBeforeGoingOffline(3, "milk"));
    guest.awaitDocuments(documentsBeforeGoingOffline(3, "milk"));
  }

  private static void editWhileOffline(PeerProcess owner, PeerProcess guest) throws IOException {
    guest.setOnline(false);
    owner.insert(List.of(json("{'_id': 'new of owner'}")));
    guest.insert(List.of(json("{'_id': 'new of guest'}")));
    owner.delete("old of owner");
    guest.delete("old of guest");
    owner.update("fields", json("{'$set': {'place.x': 5}}"));
    guest.update("fields", json("{'$set': {'place.y': 6}, '$unset': {'draft': ''}}"));
    owner.update("list", json("{'$pull': {'items': 'a'}}"));
    guest.update("list", json("{'$push': {'items': 'c'}}"));
    owner.update("text", json("{'$editText': {'body': 'fresh milk'}}"));
    guest.update("text", json("{'$editText': {'body': 'milk and crème'}}"));
    for (int i = 0; i < OFFLINE_INCREMENTS; i++) {
      owner.update("counter", json("{'$inc': {'n': 10}}"));
      guest.update("counter", json("{'$inc': {'n': 1000}}"));
    }

    // The edits are concurrent only if neither peer has received an edit of the other peer.
    assertThat(owner.documents()).doesNotContain(json("{'_id': 'new of guest'}"));
    assertThat(guest.documents()).doesNotContain(json("{'_id': 'new of owner'}"));
  }

  @Test
  void sync_documentOfSeveralBlocks_reachesTheEarlierBuild() throws IOException {
    try (PeerProcess earlier = new PeerProcess(Build.EARLIER, folder.resolve("earlier"));
        PeerProcess current = new PeerProcess(Build.CURRENT, folder.resolve("current"))) {
      current.createDatabase(true);
      earlier.join(current.invite());
      List<String> lines = IntStream.range(0, 300).mapToObj(i -> i + "x".repeat(1_000)).toList();
      Document large = Document.of("_id", "a", "lines", lines, "text", String.join(" ", lines));

      current.insert(List.of(large));
      earlier.awaitDocuments(List.of(large));
      earlier.update("a", json("{'$set': {'title': 'b'}}"));

      current.awaitDocuments(List.of(large.with("title", "b")));
    }
  }

  private static List<Document> documentsBeforeGoingOffline(int count, String text) {
    return withUnchangedDocuments(
        "{'_id': 'counter', 'n': " + count + "}",
        "{'_id': 'fields', 'place': {'x': 0, 'y': 0}, 'draft': true}",
        "{'_id': 'list', 'items': ['a', 'b']}",
        "{'_id': 'text', 'body': '" + text + "'}",
        "{'_id': 'old of owner'}",
        "{'_id': 'old of guest'}");
  }

  /**
   * Adds documents that no peer edits, so that the peers must find a few differences among many
   * documents.
   */
  private static List<Document> withUnchangedDocuments(String... documents) {
    return Stream.concat(
            Stream.of(documents).map(EarlierBuildSyncTest::json),
            IntStream.range(0, 200).mapToObj(i -> Document.of("_id", "unchanged " + i)))
        .toList();
  }

  private static Document json(String singleQuoted) {
    return Document.parse(singleQuoted.replace('\'', '"'));
  }
}
