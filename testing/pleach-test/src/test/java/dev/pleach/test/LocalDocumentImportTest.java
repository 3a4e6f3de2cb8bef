package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a database imports the bytes of the core's document class. */
class LocalDocumentImportTest {
  @Test
  void savedDocumentAndUpdates_mergeAndReachPeers() {
    try (Team team = new Team(false)) {
      Database database = team.database(team.ann);
      Collection till = database.collection("till");
      Random random = new Random(1);
      LocalDocument document = LocalDocument.create(database.id(), "till", "x", random::nextBytes);
      document.edit(editor -> editor.increment(Path.of("sum"), Value.of(1)));
      till.importDocument(document.save());

      byte[] version = document.version();
      for (int i = 0; i < 1_100; i++) {
        document.edit(editor -> editor.increment(Path.of("sum"), Value.of(1)));
      }
      LocalDocument loaded = LocalDocument.load(document.save(), random::nextBytes);
      assertThat(till.importDocument(loaded.updatesSince(version))).isTrue();
      assertThat(till.importDocument(loaded.save())).isFalse();
      assertThat(till.importDocument(loaded.updatesSince(loaded.version()))).isFalse();
      assertThat(team.sum(team.join("bob"), "till")).isEqualTo(1_201);
      assertThatThrownBy(() -> database.collection("bank").importDocument(loaded.save()))
          .hasMessageContaining("LocalDocument.create");
      till.eraseById("x");
      assertThatThrownBy(() -> till.importDocument(loaded.save())).hasMessageContaining("erased");
    }
  }
}
