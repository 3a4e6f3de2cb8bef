package dev.pleach.docdb.internal.catalog;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.internal.attachment.AttachmentPrefetcher;
import dev.pleach.docdb.internal.lane.Sequentially;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.Holdings;
import dev.pleach.docdb.internal.store.Secrets;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaClosedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins, opens and leaves the scopes of a database's local collections, as the {@link Catalogue}
 * decides. Operations on the same name run in the order of the calls, so recreating a collection
 * waits until the previous collection is removed. Must be used only on the engine thread, unless a
 * method states otherwise.
 */
final class JoinedCollections {
  private static final Logger LOG = LoggerFactory.getLogger(JoinedCollections.class);

  private final Replica replica;
  private final Holdings holdings;
  private final CollectionFactory factory;
  private final Optional<AttachmentPrefetcher> keeper;
  private final Secrets secrets;
  private final Choices choices;
  private final Set<String> names = ConcurrentHashMap.newKeySet();
  private final Map<String, CompletableFuture<LocalCollection>> opened = new ConcurrentHashMap<>();

  /**
   * The number of times each name had been erased when the collection was joined. This number
   * identifies the scope to leave.
   */
  private final Map<String, Integer> lives = new ConcurrentHashMap<>();

  /**
   * A future for each collection that awaits its initial sync. The future completes when that sync
   * has finished.
   */
  private final Map<String, CompletableFuture<Void>> arrivals = new HashMap<>();

  /** The last unfinished operation on each name. These futures never fail. */
  private final Map<String, CompletableFuture<Void>> turns = new ConcurrentHashMap<>();

  JoinedCollections(
      Replica replica,
      Holdings holdings,
      CollectionFactory factory,
      Optional<AttachmentPrefetcher> keeper,
      Secrets secrets,
      Choices choices) {
    this.replica = replica;
    this.holdings = holdings;
    this.factory = factory;
    this.keeper = keeper;
    this.secrets = secrets;
    this.choices = choices;
  }

  /** Returns a live view of the names of the local collections. Thread-safe. */
  Set<String> names() {
    return names;
  }

  /** Returns a collection if it was opened before. Thread-safe. */
  Optional<CompletionStage<LocalCollection>> opened(String name) {
    return Optional.ofNullable(opened.get(name));
  }

