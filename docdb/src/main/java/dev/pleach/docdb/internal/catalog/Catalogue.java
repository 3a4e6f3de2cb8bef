package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.internal.attachment.AttachmentPrefetcher;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.docdb.internal.lane.Sequentially;
import dev.pleach.docdb.internal.query.Query;
import dev.pleach.docdb.internal.store.CollectionName;
import dev.pleach.docdb.internal.store.CollectionPatterns;
import dev.pleach.docdb.internal.store.Holdings;
import dev.pleach.docdb.internal.store.KnownSecrets;
import dev.pleach.docdb.internal.store.Naming;
import dev.pleach.docdb.internal.store.Secrets;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.write.Writer;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.Direction;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.MembersHandle;
import dev.pleach.replica.ReadAccess;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which collections a database has, and decides which of them are stored on this device.
 *
 * <p>A collection is listed by a document in the scope with the empty name. The {@code _id} of that
 * document is the name of the collection. A collection is <em>local</em> while its scope is joined,
 * and stays local until it is evicted or removed from the list. A collection becomes local when the
 * application requests it. A collection that is selected for sync becomes local automatically,
 * unless it was evicted or the collection limit is reached. For all other collections, this device
 * has only their documents in the list. A limited reader cannot read the list, and treats the
 * collections that were shared with it as listed.
 *
 * <p>Any writer can change the list, so names are validated and their number is limited before a
 * scope is joined. The limit applies only to new collections: this node always rejoins the
 * collections that it has joined before, regardless of what else is listed.
 *
 * <p>Thread-safe. All decisions are made on the engine thread.
 */
public final class Catalogue {
  private static final Logger LOG = LoggerFactory.getLogger(Catalogue.class);

  /** The name of the scope that contains the list. */
  private static final String LISTING = "";

  private final Replica replica;
  private final EngineLane lane;
  private final Holdings holdings;
  private final CollectionFactory factory;
  private final Secrets secrets;
  private final Choices choices;
  private final int collectionsMax;
  private final KnownSecrets known;
  private final JoinedCollections joined;

  /** Maps collection names to the documents of the list. Created on first use. */
  private volatile Optional<Naming> naming = Optional.empty();

  /**
   * The collection that contains the list. Present once it is open, on a device that can read it.
   */
  private volatile Optional<LocalCollection> listing = Optional.empty();

  private volatile boolean isLeft;

  /** The collections that are listed and selected for sync, but not joined because of the limit. */
  private final NavigableSet<String> leftOut = new ConcurrentSkipListSet<>();

  /**
   * True until all previously joined collections are joined again. Must be used only on the engine
   * thread.
   */
  private boolean isResuming;

  /**
   * The futures of calls that wait for a collection to be listed, each with the collection's name.
   */
  private final Map<CompletableFuture<Boolean>, String> awaited = new ConcurrentHashMap<>();

  Catalogue(
      Replica replica,
      EngineLane lane,
      Holdings holdings,
      CollectionFactory factory,
      Optional<AttachmentPrefetcher> keeper,
      Secrets given,
      Choices choices,
      int collectionsMax) {
    this.replica = replica;
    this.lane = lane;
    this.holdings = holdings;
    this.factory = factory;
    this.choices = choices;
    this.collectionsMax = collectionsMax;
    known = given.known();
    secrets = given.with(this::timesErased);
    joined = new JoinedCollections(replica, holdings, factory, keeper, secrets, choices);
  }

  private int timesErased(String name) {
    return known.hasAll() ? replica.erasures().timesErased(entry(name)) : 0;
  }

  /** Returns the original name, before any erasure, of the document that lists a collection. */
  private DocumentName entry(String name) {
    if (naming.isEmpty()) {
      naming = Optional.of(new Naming(secrets.documents(LISTING), scope(), replica.erasures()));
    }
    return naming.orElseThrow().first(Value.of(name));
  }

  private LocalCollection listing() {
    return listing.orElseThrow(KnownSecrets::limited);
  }

  DatabaseId database() {
    return secrets.database();
  }

  public Secrets secrets() {
    return secrets;
  }

  /** Returns the scope of the catalogue itself, which all members share. */
  public ScopeId scope() {
    return secrets.membership(LISTING).scopeId();
  }

  private <T> CompletionStage<T> onLane(Supplier<CompletionStage<T>> work) {
    return lane.call(work).thenCompose(stage -> stage);
  }

  // ---- Startup

  /**
   * Joins the catalogue and all collections that should be local, and completes when they are
   * joined. Does not read names that no pattern can match.
   */
  CompletionStage<Catalogue> open() {
    return onLane(this::begin)
        .thenCompose(following -> walk(placesOfJoined(), name -> false))
        .thenCompose(walked -> Sequentially.run(choices.asked(), this::forgetIfStale))
        .thenCompose(resumed -> onLane(this::joinOthers))
        .thenApply(all -> this);
  }

