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
import dev.pleach.docdb.internal.attachment.AttachmentKeeper;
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
 * The collections of a database: which there are, and which of them are on this device.
 *
 * <p>A collection is listed by a document of the scope with the empty name, whose {@code _id} is
 * the collection's name. It is <em>here</em> while its scope is joined, and stays until it is
 * dropped or struck out. It comes when it is asked for; or by itself if it is kept, unless it was
 * dropped or there is no room. Of all others there is nothing but their documents in the list. A
 * limited reader cannot read the list: for it those collections are listed that were shared with
 * it.
 *
 * <p>The list is anybody's to write, so a name is checked and their number is bounded before a
 * scope is joined. The limit holds for new collections alone: what this node has joined it joins
 * again, whatever else is listed by now. For any thread; all is decided on the engine's lane.
 */
public final class Catalogue {
  private static final Logger LOG = LoggerFactory.getLogger(Catalogue.class);

  /** The name of the list's own scope. */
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

  /** Of the list; made when it is first needed. */
  private volatile Optional<Naming> naming = Optional.empty();

  /** There once it is open, on a device that can read it. */
  private volatile Optional<LocalCollection> listing = Optional.empty();

  private volatile boolean isLeft;

  /** Listed and kept, and not joined for want of room. */
  private final NavigableSet<String> leftOut = new ConcurrentSkipListSet<>();

  /** True until all collections are joined again that were before. For the lane. */
  private boolean isResuming;

  /** Calls that wait for a name to be listed, each with the name. */
  private final Map<CompletableFuture<Boolean>, String> awaited = new ConcurrentHashMap<>();

  Catalogue(
      Replica replica,
      EngineLane lane,
      Holdings holdings,
      CollectionFactory factory,
      Optional<AttachmentKeeper> keeper,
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

  /** Returns the first name of the document that lists a collection. */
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

  // ---- the start

  /**
   * Joins the catalogue and what is to be here of it; completes when all of that is joined. Names
   * that no pattern can match are not read.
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

  /** Takes up what this device may read, which changes where readers can be limited. */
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
   * Considers all names in some ranges of the list.
   *
   * @param isArriving which of those that come were known by name so far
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

  /** A crash may have left the record of one that was asked for without its scope. */
  private CompletionStage<Void> forgetIfStale(String name) {
    return wasJoined(name) ? CompletableFuture.completedFuture(null) : choices.went(name);
  }

  private boolean wasJoined(String name) {
    return known.has(name) && isResuming && replica.hasJoined(secrets.membership(name).scopeId());
  }

  /** Joins what came into the catalogue since, as far as there is room. */
  private CompletionStage<Void> joinOthers() {
    isResuming = false;
    Set<String> others = new TreeSet<>(leftOut);
    leftOut.clear();
    others.forEach(name -> consider(name, false));
    return joined.settled();
  }

  // ---- what there is

  /** Returns those that can be asked for; reads the whole list. */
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

  // ---- what comes and goes by itself

  /** On the lane: somebody, here or elsewhere, listed a collection or struck it out. */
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

  /** On the lane. */
  private void erased(DocumentChange change) {
    if (change.cause() == ChangeCause.ERASED && !isLeft) {
      Naming.ofErased(change.before()).flatMap(CollectionName::of).ifPresent(this::renew);
    }
  }

  /** Lets an erased collection go. If the name is listed again by now, that is another one. */
  private void renew(String name) {
    part(name);
    JoinedCollections.report("forget", choices.undrop(name));
    if (isInList(name)) {
      consider(name, false);
    }
  }

  /** Joins a listed collection if it is to be here; again does no harm. */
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
          "collection '{}' of a database is left out, and so are further ones: this node has {},"
              + " its limit; its status names all",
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

  // ---- what is asked for

  /** Sets the patterns, and completes when all that they bring is joined. */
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

  /** Opens a collection, which is here from now on. */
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
              + ": drop one to make room for '"
              + name
              + "'");
    }
    return admit(name, isArriving);
  }

  /** Opens a collection; completes with false if it is still arriving after the time. */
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
   * Joins before anything is written into the catalogue, so that a call for which there is no room
   * leaves nothing behind.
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

  /** Another may have listed it meanwhile, which nobody would tell a second time. */
  private void partUnlessListed(String name) {
    if (!isInList(name)) {
      part(name);
    }
  }

  private CompletionStage<Void> list(String name) {
    if (isInList(name)) { // also for who may not write
      return CompletableFuture.completedFuture(null);
    }
    return listing()
        .writer(listing().access())
        .insertIfAbsent(Document.of(Document.ID, Value.of(name)))
        .thenAccept(done -> {});
  }

  /** Fails with an {@link UnknownCollectionException} if nobody lists it in time. */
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

  /** The names go along, or the peer would not know that the collections are there. */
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

  /** One that was struck out of the list is still in the stores, and can be erased. */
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

  /** True if nothing is under way, awaited or left out. For the lane. */
  boolean isSettled() {
    return awaited.isEmpty() && leftOut.isEmpty() && joined.isSettled();
  }

  /** Follows nothing any more; the scopes stay joined. For the lane. */
  void unload() {
    isLeft = true;
    listing.ifPresent(LocalCollection::unload);
    joined.unload();
  }

  /** Leaves every scope of the database; the list first, or it might bring more. */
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
