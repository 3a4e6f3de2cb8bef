package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Returned;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of docs/how-to/read-and-write.md. */
class ReadAndWriteGuideTest {
  @TempDir private Path folder;

  @Test
  void examples_runInOrder_returnTheDocumentedResults() {
    try (Pleach pleach = Pleach.open(folder, options -> options.offline())) {
      Collection todos = pleach.privateDatabase("garden").createCollection("todos");
      todos.insertOne(Document.of("_id", "hedge", "title", "Cut the hedge", "hours", 3));
      todos.insertMany(
          List.of(
              Document.of("title", "Mow the lawn", "hours", 2, "tags", List.of("weekly")),
              Document.parse("{\"title\": \"Buy seeds\", \"hours\": 1}")));
      assertThat(todos.countDocuments()).isEqualTo(3);

      find(todos);
      update(todos);

      long deleted = todos.deleteMany(Filter.eq("done", true)).deletedCount();
      assertThat(deleted).isEqualTo(1);
    }
  }

  private static void find(Collection todos) {
    Document hedge = todos.findById("hedge").orElseThrow();
    String title = hedge.text("title").orElseThrow();
    Filter large = Filter.and(Filter.gte("hours", 2), Filter.ne("done", true));
    List<Document> longest = todos.find(large).sort(Sort.descending("hours")).limit(10).toList();
    long small = todos.countDocuments(Document.parse("{\"hours\": {\"$lt\": 2}}"));

    assertThat(title).isEqualTo("Cut the hedge");
    assertThat(longest).hasSize(2).startsWith(hedge);
    assertThat(small).isEqualTo(1);
  }

  private static void update(Collection todos) {
    todos.updateOne(
        Filter.eq("_id", "hedge"),
        Update.combine(Update.set("done", true), Update.push("by", "alice")));
    todos.updateOne(Filter.eq("_id", "pond"), Update.inc("hours", 1), UpdateOptions.upsert());
    Optional<Document> pond =
        todos.findByIdAndUpdate("pond", Update.inc("hours", 1), Returned.AFTER);

    assertThat(pond).contains(Document.of("_id", "pond", "hours", 2));
  }
}
