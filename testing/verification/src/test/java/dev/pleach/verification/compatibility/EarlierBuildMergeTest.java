package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real build with the former merge rules beside the current build. */
@Tag("integration")
@Tag("long")
class EarlierBuildMergeTest {
  @TempDir private Path folder;

  @Test
  void earlierBuild_showsItsFormerResult_forwardsAndPurges_andShowsTheNewResultAfterAnUpgrade()
      throws IOException {
    List<Document> expected =
        documents("'n': 6, 'log': ['first', 'last', 'end']", "[]", "new", 100, "105.00");
    try (PeerProcess earlier = start(Build.EARLIER, "a");
        PeerProcess current = start(Build.CURRENT, "b");
        PeerProcess third = start(Build.CURRENT, "c")) {
      earlier.createDatabase(false);
      earlier.insert(List.of(json("{'_id': 'fields', 'tags': ['x'], 'n': 100, 'price': 90}")));
      upsert(earlier, "fields", "{'$editText': {'note': 'old'}}");
      current.join(earlier.invite());
      current.sync();
      assertThat(current.request("syncState")).containsPattern("peersWithFormerRules=\\[\\w+]");
      editApart(earlier, current);

      // Each build must interpret the other's indexes, although only one build shows the deleted
      // element.
      upsert(current, "counter", "{'$push': {'log': 'last'}}");
      current.sync();
      upsert(earlier, "counter", "{'$push': {'log': {'$each': ['first'], '$position': 0}}}");
      upsert(earlier, "counter", "{'$push': {'log': 'end'}}");
      List<Document> former =
          documents(
              "'n': 106, 'log': ['first', 'last', 'deleted', 'end']",
              "['x', 'o']",
              "!",
              105,
              "100.00");
      earlier.awaitDocuments(former);
      current.awaitDocuments(expected);

      current.setOnline(false);
      earlier.request("purge");
      earlier.awaitDocuments(former);
      third.join(earlier.invite());
      third.awaitDocuments(expected);
    }
    try (PeerProcess upgraded = start(Build.CURRENT, "a")) {
      upgraded.awaitDocuments(expected);
    }
  }

  private static void editApart(PeerProcess earlier, PeerProcess current) throws IOException {
    String increment = upsert(current, "fields", "{'$inc': {'n': -5}}");
    current.sync();
    current.setOnline(false);
    upsert(earlier, "counter", "{'$inc': {'n': 100}, '$push': {'log': 'deleted'}}");
    earlier.delete("counter");
    upsert(earlier, "counter", "{'$inc': {'n': 5}}");
    upsert(current, "counter", "{'$inc': {'n': 1}}");

    // Within one second, the longer history counts as later.
    upsert(earlier, "fields", "{'$set': {'tags': ['x', 'o'], 'n': 100}, '$inc': {'price': 5}}");
    current.request("revert", increment);
    upsert(
        current,
        "fields",
        "{'$set': {'tags': [], 'note': 'new', 'price': {'$numberDecimal': '100.00'}}}");
    upsert(earlier, "fields", "{'$set': {'padding': [1, 2, 3, 4, 5, 6, 7, 8]}}");
    upsert(earlier, "fields", "{'$editText': {'note': 'old!'}, '$unset': {'padding': ''}}");
    current.setOnline(true);
    current.sync();
  }

  private static List<Document> documents(
      String counter, String tags, String note, int n, String price) {
    return List.of(
        json("{'_id': 'counter', " + counter + "}"),
        json(
            "{'_id': 'fields', 'tags': %s, 'note': '%s', 'n': %d, 'price': {'$numberDecimal': '%s'}}"
                .formatted(tags, note, n, price)));
  }

  private PeerProcess start(Build build, String name) throws IOException {
    return new PeerProcess(build, folder.resolve(name));
  }

  private static String upsert(PeerProcess peer, String id, String update) throws IOException {
    return peer.request("upsert", id, update.replace('\'', '"'));
  }

  private static Document json(String singleQuoted) {
    return Document.parse(singleQuoted.replace('\'', '"'));
  }
}
