package dev.pleach.replica.internal.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Problem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Tells the parts of a replica what happens in it, in the order in which they began to listen. For
 * the engine's lane alone.
 */
public final class ReplicaEvents {
  /** Told of what happens; each method that is not wanted does nothing. */
  public interface Listener {
    /**
     * Blocks of a document have become durable.
     *
     * @param from who sent them; empty if this replica's author made them
     */
    default void committed(
        ScopeId scope, DocumentId document, List<SignedBlock> added, Optional<PeerId> from) {}

    /** A document is about to leave the store, and can still be read. */
    default void removing(DocumentName document) {}

    /**
     * Documents have left the store, durably, or names of the scope were marked that had none.
     *
     * @param isErased false if the scope is being discarded: whole, and one page after the other
     */
    default void removed(ScopeId scope, List<DocumentName> documents, boolean isErased) {}

    /** A document cannot be read whole, and is left out. */
    default void damaged(ScopeId scope, DocumentId document) {}

    /** A document is whole, and is taken in again. */
    default void mended(ScopeId scope, DocumentId document) {}

    /** A document that waited for the rest of a transaction shows all that it has. */
    default void released(ScopeId scope, DocumentId document) {}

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

  public void report(Problem problem) {
    tell(any -> any.problem(problem));
  }

  public void tell(Consumer<Listener> event) {
    listeners.forEach(event);
  }
}
