package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.port.Scheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests observing all documents of a collection while a concurrent commit adds a document. */
class ObservationTest {
  private static CompletionStage<?> after(
      Scheduler lane, int tasks, Supplier<CompletionStage<?>> work) {
    return tasks == 0
        ? work.get()
        : CompletableFuture.supplyAsync(() -> after(lane, tasks - 1, work), lane::run)
            .thenCompose(stage -> stage);
  }

  /**
   * Tries several delays. One of the delays places the commit between the last page of the initial
   * scan and the end of the scan.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
  void documentThatComesWhileThoseThereAreAreShown_isShownOnce(int tasksBefore) {
    try (Node node = Node.alone()) {
      Collection notes = node.pleach().createDatabase().createCollection("notes");
      notes.insertOne(Document.of("_id", "a"));
      Scheduler lane = node.pleach().replica().scheduler();
      List<Value> shown = new CopyOnWriteArrayList<>();
      Supplier<CompletionStage<?>> observe =
          () -> notes.local().observers().observeAll((id, before, after, isLocal) -> shown.add(id));

      after(
              lane,
              1,
              () ->
                  CompletableFuture.allOf(
                      notes.insertOneAsync(Document.of("_id", "b")).toCompletableFuture(),
                      after(lane, tasksBefore, observe).toCompletableFuture()))
          .toCompletableFuture()
          .join();

      assertThat(shown).containsExactly(Value.of("a"), Value.of("b"));
    }
  }
}
