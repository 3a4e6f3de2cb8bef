package dev.pleach.replica.internal.feature.partial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.List;
import org.junit.jupiter.api.Test;

class EvictionCheckpointTest {
  private final ScopeId scope = ScopeId.of(new byte[32]);
  private final LocalStore local = new LocalStore(InMemStore.create(), new ReplicaEvents());

  private void storeSubscriptions(int content) {
    String name = StoreSchema.Records.PARTIAL_SCOPES + scope.hex();
    local
        .store()
        .commit(Batch.ofStates(List.of(StateRecord.put(name, new byte[] {(byte) content}))));
  }

  @Test
  void changedDocuments_earlierReleaseHasChangedTheSubscriptions_requiresAFullCheck() {
    EvictionCheckpoint checkpoint = new EvictionCheckpoint(local, scope);
    storeSubscriptions(1);
    checkpoint.save();
    assertThat(checkpoint.changedDocuments()).contains(List.of());

    storeSubscriptions(2);

    assertThat(checkpoint.changedDocuments()).isEmpty();
  }
}
