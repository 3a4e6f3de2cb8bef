package dev.pleach.replica.internal.store;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Problem;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Dispatches internal events, first to the components of a replica in their {@link ListenerOrder},
 * and then to the observers. Must be used only on the engine thread, except to add or remove an
 * observer.
 */
public final class ReplicaEvents {
  /** Receives internal events. Each method does nothing by default. */
  public interface Listener {
    /** Called after documents have changed durably, for any cause. */
    default void changed(CommitEvent change) {}

    /** Called before a document is removed from the store, while the document can still be read. */
    default void beforeDocumentRemoved(DocumentName document) {}

    /** Called after an eviction has hidden a document, or after the document is shown again. */
    default void hiddenChanged(DocumentId document) {}

    /** Called before blocks of a document are replaced by their stubs or their originals. */
    default void beforeBlocksReplaced(DocumentId document) {}

    /** Called after blocks were durably replaced by their stubs or their originals. */
    default void blocksReplaced(ScopeId scope, List<Block> before, List<Block> after) {}

    /** Called when a document is found to be corrupt and is excluded from its scope. */
    default void documentCorrupted(ScopeId scope, DocumentId document) {}

    /** Called after chunks were imported that any document may refer to. */
    default void chunksRestored() {}

    /** Called when a peer is found to be in sync with this replica in a scope. */
    default void scopeInSync(ScopeId scope) {}

    /** Called during a step of a session that has found nothing to transfer in a scope. */
    default void peerInSync(PeerId peer, ScopeId scope) {}

    /** Called when a connection has ended or was replaced. */
    default void peerDisconnected(PeerId peer) {}

    /** Called when a peer requests a chunk of an attachment. */
    default void chunkRequested(PeerId peer) {}

    /** Called when a quota or the store has refused blocks from a peer. */
    default void quotaExceeded(PeerId peer, ScopeId scope) {}

    /** Called when the store has failed to write blocks from a peer. */
    default void deliveryFailed(ScopeId scope) {}

    /** Called when a scope has become complete or incomplete. */
    default void completenessChanged(ScopeId scope) {}

    /**
     * Called when everything that other devices have written of a scope to a remote storage has
     * been received.
     */
    default void scopeDownloaded(ScopeId scope) {}

    /** Called very often, whenever a connection, a scope or a confirmation may have changed. */
    default void syncStateChanged() {}

    /** Called when the application starts a one-time sync. */
    default void syncRequested() {}

    /**
     * Called when a one-time sync has nothing left to transfer. A component starts its delayed work
     * at once, and passes that work to the consumer, so that the sync waits.
     */
    default void syncFinishing(Consumer<CompletionStage<?>> work) {}

    /**
     * Like {@link #syncFinishing}, when a peer waits for a key or another entry in a member log.
     */
    default void keyRequested(ScopeId log, Consumer<CompletionStage<?>> work) {}

    /** Called when a peer's confirmations in a scope no longer count. */
    default void agreementWithdrawn(PeerId peer, ScopeId scope) {}

    /** Called when a peer reports that it no longer offers a scope of the session. */
    default void peerDeclined(PeerId peer, ScopeId scope) {}

    /**
     * Called when the peer of a database's replicator has reported its scopes, even if none is
     * shared.
     */
    default void replicatorAnswered(PeerId peer) {}

    /**
     * Called when a document references an attachment of this device that another scope has used.
     */
    default void attachmentCopied(ScopeId scope) {}

    /**
     * Called when a host keeps unreferenced attachments, because this admin device has other
     * documents.
     */
    default void releaseRefused(DatabaseId database) {}

    /** Called when this replica has left a scope. */
    default void scopeLeft(ScopeId scope) {}

    /** Called when this replica has joined a scope. */
    default void scopeJoined(ScopeId scope) {}

    /** Called when this replica will leave a scope as soon as the scope's changes are sent. */
    default void scopeLeaving(ScopeId scope) {}

    /** Called when a remote storage has all that this replica had of a scope after a commit. */
    default void scopeUploaded(ScopeId scope, long commitSequence) {}

    /**
     * Called when a peer durably stores everything that this replica has in a scope, except for
     * corrupt documents.
     */
    default void peerAcknowledged(PeerId peer, ScopeId scope) {}

    /**
     * Called when a peer durably stores the local version of a document that had the given number
     * of blocks.
     */
    default void peerAcknowledged(PeerId peer, DocumentId document, long blocks) {}

    /**
     * Called in a task of its own when a peer that accepts stubs has begun to share scopes with
     * this replica, so that originals can be requested from the peer. May be called again for the
     * same link when the peer shares further scopes.
     */
    default void peerLinked(PeerId peer) {}

    /** Called when a dial of a replicator has succeeded or failed. */
    default void replicatorDialEnded() {}

    /** Called when the member log of a database has been loaded into memory. */
    default void memberLogLoaded(DatabaseId database) {}

    /** Called after the changes of a member log were processed. */
    default void memberLogChanged(DatabaseId database) {}

    /** Called for a failure that must be reported to the application. */
    default void problem(Problem problem) {}
  }

  /** The components, followed by the observers. */
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  private final Set<ListenerOrder> positions = new HashSet<>();

  /**
   * Adds a component that listens for the lifetime of the replica.
   *
   * @throws IllegalStateException if the position already has a listener
   */
  public void addListener(ListenerOrder position, Listener listener) {
    if (!positions.add(position)) {
      throw new IllegalStateException(
          position + " already has a listener; add a constant to ListenerOrder");
    }
    int index = (int) positions.stream().filter(other -> other.compareTo(position) < 0).count();
    listeners.add(index, listener);
  }

  /**
   * Adds a listener to a running replica. Observers are notified after all components, in the order
   * of their registration. The application determines that order, so an observer must not depend on
   * another observer.
   */
  public void addObserver(Listener observer) {
    listeners.add(observer);
  }

  public void removeObserver(Listener observer) {
    listeners.remove(observer);
  }

  public void publish(CommitEvent change) {
    for (Listener listener : listeners) {
      listener.changed(change);
    }
  }

  public void report(Problem problem) {
    notifyListeners(listener -> listener.problem(problem));
  }

  public void notifyListeners(Consumer<Listener> event) {
    listeners.forEach(event);
  }
}
