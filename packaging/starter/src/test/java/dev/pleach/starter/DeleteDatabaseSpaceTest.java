package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnsentChanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that deleting a database shrinks the SQLite file. */
@Tag("long")
class DeleteDatabaseSpaceTest {
  @TempDir Path folder;

  private static void fill(Database database) {
    Random random = new Random(1);
    List<Document> documents = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      byte[] content = new byte[500];
      random.nextBytes(content);
      documents.add(Document.of("_id", i, "content", content));
    }
    database.createCollection("notes").insertMany(documents);
  }

  private long sizeAfter(Consumer<Pleach> change) throws IOException {
    try (Pleach pleach = Pleach.open(folder, options -> options.offline())) {
      change.accept(pleach);
      pleach.compact();
    }
    return Files.size(folder.resolve("pleach.db"));
  }

  @Test
  void deleteDatabase_returnsTheStoreToWithinFivePercentOfItsFormerSize() throws IOException {
    long before = sizeAfter(pleach -> fill(pleach.publicDatabase("kept")));
    long both = sizeAfter(pleach -> fill(pleach.publicDatabase("deleted")));

    long after =
        sizeAfter(
            pleach ->
                pleach.deleteDatabase(
                    pleach.publicDatabase("deleted").id(), UnsentChanges.DISCARD));

    System.out.printf("store bytes: %d, then %d, then %d%n", before, both, after);
    assertThat(both).isGreaterThan(before * 3 / 2);
    assertThat(after).isBetween(before * 95 / 100, before * 105 / 100);
  }
}
