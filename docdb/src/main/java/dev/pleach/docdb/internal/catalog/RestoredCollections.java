package dev.pleach.docdb.internal.catalog;

import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Saves the local edits that a reverted erasure of a collection would hide. A collection that is
 * created after an erasure has a new scope. If the erasure loses its effect, the name denotes the
 * erased scope again, so each device rebases its own edits onto the restored collection. Must be
 * used only on the engine thread.
 */
final class RestoredCollections {
  private final Replica replica;
  private final DatabaseSecrets secrets;

  RestoredCollections(Replica replica, DatabaseSecrets secrets) {
    this.replica = replica;
    this.secrets = secrets;
  }

  /** Rebases the hidden edits onto a joined collection, once for each revert of its erasure. */
  CompletionStage<Void> rebaseHiddenEdits(CollectionScope restored) {
    if (!replica.erasures().hadErasures(restored.id())
        || !secrets.database().isPrivate()
        || !secrets.known().hasAll()) {
      return CompletableFuture.completedFuture(null);
    }
    String name = restored.name();
    int next = secrets.timesErased().applyAsInt(name) + 1;
    DatabaseSecrets hidden = secrets.withErasureCounts(_ -> next);
    ScopeMembership scope = hidden.membership(name);
    DocumentIdMapper ids =
        new DocumentIdMapper(hidden.documentSecret(name), scope.scopeId(), replica.erasures());
    return replica
        .erasures()
        .rebaseScope(
            scope,
            restored.id(),
            (document, history) ->
                ids.findIdInHistory(document, history).map(restored.idMapper()::originalName));
  }
}
