package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.internal.catalog.Catalogue;
import dev.pleach.docdb.internal.catalog.CollectionStates;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.docdb.internal.store.CollectionName;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.MembersHandle;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds the scopes in which this device has data of a database. These include the collections that
 * were dropped everywhere, whose documents stay in the store. Thread-safe.
 */
final class StoredScopeFinder {
  private final Replica replica;

  StoredScopeFinder(Replica replica) {
    this.replica = replica;
  }

  /** Returns the scopes that are joined or have data, without the member log. */
  CompletionStage<List<ScopeMembership>> find(JoinedDatabase database) {
    Map<ScopeId, ScopeMembership> candidates = new TreeMap<>();
    Consumer<ScopeMembership> add = scope -> candidates.put(scope.scopeId(), scope);

    return SequentialRunner.run(
            database.collectionsIfReadable().stream().toList(),
            all -> visitCatalogue(all.catalogue(), all.states(), add))
        .thenCompose(
            _ ->
                SequentialRunner.run(
                    database.members().stream().toList(), members -> visitMemberLog(members, add)))
        .thenCompose(_ -> replica.internal().leaves().findStored(candidates.keySet()))
        .thenApply(
            stored ->
                candidates.values().stream()
                    .filter(
                        scope ->
                            stored.containsKey(scope.scopeId())
                                || replica.hasJoined(scope.scopeId()))
                    .toList());
  }

  private static CompletionStage<Void> visitMemberLog(
      MembersHandle members, Consumer<ScopeMembership> visitor) {
    return members
        .state()
        .thenAccept(
            state ->
                state
                    .scopes()
                    .forEach(
                        secret ->
                            visitor.accept(ScopeMembership.closed(secret, members.database()))));
  }

  private CompletionStage<Void> visitCatalogue(
      Catalogue catalogue, CollectionStates states, Consumer<ScopeMembership> visitor) {
    DatabaseSecrets secrets = catalogue.secrets();
    visitor.accept(secrets.membership(""));
    states.localNames().forEach(name -> visitor.accept(secrets.membership(name)));
    if (!secrets.known().hasAll()) {
      return CompletableFuture.completedFuture(null);
    }
    DocumentIdMapper ids =
        new DocumentIdMapper(secrets.documentSecret(""), catalogue.scope(), replica.erasures());
    Function<DocumentId, CompletionStage<Void>> visitEntry =
        entry ->
            replica
                .history(entry)
                .thenAccept(
                    history ->
                        ids.findIdInHistory(entry, history)
                            .flatMap(CollectionName::fromId)
                            .map(secrets::membership)
                            .ifPresent(visitor));
    return replica
        .documents(catalogue.scope())
        .thenCompose(entries -> SequentialRunner.run(entries, visitEntry));
  }
}
