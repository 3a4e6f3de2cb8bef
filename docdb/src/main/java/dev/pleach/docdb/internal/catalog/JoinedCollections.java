package dev.pleach.docdb.internal.catalog;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.internal.attachment.AttachmentKeeper;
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
 * The collections of a database that are on this device: joins, opens and leaves their scopes as
 * the {@link Catalogue} decides. What is done to one name is done in the order of the calls, so one
 * that is made again waits until the former is gone. For the engine's lane, unless said otherwise.
 */
final class JoinedCollections {
  private static final Logger LOG = LoggerFactory.getLogger(JoinedCollections.class);

  private final Replica replica;
  private final Holdings holdings;
  private final CollectionFactory factory;
  private final Optional<AttachmentKeeper> keeper;
  private final Secrets secrets;
  private final Choices choices;
  private final Set<String> names = ConcurrentHashMap.newKeySet();
  private final Map<String, CompletableFuture<LocalCollection>> opened = new ConcurrentHashMap<>();

  /** How often each name had been erased when it was joined: that is the scope to be left. */
  private final Map<String, Integer> lives = new ConcurrentHashMap<>();

  /** Of those that are arriving: completes once they have. */
  private final Map<String, CompletableFuture<Void>> arrivals = new HashMap<>();

  /** The last work on each name that is not done; it never fails. */
  private final Map<String, CompletableFuture<Void>> turns = new ConcurrentHashMap<>();

  JoinedCollections(
      Replica replica,
      Holdings holdings,
      CollectionFactory factory,
      Optional<AttachmentKeeper> keeper,
      Secrets secrets,
      Choices choices) {
    this.replica = replica;
    this.holdings = holdings;
    this.factory = factory;
    this.keeper = keeper;
    this.secrets = secrets;
    this.choices = choices;
  }

  /** Returns the names as they change; for any thread. */
  Set<String> names() {
    return names;
  }

  /** Returns a collection that was opened before; for any thread. */
  Optional<CompletionStage<LocalCollection>> opened(String name) {
    return Optional.ofNullable(opened.get(name));
  }

  /** Runs work once all that was begun for the name before has ended, well or not. */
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

  /** Completes when all that was begun for collections has ended. */
  CompletionStage<Void> settled() {
    return Sequentially.run(List.copyOf(turns.values()), turn -> turn);
  }

  /** True if nothing is under way, awaited or watched. */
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
   * Joins a collection, durably.
   *
   * @param isArriving whether queries miss something until it was compared with a peer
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
                        names.remove(name); // so that the next one tries again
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
              keeper.ifPresent(one -> one.follow(scope, holdings));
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

  /** Completes once an open collection is not arriving any more; fails if it is left before. */
  CompletionStage<Void> arrival(String name) {
    return arrivals.getOrDefault(name, done());
  }

  /** Indexes are kept up, and go on being made, also while nobody asks for the collection. */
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

  /** Opens a collection that is here. */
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
          if (failure != null && opened.remove(name, open)) { // so that the next one tries again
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

  /** Leaves a collection and deletes what follows from its documents, which stay in the store. */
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
   * Leaves a collection and deletes all of it. The documents go last: after a crash it is here with
   * all of them, or they go.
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
   * Takes a name out; what is returned gives its scope once it is its turn. That begins a moment
   * before an opening in the turn before completes, so the lane must not wait for it.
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
