package dev.pleach.replica.internal;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Direction;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.engine.ReplicatorEditor;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.scope.Selection;
import dev.pleach.replica.internal.state.SyncStateService;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Provides the steps with which a host moves databases to another host (docs/spec/hosting.md). No
 * step is durable. Must be used only on the engine thread.
 */
public final class Moves {
  private final Scopes scopes;
  private final ReplicatorEditor replicators;
  private final SyncStateService syncState;

  Moves(Scopes scopes, ReplicatorEditor replicators, SyncStateService syncState) {
    this.scopes = scopes;
    this.replicators = replicators;
    this.syncState = syncState;
  }

  /**
   * Stays connected to a node, and exchanges only some scopes with the node. An existing persistent
   * replicator for the address stays unchanged.
   */
  public void connect(PeerAddress node, Set<ScopeId> selected) {
    replicators.setTemporary(node, Selection.of(selected));
  }

  /** Returns true if no replicator and no other move keeps these scopes from a peer. */
  public boolean maySync(PeerId peer, Set<ScopeId> all) {
    Selection selection = replicators.selectionFor(peer);
    return selection.direction() == Direction.BOTH && all.stream().allMatch(selection::covers);
  }

  /** Returns true if no replicator and no other move keeps any scope from a peer. */
  public boolean maySyncAll(PeerId peer) {
    return replicators.selectionFor(peer).equals(Selection.ALL);
  }

  /** Reverts {@link #connect}, and disconnects the peer that has answered at the address. */
  public void disconnect(PeerAddress node, Optional<PeerId> peer) {
    replicators.removeTemporary(node, peer);
  }

  /**
   * Freezes the matching scopes, and unfreezes all others. A frozen scope accepts and confirms
   * nothing from peers, and refuses local edits except in a member log. Peers can still read.
   */
  public void freeze(Predicate<ScopeMembership> isFrozen) {
    scopes.freeze(isFrozen);
  }

  public boolean isFrozen(ScopeId scope) {
    return scopes.isFrozen(scope);
  }

  /**
   * Starts to verify that a peer has the documents and attachments of some scopes. Each call of the
   * result runs one step, and must wait for the previous step. The verification is exact only for
   * frozen scopes, and otherwise omits the documents that change after this call.
   */
  public Supplier<CompletionStage<CopyStatus>> verifyCopy(PeerId peer, Set<ScopeId> all) {
    return syncState.newCopyVerifier(peer, all)::step;
  }
}
