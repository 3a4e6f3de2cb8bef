package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the wait for the first sync of a scope. */
class InitialSyncTest {
  private static final ScopeMembership SCOPE = InstrumentedDevice.SCOPE;
  private static final int TASKS_PER_SYNC_MAX = 30;

  @Test
  void awaitInSync_peerReportedTheScopeEmptyBeforeTheJoin_waitsForTheDocuments() {
    for (int tasks = 0; tasks < TASKS_PER_SYNC_MAX; tasks++) {
      assertThat(countDocumentsWhenInSync(tasks))
          .as("the wait began %d tasks after the join", tasks)
          .isCompletedWithValue(1);
    }
  }

  private static CompletableFuture<Integer> countDocumentsWhenInSync(int tasksBeforeWait) {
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
        phone
            .replica
            .awaitInSync(SCOPE.scopeId())
            .thenCompose(synced -> phone.replica.documents(SCOPE.scopeId()))
            .thenApply(documents -> documents.size())
            .toCompletableFuture();
    scheduler.advance(Duration.ofSeconds(30));
    return count;
  }
}
