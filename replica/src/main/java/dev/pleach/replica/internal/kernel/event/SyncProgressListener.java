package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;

/** Receives the events that show whether this replica is up to date in a scope. */
public interface SyncProgressListener extends ReplicaListener {
  /** Called when a peer is found to be in sync with this replica in a scope. */
  default void scopeInSync(ScopeId scope) {}

  /** Called during a step of a session that has found nothing to transfer in a scope. */
  default void peerInSync(PeerId peer, ScopeId scope) {}

  /**
   * Called when everything that other devices have written of a scope to a remote storage has been
   * received.
   */
  default void scopeDownloaded(ScopeId scope) {}

  /** Called when a scope has become complete or incomplete. */
  default void completenessChanged(ScopeId scope) {}
}
