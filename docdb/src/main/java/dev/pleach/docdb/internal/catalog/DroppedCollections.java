package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.MemberState;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Syncs the dropped collections of a private database once. Their documents return if a name is
 * used again, so an admin must know their references before a host may free any attachment. Must be
 * used only on the engine thread.
 */
final class DroppedCollections {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Replica replica;
  private final Catalogue catalogue;
  private final CatalogueScopes names;
  private final JoinedCollections joined;

  /** The scopes whose sync is running or has succeeded. */
  private final Set<ScopeId> started = new HashSet<>();

  DroppedCollections(
      Replica replica, Catalogue catalogue, CatalogueScopes names, JoinedCollections joined) {
    this.replica = replica;
    this.catalogue = catalogue;
    this.names = names;
    this.joined = joined;
  }

  CompletionStage<Void> sync(MemberState members) {
    return SequentialRunner.run(
        members.scopes(),
        secret -> {
          ScopeMembership scope = ScopeMembership.closed(secret, catalogue.database());
          return names
              .findName(scope.scopeId())
              .thenCompose(
                  name -> SequentialRunner.run(name.stream().toList(), one -> sync(one, scope)));
        });
  }

  private CompletionStage<Void> sync(String name, ScopeMembership scope) {
    ScopeId id = scope.scopeId();
    if (catalogue.contains(name)
        || joined.names().contains(name)
        || !catalogue.secrets().membership(name).scopeId().equals(id)
        || !started.add(id)) {
      return CompletableFuture.completedFuture(null);
    }
    return joined
        .runSerialized(
            name,
            () -> replica.syncStates().expectData(id).thenCompose(done -> replica.join(scope)))
        .thenCompose(
            done ->
                replica.withDeadline(
                    TIMEOUT,
                    deadline ->
                        replica
                            .awaitInSync(id)
                            .thenApply(synced -> true)
                            .applyToEither(deadline.thenApply(expired -> false), result -> result)))
        .exceptionally(failure -> false)
        .thenCompose(
            isSynced -> {
              if (!isSynced) {
                started.remove(id);
              }
              return joined.runSerialized(
                  name,
                  () ->
                      joined.names().contains(name) || !replica.hasJoined(id)
                          ? CompletableFuture.completedFuture(null)
                          : replica.leave(id));
            });
  }
}
