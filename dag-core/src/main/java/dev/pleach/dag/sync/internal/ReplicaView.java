package dev.pleach.dag.sync.internal;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import java.util.Collection;
import java.util.Optional;

/**
 * A read-only view of the scopes of a replica, used by its sessions. The threading and consistency
 * rules of {@link DocumentView} apply.
 */
public interface ReplicaView {
  /** Returns the scopes that this replica has joined and offers to the peer of the session. */
  Collection<? extends ScopeView> scopes();

  /**
   * Returns the total number of scopes of this replica if {@link #scopes} contains only the scopes
   * that the peer has named, and 0 otherwise. If the result is not 0, the session requests the
   * peer's scopes and emits {@link SessionOutput.ScopesNamed} and {@link
   * SessionOutput.AllScopesWanted}.
   */
  default long scopesOnRequest() {
    return 0;
  }

  /** Returns the scope with the given id from {@link #scopes}, or empty if there is none. */
  Optional<ScopeView> scope(ScopeId scope);

  /**
   * Returns the directions in which this side allows blocks to be transferred. The value must not
   * change during a session.
   */
  default Flow flow() {
    return Flow.BOTH;
  }

  /** Returns true if a scope syncs in both directions regardless of either side's {@link #flow}. */
  default boolean isTwoWay(ScopeId scope) {
    return false;
  }

  /**
   * Returns the directions that this side allows in one scope, in addition to {@link #flow}. The
   * peer is not notified of this limit. After a change, the driver must call {@link
   * PeerSession#refresh}.
   */
  default Flow flowLimit(ScopeId scope) {
    return Flow.BOTH;
  }

  /** Returns true if this side has asked the peer to list only some documents of a scope. */
  default boolean isSubscriber(ScopeId scope) {
    return false;
  }

  /**
   * Returns the current time in milliseconds since 1970-01-01T00:00Z, which the peer compares with
   * its own clock, or 0 to send no time.
   */
  default long timeOfDay() {
    return 0;
  }

  /**
   * Returns the scope from {@link #scopes} that contains blocks of the document, or empty if there
   * is none.
   */
  Optional<ScopeView> scopeOf(DocumentId document);
}
