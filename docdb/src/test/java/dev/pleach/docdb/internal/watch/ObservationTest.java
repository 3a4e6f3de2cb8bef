package dev.pleach.docdb.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.PackageAccess;
import dev.pleach.port.Scheduler;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests observing all documents of a collection while a concurrent commit adds a document. */
class ObservationTest {
  private static CompletionStage<?> runAfterTasks(
      Scheduler scheduler, int tasks, Supplier<CompletionStage<?>> work) {
    return tasks == 0
        ? work.get()
        : CompletableFuture.supplyAsync(
                () -> runAfterTasks(scheduler, tasks - 1, work), scheduler::run)
            .thenCompose(stage -> stage);
  }

  /**
   * Tries several delays. One of the delays places the commit between the last page of the initial
   * scan and the end of the scan.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
  void observeAll_documentInsertedDuringInitialScan_isReportedOnce(int tasksBefore) {
    try (Node node = Node.isolated()) {
      Collection notes = ApiBridge.createDatabase(node.pleach()).createCollection("notes");
      notes.insertOne(Document.of("_id", "a"));
      Scheduler scheduler = node.pleach().replica().scheduler();
      List<Value> reportedIds = new CopyOnWriteArrayList<>();
      Supplier<CompletionStage<?>> observe =
          () ->
              PackageAccess.local(notes)
                  .observers()
                  .observeAll((id, before, after, isLocal) -> reportedIds.add(id));

      runAfterTasks(
              scheduler,
              1,
              () ->
                  CompletableFuture.allOf(
                      notes.insertOneAsync(Document.of("_id", "b")).toCompletableFuture(),
                      runAfterTasks(scheduler, tasksBefore, observe).toCompletableFuture()))
          .toCompletableFuture()
          .join();

      assertThat(reportedIds).containsExactly(Value.of("a"), Value.of("b"));
    }
  }

  @Test
  void changed_longIdWithKeyOfScannedRow_isReported() {
    Value scanned = Value.of("x".repeat(300) + "a");
    Value inserted = Value.of("x".repeat(300) + "b");
    List<Value> reportedIds = new CopyOnWriteArrayList<>();
    Observation observation = new Observation((id, before, after, isLocal) -> reportedIds.add(id));

    observation.reportPage(List.of(Document.of("_id", scanned)));
    observation.changed(
        inserted, FormerState.ABSENT, Optional.of(Document.of("_id", inserted)), true);

    assertThat(reportedIds).containsExactly(scanned, inserted);
  }
}
