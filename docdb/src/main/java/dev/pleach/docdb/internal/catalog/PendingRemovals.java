package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.PendingRemoval;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.replica.RemovalReason;
import dev.pleach.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Evicts collections and leaves databases in the replica, and lists the requests that wait for
 * unsent changes. The label of a request is the address of the database, followed for an eviction
 * by a space and the name of the collection. Thread-safe.
 */
public final class PendingRemovals {
  private final Replica replica;

  public PendingRemovals(Replica replica) {
    this.replica = replica;
  }

  /** Deletes the documents of a collection. Completes with true unless the deletion is deferred. */
  CompletionStage<Boolean> evict(
      DatabaseId database, String collection, ScopeId scope, UnsentChanges unsent) {
    return unsent == UnsentChanges.KEEP
        ? replica.internal().leaves().discardWhenSent(scope, database.address() + " " + collection)
        : replica.discard(scope).thenApply(_ -> true);
  }

  /** Leaves a scope of a database. Does not change an earlier request for the same scope. */
  public CompletionStage<Void> leave(DatabaseId database, ScopeId scope, UnsentChanges unsent) {
    if (!replica.hasJoined(scope)) {
      return CompletableFuture.completedFuture(null);
    }
    return unsent == UnsentChanges.KEEP
        ? replica.internal().leaves().leaveWhenSent(scope, database.address()).thenAccept(_ -> {})
        : replica.leave(scope);
  }

  /** Leaves the catalogue of a database after the other leaving scopes, which need its erasures. */
  CompletionStage<Void> leaveCatalogue(DatabaseId database, ScopeId scope, UnsentChanges unsent) {
    return unsent == UnsentChanges.KEEP && replica.hasJoined(scope)
        ? replica.internal().leaves().leaveLast(scope, database.address()).thenAccept(_ -> {})
        : leave(database, scope, unsent);
  }

  /** Leaves the remaining scopes of a private database, including those that a relay stores. */
  public CompletionStage<Void> leavePrivate(DatabaseId database, UnsentChanges unsent) {
    return replica
        .internal()
        .leaves()
        .scopesOf(database)
        .thenCompose(all -> SequentialRunner.run(all, scope -> leave(database, scope, unsent)));
  }

  /** Lists the requests, each with the most specific reason of its scopes. */
  public CompletionStage<List<PendingRemoval>> list() {
    return replica
        .internal()
        .leaves()
        .labels()
        .thenCombine(replica.internal().leaves().reasons(), PendingRemovals::toRemovals);
  }

  private static List<PendingRemoval> toRemovals(
      Map<ScopeId, String> labels, Map<ScopeId, RemovalReason> reasons) {
    Map<String, Set<RemovalReason>> byLabel = new TreeMap<>();
    labels.forEach(
        (scope, label) -> {
          Set<RemovalReason> own = byLabel.computeIfAbsent(label, _ -> new TreeSet<>());
          Optional.ofNullable(reasons.get(scope)).ifPresent(own::add);
        });
    List<PendingRemoval> removals = new ArrayList<>();
    byLabel.forEach(
        (label, own) -> {
          PendingRemoval removal = parse(label);
          // A database whose own scopes are accepted waits for the eviction of a collection.
          RemovalReason reason = own.stream().findFirst().orElse(RemovalReason.NOT_ACCEPTED);
          removals.add(new PendingRemoval(removal.database(), removal.collection(), reason));
        });
    return List.copyOf(removals);
  }

  private static PendingRemoval parse(String label) {
    String[] parts = label.split(" ", 2);
    return new PendingRemoval(
        DatabaseId.parse(parts[0]), parts.length == 2 ? Optional.of(parts[1]) : Optional.empty());
  }

  /** Returns the leaving scopes of a database. */
  public CompletionStage<List<ScopeId>> scopesOf(DatabaseId database) {
    return replica
        .internal()
        .leaves()
        .labels()
        .thenApply(
            all ->
                all.entrySet().stream()
                    .filter(entry -> parse(entry.getValue()).database().equals(database))
                    .map(Map.Entry::getKey)
                    .toList());
  }

  /** Returns the names of the collections of a database whose eviction is pending, by scope. */
  public CompletionStage<Map<ScopeId, String>> collectionsOf(DatabaseId database) {
    return replica
        .internal()
        .leaves()
        .labels()
        .thenApply(
            all -> {
              Map<ScopeId, String> names = new TreeMap<>();
              all.forEach(
                  (scope, label) -> {
                    PendingRemoval removal = parse(label);
                    if (removal.database().equals(database)) {
                      removal.collection().ifPresent(name -> names.put(scope, name));
                    }
                  });
              return names;
            });
  }

  /** Waits briefly for the connected peers to accept the leaving scopes of a database. */
  public CompletionStage<Void> awaitAnswers(DatabaseId database) {
    return scopesOf(database)
        .thenCompose(
            all ->
                SequentialRunner.run(
                    all,
                    scope -> replica.internal().leaves().awaitAnswers(scope).thenAccept(_ -> {})));
  }

  /**
   * Leaves all leaving scopes of a database now. The documents of a pending eviction stay, because
   * the application has given up only their delivery.
   */
  public CompletionStage<Void> discardUnsent(DatabaseId database) {
    return replica
        .internal()
        .leaves()
        .labels()
        .thenCompose(
            all ->
                SequentialRunner.run(
                    all.entrySet().stream()
                        .filter(one -> parse(one.getValue()).database().equals(database))
                        .toList(),
                    one ->
                        parse(one.getValue()).collection().isPresent()
                            ? replica.leave(one.getKey())
                            : replica.internal().leaves().leaveNow(one.getKey())));
  }

  /** Completes when the current requests of a database have been carried out or cancelled. */
  public CompletionStage<Void> whenEnded(DatabaseId database) {
    return scopesOf(database)
        .thenCompose(all -> SequentialRunner.run(all, replica.internal().leaves()::whenEnded));
  }

  /** Completes with true if a database has a request that waits. */
  public CompletionStage<Boolean> hasAny(DatabaseId database) {
    return scopesOf(database).thenApply(all -> !all.isEmpty());
  }
}
