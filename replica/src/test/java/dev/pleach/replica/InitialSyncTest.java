package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the wait for the first sync of a scope. */
class InitialSyncTest {
  private static final ScopeMembership SCOPE = InstrumentedDevice.SCOPE;
  private static final int TASKS_PER_SYNC_MAX = 30;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void awaitInSync_peerReportedTheScopeEmptyBeforeTheJoin_waitsForTheDocuments(boolean allScopes) {
    for (int tasks = 0; tasks < TASKS_PER_SYNC_MAX; tasks++) {
      assertThat(countDocumentsWhenInSync(tasks, allScopes))
          .as("the wait began %d tasks after the join", tasks)
          .isCompletedWithValue(1);
    }
  }

  @Test
  void awaitInSync_equalScopeLeftAndJoinedAgain_completesWithoutATimer() {
    ManualScheduler scheduler = new ManualScheduler();
    InMemNetwork network = InMemNetwork.on(scheduler::run);
    InstrumentedDevice server = new InstrumentedDevice(scheduler, network, 1);
    InstrumentedDevice phone = new InstrumentedDevice(scheduler, network, 2);
    scheduler.await(phone.replica.connect(server.address()));
    scheduler.await(phone.replica.leave(SCOPE.scopeId()));
    scheduler.await(phone.replica.join(SCOPE));

    CompletableFuture<Void> inSync = phone.replica.awaitInSync().toCompletableFuture();
    scheduler.runUntilIdle();

    assertThat(inSync).isCompleted();
  }

  private static CompletableFuture<Integer> countDocumentsWhenInSync(
      int tasksBeforeWait, boolean allScopes) {
    ManualScheduler scheduler = new ManualScheduler();
    InMemNetwork network = InMemNetwork.on(scheduler::run);
    InstrumentedDevice server = new InstrumentedDevice(scheduler, network, 1);
    InstrumentedDevice phone = new InstrumentedDevice(scheduler, network, 2);
    scheduler.await(phone.replica.leave(SCOPE.scopeId()));
    scheduler.await(phone.replica.connect(server.address()));
    server.write("a");

    phone.replica.join(SCOPE);
    scheduler.runTasks(tasksBeforeWait);
    CompletableFuture<Integer> count =
        (allScopes ? phone.replica.awaitInSync() : phone.replica.awaitInSync(SCOPE.scopeId()))
            .thenCompose(synced -> phone.replica.documents(SCOPE.scopeId()))
            .thenApply(documents -> documents.size())
            .toCompletableFuture();
    scheduler.advance(Duration.ofSeconds(30));
    return count;
  }
}
