package dev.pleach.replica.internal.scope;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.Flow;
import dev.pleach.dag.sync.ReplicaView;
import dev.pleach.dag.sync.ScopeView;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Direction;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Filters the replica to the scopes that one peer may see. A scope appears not to be joined if it
 * is not selected, or if it belongs to a private database of which the peer is not a member. If
 * scopes are advertised on request, the same applies to scopes that the peer has not requested.
 */
public final class SelectedReplica implements ReplicaView {
  private final StoredReplica replica;
  private final Selection selection;
  private final PublicKey peer;
  private final WallClock clock;

  /** The scopes that the peer has requested, if no other scopes are advertised to it. */
  private Optional<SortedSet<ScopeId>> requested = Optional.empty();

  public SelectedReplica(
      StoredReplica replica, Selection selection, PublicKey peer, WallClock clock) {
    this.replica = replica;
    this.selection = selection;
    this.peer = peer;
    this.clock = clock;
  }

  public Selection selection() {
    return selection;
  }

  /**
   * Restricts the visible scopes to a set, which may grow later. An empty argument removes the
   * restriction.
   */
  public void restrictTo(Optional<SortedSet<ScopeId>> visibleScopes) {
    requested = visibleScopes;
  }

  @Override
  public long scopesOnRequest() {
    return requested.isPresent() ? Math.max(1, replica.scopes().size()) : 0;
  }

  private boolean isVisible(ScopeView scope) {
    return selection.covers(scope.id())
        && (requested.isEmpty() || requested.get().contains(scope.id()))
        && replica.isVisibleTo(scope.id(), peer);
  }

  @Override
  public Collection<? extends ScopeView> scopes() {
    if (requested.isPresent()) {
      return requested.get().stream().flatMap(id -> scope(id).stream()).toList();
    }
    return selection.isAll() && !replica.isRestricted()
        ? replica.scopes()
        : replica.scopes().stream().filter(this::isVisible).toList();
  }

  @Override
  public Optional<ScopeView> scope(ScopeId scope) {
    return replica.scope(scope).filter(this::isVisible);
  }

  @Override
  public Optional<ScopeView> scopeOf(DocumentId document) {
    return replica.scopeOf(document).filter(this::isVisible);
  }

  @Override
  public Optional<Flow> flow() {
    Direction direction = selection.direction();
    return Optional.of(Flow.of(direction != Direction.PUSH, direction != Direction.PULL));
  }

  @Override
  public boolean isTwoWay(ScopeId scope) {
    return replica.isMemberLog(scope);
  }

  @Override
  public long timeOfDay() {
    return Math.max(0, clock.millis());
  }

  @Override
  public boolean servesChunks() {
    return true;
  }

  @Override
  public boolean acceptsStubs() {
    return true;
  }

  @Override
  public boolean erases() {
    return true;
  }
}
