package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.internal.store.HostingRecord;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the deletion of a hosted user on a store that fails. */
class UserDeletionTest {
  private static final HostTerms TERMS =
      new HostTerms((peer, token) -> CompletableFuture.completedFuture(Optional.empty()), 1_000, 1);

  /** The commit that decrements this counter to zero fails. */
  private final AtomicInteger commitsUntilFailure = new AtomicInteger();

  private Store newStore() {
    Store store = InMemStore.create();
    return new ForwardingStore() {
      @Override
      public Store inner() {
        return store;
      }

      @Override
      public CommitResult commit(Batch batch) {
        if (commitsUntilFailure.decrementAndGet() == 0) {
          throw new StoreException("the disk is full");
        }
        return store.commit(batch);
      }
    };
  }

  @Test
  void deleteDatabases_anyCommitFails_leavesNoJoinedDatabaseWithoutUser() {
    boolean hasFailed = true;
    for (int commit = 1; hasFailed; commit++) {
      Store store = newStore();
      try (Pleach host =
          Pleach.open(PleachOptions.builder(store, InMemKeyStore.create()).build())) {
        DatabaseId id = ApiBridge.createPrivateDatabase(host, "bob").id();
        store.commit(
            Batch.ofStates(List.of(new HostingRecord(id, "bob", 0, true, false).toState())));
        host.hostFor(TERMS);
        commitsUntilFailure.set(commit);

        Throwable failure = catchThrowable(() -> host.hosting().deleteDatabases("bob"));

        hasFailed = commitsUntilFailure.getAndSet(0) <= 0;
        assertThat(host.hosting().databasesOf("bob"))
            .as("commit %d: %s", commit, failure)
            .hasSize(host.databaseCount());
      }
    }
  }
}