  /** Runs an operation after all earlier operations on the same name have succeeded or failed. */
  <T> CompletionStage<T> inTurn(String name, Supplier<CompletionStage<T>> work) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    CompletableFuture<Void> before = turns.put(name, over);
    return (before == null ? done() : before)
        .thenCompose(free -> work.get())
        .whenComplete(
            (result, failure) -> {
              turns.remove(name, over);
              over.complete(null);
            });
  }

  /** Completes when all operations that were started on collections have ended. */
  CompletionStage<Void> settled() {
    return Sequentially.run(List.copyOf(turns.values()), turn -> turn);
  }

  /**
   * Returns true if no operation is running, no initial sync is pending, and no collection is
   * watched.
   */
  boolean isSettled() {
    return turns.isEmpty()
        && arrivals.isEmpty()
        && openCollections().noneMatch(open -> open.observers().isObserved());
  }

  void unload() {
    openCollections().forEach(LocalCollection::unload);
  }

  private Stream<LocalCollection> openCollections() {
    return opened.values().stream()
        .filter(open -> open.isDone() && !open.isCompletedExceptionally())
        .map(CompletableFuture::join);
  }

  /**
   * Joins a collection durably.
   *
   * @param isArriving whether query results are incomplete until the collection has synced with a
   *     peer
   */
  CompletionStage<Void> join(String name, boolean isArriving) {
    names.add(name);
    return inTurn(
        name,
        () ->
            choices
                .comes(name, isArriving)
                .thenCompose(noted -> follow(factory.create(holdings, secrets, name)))
                .whenComplete(
                    (joined, failure) -> {
                      if (failure != null) {
                        names.remove(name); // Lets the next call try again.
                      }
                    }));
  }

  private CompletionStage<Void> follow(LocalCollection collection) {
    CollectionScope scope = collection.scope();
    lives.put(scope.name(), secrets.timesErased().applyAsInt(scope.name()));
    return scope
        .join()
        .thenAccept(
            joined -> {
              keeper.ifPresent(one -> one.track(scope, holdings));
              if (choices.isArriving(scope.name())) {
                arrivals.put(scope.name(), awaitPeer(scope));
              }
              report("open", openIfIndexed(collection));
            });
  }

  private CompletableFuture<Void> awaitPeer(CollectionScope scope) {
    return replica
        .awaitInSync(scope.id())
        .thenCompose(agreed -> choices.arrived(scope.name()))
        .thenRun(() -> arrivals.remove(scope.name()))
        .toCompletableFuture();
  }

  /**
   * Completes when the initial sync of an open collection has finished. Fails if the collection is
   * left before then.
   */
  CompletionStage<Void> arrival(String name) {
    return arrivals.getOrDefault(name, done());
  }

  /**
   * Opens a collection if it has indexes, so that the indexes are built and maintained even while
   * the application does not use the collection.
   */
  private CompletionStage<Void> openIfIndexed(LocalCollection collection) {
    CollectionScope scope = collection.scope();
    return holdings.during(
        collection
            .indexes()
            .areThere()
            .thenAccept(
                areThere -> {
                  if (areThere && names.contains(scope.name())) {
                    var unused = open(scope.name());
                  }
                }));
  }

  /** Opens a local collection. */
  CompletionStage<LocalCollection> open(String name) {
    CompletableFuture<LocalCollection> known = opened.get(name);
    if (known != null) {
      return known;
    }
    CompletableFuture<LocalCollection> open =
        inTurn(name, () -> openNow(name)).toCompletableFuture();
    opened.put(name, open);
    return open.whenComplete(
        (collection, failure) -> {
          if (failure != null && opened.remove(name, open)) { // Lets the next call try again.
            LOG.error("could not open a collection", failure);
          }
        });
  }

  private CompletionStage<LocalCollection> openNow(String name) {
    if (!names.contains(name)) {
      throw ApiBridge.newUnknownCollectionException(name);
    }
    return factory.create(holdings, secrets, name).open();
  }

  /**
   * Leaves a collection and deletes the data that is derived from its documents. The documents stay
   * in the store.
   */
  CompletionStage<Void> leave(String name) {
    Supplier<CompletionStage<LocalCollection>> going = take(name);
    return inTurn(
        name,
        () ->
            going
                .get()
                .thenCompose(
                    collection ->
                        collection
                            .scope()
                            .leave()
                            .thenCompose(left -> collection.forget())
                            .thenCompose(gone -> went(name))));
  }

  /**
   * Leaves a collection and deletes all its local data. The documents are deleted last, so after a
   * crash either the collection is still local with all its documents, or the deletion continues.
   */
  CompletionStage<Void> drop(String name) {
    Supplier<CompletionStage<LocalCollection>> going = take(name);
    return inTurn(
        name,
        () ->
            going
                .get()
                .thenCompose(
                    collection ->
                        collection
                            .forget()
                            .thenCompose(gone -> choices.drop(name))
                            .thenCompose(noted -> replica.discard(collection.scope().id()))
                            .thenCompose(gone -> went(name))));
  }

  /**
   * Removes a name from the local collections, and returns a supplier of the collection for the
   * next operation on that name. That operation starts just before the future of a preceding open
   * operation completes, so the engine thread must not block on the future.
   */
  private Supplier<CompletionStage<LocalCollection>> take(String name) {
    names.remove(name);
    CompletableFuture<LocalCollection> open = opened.remove(name);
    Supplier<LocalCollection> unopened =
        () -> factory.create(holdings, secrets.with(this::life), name);
    return () ->
        open == null
            ? CompletableFuture.completedFuture(unopened.get())
            : open.exceptionally(failure -> unopened.get());
  }

  private int life(String name) {
    return lives.getOrDefault(name, secrets.timesErased().applyAsInt(name));
  }

  private CompletionStage<Void> went(String name) {
    arrivals.remove(name);
    lives.remove(name);
    return choices.went(name);
  }

  static void report(String what, CompletionStage<?> work) {
    work.whenComplete(
        (result, failure) -> {
          if (failure != null && !(failure.getCause() instanceof ReplicaClosedException)) {
            LOG.error("could not {} a collection", what, failure);
          }
        });
  }

  private static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
