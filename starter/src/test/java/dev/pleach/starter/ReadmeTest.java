package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.WatchStart;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the two examples of the README, which the code below contains verbatim, by syncing them
 * with each other.
 */
class ReadmeTest {
  private static final long SECONDS_MAX = 60;

  @TempDir private Path devices;

  @Test
  void examples_runTogether_sync() throws Exception {
    Path folder = devices.resolve("alice");
    // Example: alice
    try (Pleach pleach = Pleach.open(folder)) {
      Database garden = pleach.database("garden");
      Collection todos = garden.createCollection("todos");
      todos.updateOne(
          Filter.eq("_id", "hedge"),
          Update.combine(Update.inc("times", 1), Update.push("by", "alice")),
          UpdateOptions.upsert());

      List<Document> done =
          todos.find(Filter.gt("times", 0)).sort(Sort.descending("times")).toList();
      List<Revision> history = todos.history("hedge");
      String link = garden.invite().link(); // anyone with it may read and write
      // Example ends
      assertThat(done).hasSize(1);
      assertThat(history).hasSize(1);
      assertThat(bob(devices.resolve("bob"), link)).isEqualTo(done.get(0));
      // Example: alice
    }
    // Example ends
  }

  private static Document bob(Path folder, String link) throws Exception {
    // Example: bob
    try (Pleach pleach = Pleach.open(folder)) {
      Database garden = pleach.join(link).setName("ours"); // next time: pleach.database("ours")
      Collection todos = garden.awaitCollection("todos", Duration.ofSeconds(30));
      todos.watch(Filter.all(), WatchStart.EXISTING, event -> System.out.println(event.after()));
      // Example ends
      CompletableFuture<Document> arrived = new CompletableFuture<>();
      todos.watch(
          Filter.all(), WatchStart.EXISTING, event -> event.after().ifPresent(arrived::complete));
      return arrived.get(SECONDS_MAX, TimeUnit.SECONDS);
      // Example: bob
    }
    // Example ends
  }
}
