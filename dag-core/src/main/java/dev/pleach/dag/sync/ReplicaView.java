package dev.pleach.dag.sync;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a replica holds, as its sessions read it. Threads and consistency as for {@link
 * DocumentView}.
 */
public interface ReplicaView {
  /** Returns the scopes that this replica has joined and offers to the peer of the session. */
  Collection<? extends ScopeView> scopes();

  /**
   * Returns how many scopes this replica has, if {@link #scopes} has only those that the peer has
   * named; else 0. The session then asks the peer for its scopes, and gives {@link
   * SessionOutput.ScopesNamed} and {@link SessionOutput.AllScopesWanted}.
   */
  default long scopesOnRequest() {
    return 0;
  }

  /** Returns a scope out of {@link #scopes}, or empty. */
  Optional<ScopeView> scope(ScopeId scope);

  /**
   * Not asked for.
   *
   * @deprecated former states are not remembered
   */
  @Deprecated
  default OptionalLong agreed(PublicKey peer, DocumentId document) {
    return OptionalLong.empty();
  }

  /** Returns true if the driver of the session answers frames that ask for chunks. */
  default boolean servesChunks() {
    return false;
  }

  /**
   * Returns which way this side lets blocks go, the same for the whole session; empty to know of no
   * ways, the peer's included.
   */
  default Optional<Flow> flow() {
    return Optional.empty();
  }

  /** Returns true if blocks of a scope go both ways whatever either side's {@link #flow} is. */
  default boolean isTwoWay(ScopeId scope) {
    return false;
  }

  /** Returns true if the driver of the session obeys erasures. */
  default boolean erases() {
    return false;
  }

  /**
   * Returns what time it is, for the peer to compare with its own clock: milliseconds since
   * 1970-01-01T00:00Z, or 0 to say nothing.
   */
  default long timeOfDay() {
    return 0;
  }

  /** Returns the scope out of {@link #scopes} that a document with blocks is in, or empty. */
  Optional<ScopeView> scopeOf(DocumentId document);
}
