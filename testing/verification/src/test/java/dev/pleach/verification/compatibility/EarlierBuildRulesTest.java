package dev.pleach.verification.compatibility;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests stored rules with a writer of an earlier build, which ignores the rules. */
@Tag("integration")
@Tag("long")
class EarlierBuildRulesTest {
  @TempDir private Path folder;

  @Test
  void forbiddenWrites_haveNoEffect_alsoOnTheirDeviceAfterAnUpgrade() throws IOException {
    Document order = Document.of("_id", "a", "price", 200);
    List<Document> expected = List.of(order.with("note", "again"));
    try (PeerProcess owner = new PeerProcess(Build.CURRENT, folder.resolve("owner"));
        PeerProcess writer = new PeerProcess(Build.EARLIER, folder.resolve("writer"))) {
      owner.createDatabase(true);
      owner.request("setRules", "{\"fields\": {\"price\": \"admin\"}}");
      owner.insert(List.of(order));
      writer.join(owner.invite());
      writer.awaitDocuments(List.of(order));
      writer.update("a", Document.parse("{\"$set\": {\"price\": 1}}"));
      writer.delete("a");
      writer.insert(List.of(Document.of("_id", "a", "note", "again")));
      owner.awaitDocuments(expected);
    }
    try (PeerProcess upgraded = new PeerProcess(Build.CURRENT, folder.resolve("writer"))) {
      upgraded.awaitDocuments(expected);
    }
  }
}
