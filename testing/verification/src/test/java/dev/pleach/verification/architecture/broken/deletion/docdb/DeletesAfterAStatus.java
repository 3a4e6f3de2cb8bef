package dev.pleach.verification.architecture.broken.deletion.docdb;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.Replica;

/** A class that violates the rules by deleting a scope without a receipt. */
public final class DeletesAfterAStatus {
  public void deleteIfSaved(Replica replica, ScopeId scope, boolean isSaved) {
    if (isSaved) {
      replica.discard(scope);
    }
  }
}
