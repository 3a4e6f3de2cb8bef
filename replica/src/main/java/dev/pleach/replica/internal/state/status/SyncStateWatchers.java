package dev.pleach.replica.internal.state.status;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.internal.kernel.event.AcknowledgementListener;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.event.MemberLogListener;
import dev.pleach.replica.internal.kernel.event.ProblemListener;
import dev.pleach.replica.internal.kernel.event.ScopeListener;
import dev.pleach.replica.internal.kernel.event.SyncStateListener;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Notifies the watchers of a database when the sync state of that database may have changed. An
 * event that names no scope concerns all watchers. Watchers can be added and removed on any thread,
 * and are called on the engine thread.
 */
public final class SyncStateWatchers
    implements AcknowledgementListener,
        CommitListener,
        MemberLogListener,
        ProblemListener,
        ScopeListener,
        SyncStateListener {
  private final LocalStore local;
  private final Scopes scopes;
  private final Function<ScopeMembership, Optional<ScopeId>> commonScopes;

  /** The watchers by the common scope of their database. The empty key watches all databases. */
  private final Map<Optional<ScopeId>, List<Runnable>> watchers = new LinkedHashMap<>();

  public SyncStateWatchers(
      LocalStore local, Scopes scopes, Function<ScopeMembership, Optional<ScopeId>> commonScopes) {
    this.local = local;
    this.scopes = scopes;
    this.commonScopes = commonScopes;
  }

  /** Adds a watcher of the database with a common scope, or of all databases. */
  public synchronized Subscription add(Optional<ScopeId> commonScope, Runnable watcher) {
    watchers.computeIfAbsent(commonScope, _ -> new ArrayList<>()).add(watcher);
    return () -> remove(commonScope, watcher);
  }

  private synchronized void remove(Optional<ScopeId> commonScope, Runnable watcher) {
    watchers.computeIfPresent(
        commonScope, (_, all) -> all.remove(watcher) && all.isEmpty() ? null : all);
  }

  private synchronized boolean isEmpty() {
    return watchers.isEmpty();
  }

  private synchronized List<Runnable> listAll() {
    List<Runnable> all = new ArrayList<>();
    watchers.values().forEach(all::addAll);
    return all;
  }

  private synchronized List<Runnable> listFor(Optional<ScopeId> commonScope) {
    return List.copyOf(watchers.getOrDefault(commonScope, List.of()));
  }

  /**
   * A scope that is not joined is in no summary, and a scope of no known database may be in any.
   */
  private void notifyAbout(ScopeId scope) {
    if (isEmpty()) {
      return;
    }
    listFor(Optional.empty()).forEach(Runnable::run);
    if (scopes.find(scope).isPresent()) {
      Optional<ScopeId> common = scopes.commonScopeOf(scope, commonScopes);
      (common.isPresent() ? listFor(common) : listAll()).forEach(Runnable::run);
    }
  }

  @Override
  public void syncStateChanged() {
    listAll().forEach(Runnable::run);
  }

  @Override
  public void scopeStatesChanged(Collection<ScopeId> changed) {
    changed.forEach(this::notifyAbout);
  }

  @Override
  public void changed(CommitEvent change) {
    notifyAbout(change.scope());
  }

  @Override
  public void problem(Problem problem) {
    problem.scope().ifPresentOrElse(this::notifyAbout, this::syncStateChanged);
  }

  @Override
  public void peerAcknowledged(PeerId peer, DocumentId document, long blocks) {
    if (!isEmpty()) {
      local.name(document).ifPresent(name -> notifyAbout(name.scope()));
    }
  }

  @Override
  public void memberLogChanged(DatabaseId database) {
    notifyAbout(ScopeMembership.memberLog(database).scopeId());
  }

  @Override
  public void scopeLeft(ScopeId scope) {
    syncStateChanged();
  }
}
