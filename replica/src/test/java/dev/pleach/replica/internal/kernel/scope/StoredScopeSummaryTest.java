package dev.pleach.replica.internal.kernel.scope;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.ScopeView;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.StandaloneReplica;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the scope summary that is stored at shutdown equals a full scan of the documents, and
 * that a stale summary is never used.
 */
class StoredScopeSummaryTest {
  /** Enough documents for the summary to include their sketch. */
  private static final int DOCUMENTS = 1_010;

  private final Store store = InMemStore.create();
  private final StandaloneReplica device = new StandaloneReplica(store);

  private record Summary(long documents, Sum128 digest, Symbols sketch) {}

  private Summary loadSummary() {
    StoredReplica replica =
        new StoredReplica(
            new LocalStore(store, new ReplicaEvents()),
            new Scopes(),
            new ReplicaEvents(),
            () -> 0,
            () -> false);
    replica.resume(Map.of(StandaloneReplica.ID, StandaloneReplica.SCOPE));
    ScopeView scope = replica.scope(StandaloneReplica.ID).orElseThrow();
    return new Summary(scope.documentCount(), scope.digest(), scope.symbols(0, 64));
  }

  private boolean isSummaryStored() {
    boolean[] found = {false};
    store.states().forEach("tally/", (name, value) -> found[0] = true);
    return found[0];
  }

  @Test
  @Tag("long")
  void summary_storedAtShutdown_equalsFullScan() {
    for (int i = 0; i < DOCUMENTS; i++) {
      device.set("task " + i, "done", "no");
    }
    device.set("task 7", "done", "yes");
    Summary scanned = loadSummary();
    assertThat(scanned.documents()).isEqualTo(DOCUMENTS);
    device.await(device.replica().closeAsync());
    assertThat(isSummaryStored()).isTrue();
    int[] bytes = {0};
    store.states().forEach("tally/", (name, value) -> bytes[0] = value.length);
    assertThat(bytes[0]).isGreaterThan(64);
    assertThat(loadSummary()).isEqualTo(scanned);
  }

  @Test
  void summary_isStaleAfterCrash_isNotUsed() {
    device.set("task", "done", "no");
    device.await(device.replica().closeAsync());
    device.crash();
    device.set("another", "done", "no");
    device.crash();
    assertThat(loadSummary().documents()).isEqualTo(2);
    assertThat(device.await(device.replica().documentCount(StandaloneReplica.ID))).isEqualTo(2);
  }

  @Test
  void summary_storedWhenIdle_isIgnoredAfterAnyDamageOrChange() {
    device.set("task", "done", "no");
    Summary scanned = loadSummary();
    device.scheduler().advance(Duration.ofSeconds(10));
    String name = "tally/" + StandaloneReplica.ID.hex();
    byte[] intact = store.states().get(name).orElseThrow();
    for (int i = 0; i < intact.length; i++) {
      byte[] damaged = intact.clone();
      damaged[i] ^= 1;
      for (byte[] value : List.of(damaged, Arrays.copyOf(intact, i), intact)) {
        store.commit(Batch.ofStates(List.of(StateRecord.put(name, value))));
        assertThat(loadSummary()).isEqualTo(scanned);
      }
    }
    device.set("another", "done", "no");
    assertThat(loadSummary().documents()).isEqualTo(2);
  }
}
