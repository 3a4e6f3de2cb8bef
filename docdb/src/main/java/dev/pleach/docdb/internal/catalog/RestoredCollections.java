package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.SyncStates;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Saves the edits that a reverted erasure of a collection would hide. A collection that is created
 * after an erasure has a new scope. If the erasure loses its effect, the name denotes the erased
 * scope again, so the later edits are rebased onto the restored collection. Must be used only on
 * the engine thread.
 */
final class RestoredCollections {
  private final Replica replica;
  private final DatabaseSecrets secrets;
  private final Function<DatabaseSecrets, CollectionScope> newScope;

  RestoredCollections(
      Replica replica,
      DatabaseSecrets secrets,
      Function<DatabaseSecrets, CollectionScope> newScope) {
    this.newScope = newScope;
    this.replica = replica;
    this.secrets = secrets;
  }

  /** Rebases the hidden edits onto a joined collection. Idempotent. */
  CompletionStage<Void> rebaseHiddenEdits(String name) {
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    if (!secrets.database().isPrivate() || !secrets.known().hasAll()) {
      return done;
    }
    ScopeId restored = secrets.membership(name).scopeId();
    ScopeId previous = restored;
    // The erasures of several successive scopes can be revoked.
    for (int later = 1; replica.erasures().hadErasures(previous); later++) {
      int count = secrets.timesErased().applyAsInt(name) + later;
      DatabaseSecrets hidden = secrets.withErasureCounts(_ -> count);
      ScopeId scope = hidden.membership(name).scopeId();
      previous = scope;
      DocumentIdMapper ids =
          new DocumentIdMapper(hidden.documentSecret(name), scope, replica.erasures());
      DocumentIdMapper targets =
          new DocumentIdMapper(secrets.documentSecret(name), restored, replica.erasures());
      // A document can also be hidden within the hidden scope, and then has no current id.
      BiFunction<DocumentId, List<Block>, Optional<DocumentName>> targetOf =
          (document, history) ->
              ids.findIdInHistory(document, history)
                  .or(() -> DocumentIdMapper.idOfErased(history))
                  .map(targets::originalName);
      done =
          done.thenCompose(
              _ ->
                  replica
                      .erasures()
                      .rebaseScope(
                          catalogue(),
                          hidden.membership(name),
                          restored,
                          () -> join(newScope.apply(hidden)),
                          targetOf));
    }
    return done;
  }

  /** Joins a hidden scope with its write rule. Like a dropped collection, the scope is inactive. */
  private CompletionStage<?> join(CollectionScope hidden) {
    SyncStates states = replica.internal().syncStates();
    return states
        .expectData(hidden.id())
        .thenCompose(_ -> hidden.join())
        .thenAccept(scope -> states.markInactive(scope, catalogue()));
  }

  private ScopeId catalogue() {
    return secrets.membership(Catalogue.LISTING).scopeId();
  }
}
