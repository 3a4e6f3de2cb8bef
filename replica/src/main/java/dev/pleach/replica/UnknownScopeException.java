package dev.pleach.replica;

import dev.pleach.dag.ScopeId;

/** Thrown if the replica has not joined the scope that an operation needs. */
public final class UnknownScopeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception that names the scope. */
  public UnknownScopeException(ScopeId scope) {
    super("not a member of scope " + scope.hex() + "; join it first");
  }
}
