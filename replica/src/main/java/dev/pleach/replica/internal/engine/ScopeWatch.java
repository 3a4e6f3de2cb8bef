package dev.pleach.replica.internal.engine;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells a listener which scopes move. For the engine's lane alone. */
public final class ScopeWatch implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(ScopeWatch.class);

  private final Scopes scopes;
  private final Consumer<ScopeMembership> listener;

  public ScopeWatch(Scopes scopes, Consumer<ScopeMembership> listener) {
    this.scopes = scopes;
    this.listener = listener;
  }

  @Override
  public void committed(
      ScopeId scope, DocumentId document, List<SignedBlock> added, Optional<PeerId> from) {
    try {
      scopes.find(scope).ifPresent(listener);
    } catch (RuntimeException e) { // the blocks are durable, whatever happens here
      LOG.error("a listener of scopes failed", e);
    }
  }
}
