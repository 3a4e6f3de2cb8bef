package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.PendingRemoval;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.docdb.internal.store.OpenResources;
import dev.pleach.replica.Position;
import dev.pleach.replica.Replica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Keeps all stored data of a database syncing. An <i>inactive</i> collection is stored and syncs,
 * but is not local: the collection is dropped, or the store had the collection before the
 * application has selected other collections. Must be used only on the engine thread.
 */
public final class InactiveCollections {
  private final Replica replica;
  private final EngineInvoker executor;
  private final Catalogue catalogue;
  private final CatalogueScopes knownScopes;
  private final SyncSelection selection;
  private final JoinedCollections joined;
  private final OpenResources resources;
  private final BooleanSupplier hasLeft;

  /** The latest search for stored collections. Never fails. */
  private volatile CompletionStage<Void> search = done();

  InactiveCollections(
      Replica replica,
      EngineInvoker executor,
      Catalogue catalogue,
      CatalogueScopes knownScopes,
      SyncSelection selection,
      JoinedCollections joined,
      OpenResources resources,
      BooleanSupplier hasLeft) {
    this.resources = resources;
    this.replica = replica;
    this.executor = executor;
    this.catalogue = catalogue;
    this.knownScopes = knownScopes;
    this.selection = selection;
    this.joined = joined;
    this.hasLeft = hasLeft;
  }

  /** Joins the recorded collections, and starts to search for further stored collections. */
  CompletionStage<Void> resume() {
    return SequentialRunner.run(
            selection.inactiveNames().stream().filter(catalogue.secrets().known()::has).toList(),
            this::resume)
        .thenCompose(_ -> new PendingRemovals(replica).list())
        .thenAccept(pending -> pending.forEach(this::resumeEviction))
        .thenRun(() -> startSearch(selection.searchPosition()));
  }

  /** A peer joins a dropped collection to accept its data only if the scope is marked here. */
  private void resumeEviction(PendingRemoval removal) {
    removal
        .collection()
        .filter(_ -> removal.database().equals(catalogue.database()))
        .filter(name -> catalogue.secrets().known().has(name) && !joined.names().contains(name))
        .ifPresent(
            name -> replica.internal().syncStates().markInactive(scopeOf(name), catalogue.scope()));
  }

  /**
   * The record is outdated if a crash has interrupted the eviction or erasure of the collection.
   */
  private CompletionStage<Void> resume(String name) {
    return replica.hasJoined(scopeOf(name))
        ? join(name)
        : executor.compose(() -> selection.recordInactive(name, false));
  }

  /**
   * Starts to join each collection that has data in the store and is not local, as after a restore,
   * a new join of the database, or a crash during a drop. Thread-safe.
   *
   * @param from the position in the catalogue after which the entries are examined
   */
  public void startSearch(Position from) {
    CompletionStage<Void> work =
        search.thenCompose(_ -> executor.compose(() -> joinStoredSince(from)));
    search =
        replica
            .internal()
            .syncStates()
            .trackJoin(resources.keepLoadedDuring(work))
            .exceptionally(_ -> null);
    JoinedCollections.logFailure("look for", work);
    resources.retryOnStoreFailure(catalogue.commonScope(), work, () -> startSearch(from));
  }

  /** Completes when the running search has ended. Never fails. Thread-safe. */
  public CompletionStage<Void> whenSearched() {
    return search;
  }

  private CompletionStage<Void> joinStoredSince(Position from) {
    CompletionStage<Void> shared =
        joinStored(List.copyOf(catalogue.secrets().known().shared().keySet()));
    return !catalogue.isOpen() || hasLeft.getAsBoolean()
        ? shared
        : shared
            .thenCompose(_ -> knownScopes.visitSince(from, this::joinStored))
            .thenCompose(
                end -> hasLeft.getAsBoolean() ? done() : selection.recordSearchPosition(end));
  }

  private CompletionStage<Void> joinStored(List<String> names) {
    Map<ScopeId, String> candidates = new HashMap<>();
    names.stream()
        .filter(name -> !joined.names().contains(name) && !selection.isInactive(name))
        .forEach(name -> candidates.put(scopeOf(name), name));
    if (candidates.isEmpty()) {
      return done();
    }
    return replica
        .internal()
        .leaves()
        .findStored(candidates.keySet())
        .thenCombine(
            new PendingRemovals(replica).list(),
            (stored, pending) ->
                SequentialRunner.run(
                    stored.entrySet(),
                    one -> {
                      String name = Objects.requireNonNull(candidates.get(one.getKey()));
                      return pending.contains(
                              new PendingRemoval(catalogue.database(), Optional.of(name)))
                          ? done()
                          : executor.compose(() -> joinStored(name, one.getValue()));
                    }))
        .thenCompose(work -> work);
  }

  private CompletionStage<Void> joinStored(String name, boolean hasDocuments) {
    if (hasLeft.getAsBoolean() || joined.isInUse(name)) {
      return done();
    }
    // Only the attachments of an evicted collection are left, and they still need a receipt.
    return hasDocuments
        ? joined.joinInactive(name)
        : joined.evict(name, UnsentChanges.KEEP).thenAccept(_ -> {});
  }

  /**
   * Joins a scope of which a peer wants a second copy, if its collection is dropped and selected.
   */
  CompletionStage<Void> joinIfDropped(ScopeId scope) {
    return !catalogue.isOpen()
        ? done()
        : knownScopes
            .findName(scope)
            .thenCompose(
                found ->
                    found
                        .filter(name -> isDropped(name) && scopeOf(name).equals(scope))
                        .filter(name -> selection.isSelected(name) && !selection.isPartial(name))
                        .filter(name -> !selection.isEvicted(name))
                        .map(this::join)
                        .orElse(done()));
  }

  /**
   * Joins all dropped collections. Their documents return with restoreCollection, so a device needs
   * the collections before a host may free any attachment or delete the database.
   */
  public CompletionStage<Void> joinAllDropped() {
    return !catalogue.isOpen()
        ? done()
        : knownScopes
            .visitSince(
                Position.START,
                names ->
                    SequentialRunner.run(
                        names.stream()
                            .filter(name -> isDropped(name) && !selection.isInactive(name))
                            .toList(),
                        this::join))
            .thenAccept(_ -> {});
  }

  private boolean isDropped(String name) {
    return !catalogue.contains(name) && !joined.names().contains(name);
  }

  private CompletionStage<Void> join(String name) {
    return executor.compose(() -> hasLeft.getAsBoolean() ? done() : joined.joinInactive(name));
  }

  private ScopeId scopeOf(String name) {
    return catalogue.secrets().membership(name).scopeId();
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
