package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.Replica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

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
    catalogue
        .namesOf(page.documents())
        .forEach(name -> names.put(catalogue.secrets().membership(name).scopeId(), name));
    position = page.next();
    return page.documents().isEmpty()
        ? CompletableFuture.completedFuture(Optional.empty())
        : findName(scope);
  }

  /**
   * Visits the names whose entries have changed after a position, a page at a time. Completes with
   * the position after the last entry.
   */
  CompletionStage<Position> visitSince(
      Position from, Function<List<String>, CompletionStage<Void>> visitor) {
    return replica
        .changes(catalogue.scope(), from, ENTRIES_PER_TASK)
        .thenCompose(
            page ->
                page.documents().isEmpty()
                    ? CompletableFuture.completedFuture(from)
                    : executor
                        .compose(() -> visitor.apply(catalogue.namesOf(page.documents())))
                        .thenCompose(_ -> visitSince(page.next(), visitor)));
  }
}
