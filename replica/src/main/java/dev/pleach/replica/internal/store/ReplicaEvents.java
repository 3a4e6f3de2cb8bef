package dev.pleach.replica.internal.store;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Problem;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Tells the parts of a replica what happens in it, in the order in which they began to listen. For
 * the engine's lane alone.
 */
public final class ReplicaEvents {
  /** Told of what happens; each method that is not wanted does nothing. */
  public interface Listener {
    /** Called after documents have changed durably, for any cause. */
    default void changed(ChangeEvent change) {}

    /** A document is about to leave the store, and can still be read. */
    default void removing(DocumentName document) {}

    /** A document cannot be read whole, and is left out. */
    default void damaged(ScopeId scope, DocumentId document) {}

    /** Chunks have come that any document may name. */
    default void chunksRestored() {}

    /** A peer has the same in a scope as this replica. */
    default void agreed(ScopeId scope) {}

    /** This replica takes part in a scope from now on. */
    default void joined(ScopeId scope) {}

    /** A peer has all that is here of a scope, durably, but for damaged documents. */
    default void held(PeerId peer, ScopeId scope) {}

    /** A peer has all that was here of a document when it had so many blocks, durably. */
    default void held(PeerId peer, DocumentId document, long blocks) {}

    /** Called when a dial of a replicator has succeeded or failed. */
    default void replicatorDialEnded() {}

    /** Called when the member log of a database has been loaded into memory. */
    default void memberLogLoaded(DatabaseId database) {}

    /** Something went wrong that the application is to be told of. */
    default void problem(Problem problem) {}
  }

  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  public void listen(Listener listener) {
    listeners.add(listener);
  }

  public void ignore(Listener listener) {
    listeners.remove(listener);
  }

  public void publish(ChangeEvent change) {
    for (Listener listener : listeners) {
      listener.changed(change);
    }
  }

  public void report(Problem problem) {
    tell(any -> any.problem(problem));
  }

  public void tell(Consumer<Listener> event) {
    listeners.forEach(event);
  }
}
