package dev.pleach.browser.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CollectionOpenerTest {
  private final Map<String, CompletableFuture<Collection>> openings =
      Map.of(
          "a",
          new CompletableFuture<>(),
          "b",
          new CompletableFuture<>(),
          "open",
          CompletableFuture.completedFuture(null));
  private final CollectionOpener opener =
      new CollectionOpener(in -> openings.get(in.string("collection")), Runnable::run);
  private final List<String> started = new ArrayList<>();

  private void call(String... calls) {
    for (String call : calls) {
      String[] words = call.split(" ", -1);
      Document in = Document.of("database", "d");
      opener.run(
          words[0],
          new Arguments(words.length == 1 ? in : in.with("collection", words[1])),
          () -> started.add(call));
    }
  }

  @Test
  void run_whileTextWatchWaitsForItsCollection_startsOtherWrites() {
    call("watchText a", "insert open");
    assertThat(started).containsExactly("insert open");
  }

  @Test
  void run_whileWriteWaitsForItsCollection_onlyOtherQueriesOvertake() {
    String[] later = {
      "update open", "count open", "insert b", "commitTransaction", "evictCollection a"
    };
    call("find a", "insert open", "insert a", "find open");
    call(later);
    assertThat(started).containsExactly("insert open", "find open");

    openings.get("a").complete(null);
    assertThat(started).endsWith("find a", "insert a", "update open", "count open");
    openings.get("b").complete(null);
    assertThat(started).endsWith(later);
    call("delete b");
    assertThat(started).endsWith("delete b");
  }
}
