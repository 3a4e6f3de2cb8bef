package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.store.CollectionName;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.Replica;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Maps scopes to the names of the collections that a catalogue lists or has listed. The entries are
 * read at the first lookup, and afterwards only when they change. Must be used only on the engine
 * thread.
 */
final class CatalogueScopes {
  private static final int ENTRIES_PER_TASK = 256;

  private final Replica replica;
  private final EngineInvoker executor;
  private final Catalogue catalogue;
  private final Map<ScopeId, String> names = new HashMap<>();
  private Position position = Position.START;

  CatalogueScopes(Replica replica, EngineInvoker executor, Catalogue catalogue) {
    this.replica = replica;
    this.executor = executor;
    this.catalogue = catalogue;
  }

  /** Completes with empty if no entry of the open catalogue has the scope. */
  CompletionStage<Optional<String>> findName(ScopeId scope) {
    return names.containsKey(scope)
        ? CompletableFuture.completedFuture(Optional.of(names.get(scope)))
        : replica
            .changes(catalogue.scope(), position, ENTRIES_PER_TASK)
            .thenCompose(page -> executor.compose(() -> continueWith(page, scope)));
  }

  private CompletionStage<Optional<String>> continueWith(Changes page, ScopeId scope) {
    for (DocumentId entry : page.documents()) {
      catalogue
          .listing()
          .scope()
          .idMapper()
          .findIdInHistory(entry, replica.historyOnLane(entry))
          .flatMap(CollectionName::fromId)
          .ifPresent(name -> names.put(catalogue.secrets().membership(name).scopeId(), name));
    }
    position = page.next();
    return page.documents().isEmpty()
        ? CompletableFuture.completedFuture(Optional.empty())
        : findName(scope);
  }
}
