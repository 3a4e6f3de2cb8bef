package dev.pleach.replica.internal.ingest;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.sync.Delivery;
import dev.pleach.dag.sync.DeliveryResult;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.commit.StandaloneCommitter;
import dev.pleach.replica.internal.scope.Scopes;
import java.util.List;

/** The intake of a replica without the session that feeds it and the lane that it runs on. */
public final class BlockReceiverFixture {
  private final BlockReceiver receiver;

  /** Makes the intake of a member of one open scope. */
  public BlockReceiverFixture(Store store, ScopeSecret secret, SigningKey key) {
    ReplicaOptions options = ReplicaOptions.defaults();
    Scopes scopes = new Scopes();
    ScopeMembership membership = ScopeMembership.open(secret);
    scopes.add(membership);
    StandaloneCommitter parts =
        StandaloneCommitter.of(store, InMemKeyStore.of(key, key), scopes, options);
    parts.replica().join(membership);
    receiver =
        new BlockReceiver(
            parts.local(),
            scopes,
            parts.replica().events(),
            parts.committer(),
            new OrphanBuffer(options),
            new UnsignedBlockBuffer(options, parts.local().blocks()::contains),
            new RejectionCache(options.rejectedMax()));
  }

  /** Judges and stores a delivery, as the engine does on its lane. */
  public DeliveryResult ingest(Delivery delivery, PeerId from) {
    return receiver.receive(List.of(delivery), from).get(0);
  }
}
