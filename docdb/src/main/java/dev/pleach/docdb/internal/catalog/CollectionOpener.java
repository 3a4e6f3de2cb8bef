package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.internal.catalog.JoinedCollections.Origin;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.docdb.internal.store.KnownSecrets;
import dev.pleach.docdb.internal.subscription.CollectionEvaluator;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.FilterEvaluator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Creates and opens the collections of a database, for the application and for peers. Thread-safe.
 */
public final class CollectionOpener {
  private final Replica replica;
  private final EngineInvoker executor;
  private final Catalogue catalogue;
  private final JoinedCollections joined;
  private final CollectionStates states;
  private final CollectionSelector selector;
  private final DatabaseSecrets secrets;

  CollectionOpener(
      Replica replica,
      EngineInvoker executor,
      Catalogue catalogue,
      JoinedCollections joined,
      CollectionStates states,
      CollectionSelector selector) {
    this.replica = replica;
    this.executor = executor;
    this.catalogue = catalogue;
    this.joined = joined;
    this.states = states;
    this.selector = selector;
    secrets = catalogue.secrets();
  }

  /** Opens a collection, and makes the collection local if necessary. */
  public CompletionStage<LocalCollection> open(String name) {
    return joined.opened(name).orElseGet(() -> executor.compose(() -> requestCollection(name)));
  }

  private CompletionStage<LocalCollection> requestCollection(String name) {
    Optional<LocalCollection> erased = joined.withUnreadReset(name);
    if (erased.isPresent() && !states.isListed(name)) {
      return CompletableFuture.completedFuture(erased.get());
    }
    if (!states.isListed(name) && catalogue.isDropped(name)) {
      throw ApiBridge.newDroppedCollectionException(name);
    }
    states.requireListed(name);
    return states.isLocalCollection(name)
        ? joined.open(name)
        : selector.joinWithinLimit(name, Origin.REMOTE).thenCompose(_ -> requestCollection(name));
  }

  /** Creates or opens a collection. Completes with a closed collection for a dropped name. */
  public CompletionStage<LocalCollection> create(String name) {
    return unlessDropped(
        name,
        () ->
            joinAndList(name, () -> addToList(name))
                // The drop may arrive during the creation.
                .thenCompose(_ -> unlessDropped(name, () -> open(name))));
  }

  private CompletionStage<LocalCollection> unlessDropped(
      String name, Supplier<CompletionStage<LocalCollection>> work) {
    return executor.compose(
        () ->
            catalogue.isDropped(name)
                ? CompletableFuture.completedFuture(joined.createDropped(name))
                : work.get());
  }

  /** Lists a dropped collection again, and opens the collection. */
  public CompletionStage<LocalCollection> restore(String name) {
    return executor
        .compose(
            () -> {
              boolean isDropped = catalogue.isDropped(name);
              if (!states.exists(name) && !isDropped) {
                throw ApiBridge.newUnknownCollectionException(name);
              }
              return joinAndList(
                  name,
                  () ->
                      isDropped
                          ? addToList(name).thenCompose(_ -> catalogue.restore(name))
                          : addToList(name));
            })
        .thenCompose(_ -> open(name));
  }

  /**
   * Joins a collection and then lists it. Joining comes first, so that a call that exceeds the
   * collection limit writes nothing to the catalogue.
   */
  private CompletionStage<Void> joinAndList(String name, Supplier<CompletionStage<Void>> list) {
    if (states.isLocalCollection(name)) {
      return list.get();
    }
    if (!secrets.known().has(name)) {
      throw KnownSecrets.limitedReaderException();
    }
    boolean wasJoined =
        replica.internal().syncStates().isSyncing(secrets.membership(name).scopeId());
    return selector
        .joinWithinLimit(name, originOf(name))
        .thenCompose(_ -> list.get())
        .thenRun(() -> selector.decideIfTentative(name))
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                replica.scheduler().run(() -> selector.undoJoinUnlessListed(name, wasJoined));
              }
            });
  }

  private Origin originOf(String name) {
    if (catalogue.contains(name)) {
      return Origin.REMOTE;
    }
    boolean isNew =
        joined.isDelivered(Catalogue.LISTING)
            && replica.internal().historyOnLane(catalogue.entryId(name)).isEmpty();
    return isNew ? Origin.CREATED : Origin.TENTATIVE;
  }

  private CompletionStage<Void> addToList(String name) {
    return catalogue.add(name, () -> joined.isDelivered(Catalogue.LISTING));
  }

  /** Opens an evaluator if a scope belongs to a local collection. */
  CompletionStage<Optional<FilterEvaluator>> openEvaluator(ScopeId scope, Runnable onClose) {
    return executor.compose(
        () ->
            states
                .localNameOf(scope)
                .map(
                    name ->
                        joined
                            .open(name)
                            .thenApply(
                                open ->
                                    Optional.<FilterEvaluator>of(
                                        new CollectionEvaluator(
                                            open.scope(),
                                            open.indexes(),
                                            replica,
                                            executor,
                                            () -> !states.isIncomplete(name),
                                            onClose))))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
  }

  /**
   * Adds a replicator for the given collections. The catalogue is replicated too, because otherwise
   * the peer would not learn that the collections exist.
   */
  public CompletionStage<Void> replicate(
      PeerAddress peer, List<String> names, Optional<Direction> direction) {
    Set<ScopeId> scopes = new HashSet<>();
    for (String name : names) {
      states.requireListed(name);
      ScopeMembership membership = secrets.membership(name);
      scopes.add(membership.scopeId());
      // A leaving database still syncs its member log after its collections were left.
      membership
          .closedDatabase()
          .ifPresent(id -> scopes.add(ScopeMembership.memberLog(id).scopeId()));
    }
    if (!scopes.isEmpty()) {
      scopes.add(catalogue.scope());
    }
    return SequentialRunner.run(
            names.stream().filter(name -> !states.isLocalCollection(name)).toList(),
            name -> open(name).thenAccept(_ -> {}))
        .thenCompose(
            _ ->
                direction.isPresent()
                    ? replica.addReplicator(peer, scopes, direction.get())
                    : replica.addReplicator(peer, scopes));
  }
}