  private CompletionStage<Void> begin() {
    isResuming = true;
    return known.hasAll() ? openListing() : CompletableFuture.completedFuture(null);
  }

  private CompletionStage<Void> openListing() {
    return factory
        .create(holdings, secrets, LISTING)
        .open()
        .thenAccept(list -> listing = Optional.of(list))
        .thenCompose(open -> holdings.subscribe(scope(), this::erased))
        .thenCompose(subscribed -> listing().observers().observe(List.of(), this::changed))
        .thenAccept(following -> {});
  }

  /**
   * Applies the current read access of this device. The read access can change only in a database
   * that supports limited readers.
   */
  void follow(MembersHandle members) {
    if (known.hasKeyPerCollection()) {
      Supplier<CompletionStage<Void>> work =
          () -> members.readAccess().thenCompose(access -> onLane(() -> take(access)));
      JoinedCollections.report("find", onLane(() -> joined.inTurn(LISTING, work)));
    }
  }

  private CompletionStage<Void> take(ReadAccess access) {
    if (isLeft) {
      return CompletableFuture.completedFuture(null);
    }
    secrets.take(access).forEach(this::renew);
    known.shared().keySet().forEach(name -> consider(name, false));
    return listing.isEmpty() && known.hasAll()
        ? openListing().thenCompose(open -> walk(placesOfJoined(), name -> false))
        : CompletableFuture.completedFuture(null);
  }

  private List<KeyRange> placesOfJoined() {
    List<KeyRange> ranges = new ArrayList<>(choices.patterns().ranges());
    choices.asked().forEach(name -> ranges.add(KeyRange.of(OrderedKey.of(Value.of(name)))));
    return ranges;
  }

