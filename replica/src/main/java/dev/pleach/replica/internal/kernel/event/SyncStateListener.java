package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.ScopeId;
import java.util.Collection;

/** Receives a notification whenever the sync state may have changed. */
public interface SyncStateListener extends ReplicaListener {
  /** Called when the state of any scope may have changed, for example after a disconnection. */
  void syncStateChanged();

  /**
   * Called very often, whenever a connection has made progress, or some scopes or their
   * confirmations may have changed. The collection is empty if no scope has changed.
   */
  default void scopeStatesChanged(Collection<ScopeId> scopes) {
    syncStateChanged();
  }
}
