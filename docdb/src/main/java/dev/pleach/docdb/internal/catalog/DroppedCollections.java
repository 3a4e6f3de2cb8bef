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
import java.util.function.BiFunction;

/**
 * Syncs the dropped collections of a private database on demand. Their documents return if a name
 * is used again, so an admin must know their references before a host may free any attachment or
 * delete the database. Must be used only on the engine thread.
 */
final class DroppedCollections {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Replica replica;
  private final Catalogue catalogue;
  private final CatalogueScopes names;
  private final JoinedCollections joined;

  /** The scopes whose sync is running or has succeeded. */
  private final Set<ScopeId> started = new HashSet<>();

  private boolean isMoving;

  DroppedCollections(
      Replica replica, Catalogue catalogue, CatalogueScopes names, JoinedCollections joined) {
    this.replica = replica;
    this.catalogue = catalogue;
    this.names = names;
    this.joined = joined;
  }

  CompletionStage<Void> syncOnce(MemberState members) {
    return forEach(
        members,
        (name, scope) -> !isMoving && started.add(scope.scopeId()) ? sync(name, scope) : done());
  }

  /**
   * Joins or leaves all dropped collections, so that they take part in the move to another host.
   */
  CompletionStage<Void> setJoined(MemberState members, boolean isJoined) {
    // A sync in the background must not leave a scope during the move.
    isMoving = isJoined;
    return forEach(members, isJoined ? this::join : this::leave);
  }

  private CompletionStage<Void> forEach(
      MemberState members, BiFunction<String, ScopeMembership, CompletionStage<Void>> action) {
    return SequentialRunner.run(
        members.scopes(),
        secret -> {
          ScopeMembership scope = ScopeMembership.closed(secret, catalogue.database());
          return names
              .findName(scope.scopeId())
              .thenCompose(
                  name ->
                      name.filter(one -> isDropped(one, scope))
                          .map(one -> action.apply(one, scope))
                          .orElse(done()));
        });
  }

  private boolean isDropped(String name, ScopeMembership scope) {
    return !catalogue.contains(name)
        && !joined.names().contains(name)
        && catalogue.secrets().membership(name).scopeId().equals(scope.scopeId());
  }

  private CompletionStage<Void> sync(String name, ScopeMembership scope) {
    ScopeId id = scope.scopeId();
    return join(name, scope)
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
              return isMoving ? done() : leave(name, scope);
            });
  }

  private CompletionStage<Void> join(String name, ScopeMembership scope) {
    return joined.runSerialized(
        name,
        () ->
            replica
                .syncStates()
                .expectData(scope.scopeId())
                .thenCompose(done -> replica.join(scope))
                .thenAccept(id -> {}));
  }

  private CompletionStage<Void> leave(String name, ScopeMembership scope) {
    return joined.runSerialized(
        name,
        () ->
            joined.names().contains(name) || !replica.hasJoined(scope.scopeId())
                ? done()
                : replica.leave(scope.scopeId()));
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