  /**
   * Calls {@link #consider} for each name in the given ranges of the list.
   *
   * @param isArriving returns true for a newly joined collection that this device has known only by
   *     name so far
   */
  private CompletionStage<Void> walk(List<KeyRange> ranges, Predicate<String> isArriving) {
    known.shared().keySet().forEach(name -> consider(name, isArriving.test(name)));
    if (listing.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return listing()
        .observers()
        .observe(
            ranges,
            (id, before, after, isLocal) ->
                CollectionName.of(id)
                    .filter(name -> before.isEmpty())
                    .ifPresent(name -> consider(name, isArriving.test(name))))
        .thenAccept(listing().observers()::end);
  }

  /**
   * Deletes the record of a requested collection whose scope is not joined. A crash can leave such
   * a record.
   */
  private CompletionStage<Void> forgetIfStale(String name) {
    return wasJoined(name) ? CompletableFuture.completedFuture(null) : choices.went(name);
  }

  private boolean wasJoined(String name) {
    return known.has(name) && isResuming && replica.hasJoined(secrets.membership(name).scopeId());
  }

  /** Joins the collections that were listed since the last run, up to the collection limit. */
  private CompletionStage<Void> joinOthers() {
    isResuming = false;
    Set<String> others = new TreeSet<>(leftOut);
    leftOut.clear();
    others.forEach(name -> consider(name, false));
    return joined.settled();
  }

  // ---- Queries

  /** Returns the names of the collections that can be opened. Reads the entire list. */
  public List<String> names() {
    Stream<String> listed =
        listing
            .map(list -> Query.stream(Query.all(list.scope())))
            .orElseGet(Stream::empty)
            .flatMap(entry -> entry.id().flatMap(CollectionName::of).stream());
    Set<String> shared = known.shared().keySet();
    return Stream.concat(listed.filter(name -> !shared.contains(name)), shared.stream())
        .filter(name -> isHere(name) || !choices.isKept(name))
        .sorted()
        .toList();
  }

  public List<String> here() {
    return joined.names().stream().sorted().toList();
  }

  public List<String> leftOut() {
    return List.copyOf(leftOut);
  }

  private boolean isHere(String name) {
    return joined.names().contains(name);
  }

  private boolean isInList(String name) {
    return known.shared().containsKey(name)
        || CollectionName.of(Value.of(name)).isPresent()
            && listing.flatMap(list -> list.scope().get(Value.of(name))).isPresent();
  }

  /** Returns true if a name is among {@link #names}. */
  public boolean isListed(String name) {
    return isHere(name) || isInList(name) && !choices.isKept(name);
  }

  private void require(String name) {
    if (!isListed(name)) {
      throw ApiBridge.newUnknownCollectionException(name);
    }
  }

  public CollectionState state(String name) {
    require(name);
    if (!isHere(name)) {
      return CollectionState.ELSEWHERE;
    }
    return choices.isArriving(name) ? CollectionState.ARRIVING : CollectionState.HERE;
  }

  // ---- Automatic joining and leaving

  /**
   * Handles a local or remote change that added a collection to the list or removed one. Called on
   * the engine thread.
   */
  private void changed(
      Value id, Optional<Document> before, Optional<Document> after, boolean isLocal) {
    CollectionName.of(id)
        .ifPresent(
            name -> {
              if (after.isEmpty()) {
                part(name);
              } else if (before.isEmpty()) {
                consider(name, false);
              }
            });
  }

  /** Handles the erasure of a document of the list. Called on the engine thread. */
  private void erased(DocumentChange change) {
    if (change.cause() == ChangeCause.ERASED && !isLeft) {
      Naming.ofErased(change.before()).flatMap(CollectionName::of).ifPresent(this::renew);
    }
  }

  /**
   * Leaves an erased collection. If the name is listed again, the name denotes a new collection.
   */
  private void renew(String name) {
    part(name);
    JoinedCollections.report("reset", choices.undrop(name));
    if (isInList(name)) {
      consider(name, false);
    }
  }

  /** Joins a listed collection if the collection should be local. Idempotent. */
  private void consider(String name, boolean isArriving) {
    if (isHere(name)) {
      return;
    }
    if (wasJoined(name)) {
      JoinedCollections.report("join", admit(name, false));
    } else if (!choices.isKept(name)) {
      tellAwaiting(name);
    } else if (!choices.isDropped(name)) {
      if (!isResuming && hasRoom()) {
        JoinedCollections.report("join", admit(name, isArriving));
      } else {
        leaveOut(name);
      }
    }
  }

  private boolean hasRoom() {
    return joined.names().size() < collectionsMax;
  }

  private CompletionStage<Void> admit(String name, boolean isArriving) {
    leftOut.remove(name);
    CompletionStage<Void> done = joined.join(name, isArriving);
    tellAwaiting(name);
    return done;
  }

  private void tellAwaiting(String name) {
    awaited.forEach(
        (future, wanted) -> {
          if (wanted.equals(name)) {
            future.complete(true);
          }
        });
  }

  private void leaveOut(String name) {
    if (leftOut.isEmpty() && !isResuming) {
      LOG.warn(
          "collection '{}' of a database is not synced, and neither are further"
              + " collections: this node has reached its limit of {}; the node's status lists"
              + " all affected collections",
          name,
          collectionsMax);
    }
    leftOut.add(name);
  }

  private void part(String name) {
    leftOut.remove(name);
    if (isHere(name)) {
      JoinedCollections.report("leave", joined.leave(name));
    }
  }

  // ---- Requests from the application

  /** Sets the sync patterns, and completes when all collections that they add are joined. */
  CompletionStage<Void> keep(CollectionPatterns patterns) {
    return onLane(() -> joined.inTurn(LISTING, () -> keepNow(patterns)))
        .thenCompose(walked -> joined.settled());
  }

  private CompletionStage<Void> keepNow(CollectionPatterns patterns) {
    CollectionPatterns former = choices.patterns();
    List.copyOf(leftOut).stream().filter(name -> !patterns.matches(name)).forEach(leftOut::remove);
    return choices
        .keep(patterns, joined.names())
        .thenCompose(noted -> walk(patterns.ranges(), name -> !former.matches(name)));
  }

  /** Opens a collection, and makes the collection local if necessary. */
  public CompletionStage<LocalCollection> open(String name) {
    return joined.opened(name).orElseGet(() -> onLane(() -> ask(name)));
  }

  private CompletionStage<LocalCollection> ask(String name) {
    require(name);
    return isHere(name) ? joined.open(name) : bring(name, true).thenCompose(here -> ask(name));
  }

  private CompletionStage<Void> bring(String name, boolean isArriving) {
    if (!hasRoom()) {
      throw new IllegalStateException(
          "this node has "
              + joined.names().size()
              + " collections of the database, and its limit is "
              + collectionsMax
              + ": remove a collection from this node before adding '"
              + name
              + "'");
    }
    return admit(name, isArriving);
  }

  /**
   * Opens a collection and waits for its initial sync. Completes with false if the initial sync has
   * not finished within the timeout.
   */
  public CompletionStage<Boolean> awaitHere(String name, Duration timeout) {
    return open(name)
        .thenCompose(
            open ->
                choices.isArriving(name)
                    ? onLane(() -> joined.arrival(name))
                        .handle((arrived, left) -> left == null)
                        .toCompletableFuture()
                        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                    : CompletableFuture.completedFuture(true));
  }

  public CompletionStage<LocalCollection> create(String name) {
    return onLane(() -> isHere(name) ? list(name) : createNew(name))
        .thenCompose(listed -> open(name));
  }

  /**
   * Joins a collection and then lists it. Joining comes first, so that a call that exceeds the
   * collection limit writes nothing to the catalogue.
   */
  private CompletionStage<Void> createNew(String name) {
    if (!known.has(name)) {
      throw KnownSecrets.limited();
    }
    return bring(name, !choices.isKept(name) && isInList(name))
        .thenCompose(here -> list(name))
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                replica.scheduler().run(() -> partUnlessListed(name));
              }
            });
  }

  /**
   * Leaves a collection unless it is listed. Another writer may have listed the collection in the
   * meantime, and that change would not be reported a second time.
   */
  private void partUnlessListed(String name) {
    if (!isInList(name)) {
      part(name);
    }
  }

  private CompletionStage<Void> list(String name) {
    if (isInList(name)) { // This also succeeds for a member without write access.
      return CompletableFuture.completedFuture(null);
    }
    return listing()
        .writer(listing().access())
        .insertIfAbsent(Document.of(Document.ID, Value.of(name)))
        .thenAccept(done -> {});
  }

  /**
   * Completes when a collection is listed. Fails with an {@link UnknownCollectionException} if the
   * collection is not listed within the timeout.
   */
  public CompletionStage<Void> awaitListed(String name, Duration timeout) {
    CompletableFuture<Boolean> listed = new CompletableFuture<>();
    awaited.put(listed, name);
    var unused = lane.call(() -> isListed(name) && listed.complete(true));
    return listed
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .thenAccept(
            isListed -> {
              awaited.remove(listed);
              if (!isListed) {
                throw ApiBridge.newUnknownCollectionException(name);
              }
            });
  }

  /**
   * Adds a replicator for the given collections. The catalogue is replicated too, because otherwise
   * the peer would not learn that the collections exist.
   */
  public CompletionStage<Void> replicate(
      PeerAddress peer, List<String> names, Optional<Direction> direction) {
    Set<ScopeId> scopes = new HashSet<>();
    for (String name : names) {
      require(name);
      scopes.add(secrets.membership(name).scopeId());
    }
    if (!scopes.isEmpty()) {
      scopes.add(scope());
    }
    return Sequentially.run(
            names.stream().filter(name -> !isHere(name)).toList(),
            name -> open(name).thenAccept(open -> {}))
        .thenCompose(
            here ->
                direction.isPresent()
                    ? replica.addReplicator(peer, scopes, direction.get())
                    : replica.addReplicator(peer, scopes));
  }

  public CompletionStage<Void> drop(String name) {
    return onLane(
        () -> {
          require(name);
          return joined.drop(name);
        });
  }

  public CompletionStage<Void> dropEverywhere(String name) {
    require(name);

    return listing()
        .writer(listing().access())
        .changeOne(Filter.eq(Document.ID, name), Sort.BY_ID, Writer.DELETION)
        .thenCompose(done -> onLane(joined::settled));
  }

  /**
   * Erases a collection. A collection that was removed from the list can also be erased, because
   * its data is still in the stores.
   */
  public CompletionStage<Void> erase(String name) {
    DocumentName entry = entry(name);
    return replica
        .heads(listing().scope().naming().current(entry).documentId())
        .thenCompose(
            heads -> {
              if (heads.isEmpty()) {
                throw ApiBridge.newUnknownCollectionException(name);
              }
              return replica
                  .erasures()
                  .eraseScope(scope(), secrets.membership(name), List.of(entry));
            })
        .thenCompose(done -> onLane(joined::settled));
  }

  /**
   * Returns true if no work is running, no call is waiting, and no collection is over the limit.
   * Must be called on the engine thread.
   */
  boolean isSettled() {
    return awaited.isEmpty() && leftOut.isEmpty() && joined.isSettled();
  }

  /**
   * Stops observing the list and the collections. The scopes stay joined. Must be called on the
   * engine thread.
   */
  void unload() {
    isLeft = true;
    listing.ifPresent(LocalCollection::unload);
    joined.unload();
  }

  /**
   * Leaves every scope of the database. The list is left first, because it could otherwise cause
   * more collections to be joined.
   */
  public CompletionStage<Void> leave() {
    isLeft = true;
    return onLane(() -> joined.inTurn(LISTING, this::leaveListing))
        .thenCompose(gone -> onLane(() -> Sequentially.run(here(), joined::leave)))
        .thenCompose(left -> choices.forget());
  }

  private CompletionStage<Void> leaveListing() {
    return listing
        .map(list -> list.scope().leave().thenCompose(left -> list.forget()))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }
}
