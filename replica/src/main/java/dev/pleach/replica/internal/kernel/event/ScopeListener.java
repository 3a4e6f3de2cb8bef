package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.ScopeId;

/** Receives the events about joining and leaving scopes. */
public interface ScopeListener extends ReplicaListener {
  /** Called when this replica has joined a scope. */
  default void scopeJoined(ScopeId scope) {}

  /** Called when this replica will leave a scope as soon as the scope's changes are sent. */
  default void scopeLeaving(ScopeId scope) {}

  /** Called when this replica has left a scope. */
  default void scopeLeft(ScopeId scope) {}
}
