package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;

/** Receives the confirmations that peers and remote storages have the local changes. */
public interface AcknowledgementListener extends ReplicaListener {
  /**
   * Called when a peer durably stores everything that this replica has in a scope, except for
   * corrupt documents.
   */
  default void peerAcknowledged(PeerId peer, ScopeId scope) {}

  /**
   * Called when a peer durably stores the local version of a document that had the given number of
   * blocks.
   */
  default void peerAcknowledged(PeerId peer, DocumentId document, long blocks) {}

  /** Called when a remote storage has all that this replica had of a scope after a commit. */
  default void scopeUploaded(ScopeId scope, long commitSequence) {}

  /** Like {@link #scopeUploaded}, for a folder on this device that no other device has read yet. */
  default void scopeWrittenToLocalFolder(ScopeId scope, long commitSequence) {}

  /** Called when a peer's confirmations in a scope no longer count. */
  default void agreementWithdrawn(PeerId peer, ScopeId scope) {}
}
