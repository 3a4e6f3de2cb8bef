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

/** Validates and stores received blocks, without a peer session and without an engine thread. */
public final class BlockReceiverFixture {
  private final BlockReceiver receiver;

  /** Creates the receiver of a replica that has joined one public scope. */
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

  /** Validates and stores a delivery on the calling thread. */
  public DeliveryResult ingest(Delivery delivery, PeerId from) {
    return receiver.receive(List.of(delivery), from).get(0);
  }
}
