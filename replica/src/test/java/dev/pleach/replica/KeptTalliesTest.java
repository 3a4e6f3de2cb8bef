package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.sketch.Symbols;
import dev.pleach.dag.sync.ScopeView;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import org.junit.jupiter.api.Test;

/**
 * Tests that the scope summary that is stored at shutdown equals a full scan of the documents, and
 * that a stale summary is never used.
 */
class KeptTalliesTest {
  /** Enough documents for the summary to include their sketch. */
  private static final int DOCUMENTS = 1_010;

  private final Store store = InMemStore.create();
  private final OneReplica one = new OneReplica(store);

  private record Seen(long documents, Sum128 digest, Symbols sketch) {}

  private Seen seen() {
    StoredReplica replica =
        new StoredReplica(
            new LocalStore(store, new ReplicaEvents()),
            new Scopes(),
            new ReplicaEvents(),
            () -> false);
    replica.resume();
    replica.join(OneReplica.SCOPE);
    ScopeView scope = replica.scope(OneReplica.ID).orElseThrow();
    return new Seen(scope.documentCount(), scope.digest(), scope.symbols(0, 64));
  }

  private boolean isKept() {
    boolean[] found = {false};
    store.states().forEach("tally/", (name, value) -> found[0] = true);
    return found[0];
  }

  @Test
  void tally_keptAtTheEnd_isThatOfAllDocuments_once() {
    for (int i = 0; i < DOCUMENTS; i++) {
      one.set("task " + i, "done", "no");
    }
    one.set("task 7", "done", "yes");
    Seen counted = seen();
    assertThat(counted.documents()).isEqualTo(DOCUMENTS);
    one.await(one.replica().closeAsync());
    assertThat(isKept()).isTrue();
    int[] bytes = {0};
    store.states().forEach("tally/", (name, value) -> bytes[0] = value.length);
    assertThat(bytes[0]).isGreaterThan(64);
    assertThat(seen()).isEqualTo(counted);
    assertThat(isKept()).isFalse();
    assertThat(seen()).isEqualTo(counted);
  }

  @Test
  void tally_ofBefore_isNotTakenForThatOfNow() {
    one.set("task", "done", "no");
    one.await(one.replica().closeAsync());
    one.crash();
    one.set("another", "done", "no");
    one.crash();
    assertThat(seen().documents()).isEqualTo(2);
    assertThat(one.await(one.replica().documentCount(OneReplica.ID))).isEqualTo(2);
  }
}
