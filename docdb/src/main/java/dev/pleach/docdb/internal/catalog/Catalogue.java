package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.PendingRemoval;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.internal.attachment.AttachmentPrefetcher;
import dev.pleach.docdb.internal.catalog.JoinedCollections.Origin;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.docdb.internal.query.PlannedQuery;
import dev.pleach.docdb.internal.store.CollectionName;
import dev.pleach.docdb.internal.store.CollectionPatterns;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.docdb.internal.store.KnownSecrets;
import dev.pleach.docdb.internal.store.OpenResources;
import dev.pleach.docdb.internal.subscription.CollectionEvaluator;
import dev.pleach.docdb.internal.subscription.SubscriptionRecord;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.write.CollectionWriter;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.Direction;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.FilterEvaluator;
import dev.pleach.replica.MembersHandle;
import dev.pleach.replica.ReadAccess;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
  private final EngineInvoker executor;
  private final OpenResources resources;
  private final CollectionFactory factory;
  private final DatabaseSecrets secrets;
  private final SyncSelection selection;
  private final int collectionsMax;
  private final KnownSecrets knownSecrets;
  private final JoinedCollections joined;
  private final DatabaseRules rules;

  /** Maps collection names to the documents of the list. Created on first use. */
  private volatile Optional<DocumentIdMapper> idMapper = Optional.empty();

  /**
   * The collection that contains the list. Present once it is open, on a device that can read it.
   */
  private volatile Optional<LocalCollection> listing = Optional.empty();

  private volatile boolean hasLeft;

  /** The collections that are listed and selected for sync, but not joined because of the limit. */
  private final NavigableSet<String> overLimit = new ConcurrentSkipListSet<>();

  /**
   * True until all previously joined collections are joined again. Must be used only on the engine
   * thread.
   */
  private boolean isResuming;

  /**
   * The futures of calls that wait for a collection to be listed, each with the collection's name.
   */
  private final Map<CompletableFuture<Boolean>, String> listingWaiters = new ConcurrentHashMap<>();

  Catalogue(
      Replica replica,
      EngineInvoker executor,
      OpenResources resources,
      CollectionFactory factory,
      Optional<AttachmentPrefetcher> prefetcher,
      DatabaseSecrets baseSecrets,
      SyncSelection selection,
      int collectionsMax) {
    this.replica = replica;
    this.executor = executor;
    this.resources = resources;
    this.factory = factory;
    this.selection = selection;
    this.collectionsMax = collectionsMax;
    knownSecrets = baseSecrets.known();
    secrets = baseSecrets.withErasureCounts(this::timesErased);
    joined = new JoinedCollections(replica, resources, factory, prefetcher, secrets, selection);
    rules = new DatabaseRules(replica, secrets, this::entryName, factory.writeRuleVersion());
  }

  private int timesErased(String name) {
    return knownSecrets.hasAll() ? replica.erasures().timesErased(entryName(name)) : 0;
  }

  /** Returns the original name, before any erasure, of the document that lists a collection. */
  private DocumentName entryName(String name) {
    if (idMapper.isEmpty()) {
      idMapper =
          Optional.of(
              new DocumentIdMapper(secrets.documentSecret(LISTING), scope(), replica.erasures()));
    }
    return idMapper.orElseThrow().originalName(Value.of(name));
  }

  private LocalCollection listing() {
    return listing.orElseThrow(KnownSecrets::limitedReaderException);
  }

  DatabaseId database() {
    return secrets.database();
  }

  public DatabaseRules rules() {
    return rules;
  }

  public DatabaseSecrets secrets() {
    return secrets;
  }

  /** Returns the scope of the catalogue itself, which all members share. */
  public ScopeId scope() {
    return secrets.membership(LISTING).scopeId();
  }

  private <T> CompletionStage<T> onEngineThread(Supplier<CompletionStage<T>> work) {
    return executor.call(work).thenCompose(stage -> stage);
  }

  // ---- Startup

  /**
   * Joins the catalogue and all collections that should be local, and completes when they are
   * joined. Does not read names that no pattern can match.
   */
  CompletionStage<Catalogue> open() {
    return onEngineThread(this::begin)
        .thenCompose(following -> scanList(rangesToJoin(), name -> false))
        .thenCompose(
            scanned -> SequentialRunner.run(selection.requestedNames(), this::deleteRequestIfStale))
        .thenCompose(resumed -> onEngineThread(this::joinNewlyListed))
        .whenComplete(
            (all, failure) -> {
              if (failure != null) {
                releaseAfterFailedOpen();
              }
            })
        .thenApply(all -> this);
  }

  /** Closes the views and subscriptions that the next attempt opens again. */
  private void releaseAfterFailedOpen() {
    unload();
    joined.names().forEach(name -> resources.release(secrets.membership(name).scopeId()));
    if (listing.isPresent()) {
      resources.release(scope());
    }
  }

  private CompletionStage<Void> begin() {
    isResuming = true;
    return knownSecrets.hasAll() ? openListing() : CompletableFuture.completedFuture(null);
  }

  private CompletionStage<Void> openListing() {
    ScopeId own = secrets.membership(LISTING).scopeId();
    if (!replica.syncStates().isSyncing(own)
        && !replica.syncStates().isCreatedHere(JoinedDatabase.commonScopeOf(secrets.database()))) {
      replica.syncStates().expectData(own, false);
    }
    return factory
        .create(resources, secrets, LISTING)
        .open()
        .thenAccept(list -> listing = Optional.of(list))
        .thenCompose(open -> resources.subscribe(scope(), this::onEntryErased))
        .thenCompose(subscribed -> listing().observers().observe(List.of(), this::onListChanged))
        .thenAccept(following -> {});
  }

  /**
   * Applies the current read access of this device. The read access can change only in a database
   * that supports limited readers.
   */
  void refreshReadAccess(MembersHandle members) {
    if (knownSecrets.hasKeyPerCollection()) {
      Supplier<CompletionStage<Void>> work =
          () ->
              members
                  .readAccess()
                  .thenCompose(access -> onEngineThread(() -> applyReadAccess(access)));
      CompletionStage<Void> applied = onEngineThread(() -> joined.runSerialized(LISTING, work));
      JoinedCollections.logFailure("find", replica.syncStates().trackJoin(applied));
      resources.retryOnStoreFailure(commonScope(), applied, () -> refreshReadAccess(members));
    }
  }

  /** Compares this device's write rule with the member log, after each change of the log. */
  void compareWriteRule() {
    if (!hasLeft) {
      resources.retryOnStoreFailure(
          commonScope(), rules.compareWriteRule(), this::compareWriteRule);
    }
  }

  private CompletionStage<Void> applyReadAccess(ReadAccess access) {
    if (hasLeft) {
      return CompletableFuture.completedFuture(null);
    }
    secrets.update(access).forEach(this::resetCollection);
    knownSecrets.shared().keySet().forEach(name -> joinIfSelected(name, false));
    return listing.isEmpty() && knownSecrets.hasAll()
        ? openListing().thenCompose(open -> scanList(rangesToJoin(), name -> false))
        : CompletableFuture.completedFuture(null);
  }

  private List<KeyRange> rangesToJoin() {
    List<KeyRange> ranges = new ArrayList<>(selection.patterns().ranges());
    Stream.concat(selection.requestedNames().stream(), selection.partialNames().stream())
        .distinct()
        .forEach(name -> ranges.add(KeyRange.of(OrderedKey.of(Value.of(name)))));
    return ranges;
  }

  /**
   * Calls {@link #joinIfSelected} for each name in the given ranges of the list.
   *
   * @param needsInitialSync returns true for a newly joined collection that this device has known
   *     only by name so far
   */
  private CompletionStage<Void> scanList(
      List<KeyRange> ranges, Predicate<String> needsInitialSync) {
    knownSecrets
        .shared()
        .keySet()
        .forEach(name -> joinIfSelected(name, needsInitialSync.test(name)));
    if (listing.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return listing()
        .observers()
        .observe(
            ranges,
            (id, before, after, isLocal) ->
                CollectionName.fromId(id)
                    .filter(name -> before.isEmpty())
                    .ifPresent(name -> joinIfSelected(name, needsInitialSync.test(name))))
        .thenAccept(listing().observers()::end);
  }

  /**
   * Deletes the record of a requested collection whose scope is not joined. A crash can leave such
   * a record.
   */
  private CompletionStage<Void> deleteRequestIfStale(String name) {
    return wasJoined(name) ? CompletableFuture.completedFuture(null) : selection.recordLeave(name);
  }

  private boolean wasJoined(String name) {
    return knownSecrets.has(name)
        && isResuming
        && replica.hasJoined(secrets.membership(name).scopeId());
  }

  /** Joins the collections that were listed since the last run, up to the collection limit. */
  private CompletionStage<Void> joinNewlyListed() {
    isResuming = false;
    Set<String> others = new TreeSet<>(overLimit);
    overLimit.clear();
    others.forEach(name -> joinIfSelected(name, false));
    return joined.awaitOperations();
  }

  // ---- Queries

  /** Returns the names of the collections that can be opened. Reads the entire list. */
  public List<String> names() {
    return listedNames()
        .filter(name -> isLocalCollection(name) || !selection.isSelected(name))
        .toList();
  }

  /**
   * Returns the names of the collections that are not completely on this device, including those
   * that were evicted or exceed the collection limit. Reads the entire list.
   */
  public List<String> incompleteNames() {
    return listedNames().filter(name -> !isLocalCollection(name) || isIncomplete(name)).toList();
  }

  /** Returns the scopes of the incomplete local collections, and of an incomplete list. */
  public Set<ScopeId> arrivingScopes() {
    return Stream.concat(localNames().stream(), Stream.of(LISTING))
        .filter(this::isIncomplete)
        .map(name -> secrets.membership(name).scopeId())
        .collect(Collectors.toSet());
  }

  private boolean isIncomplete(String name) {
    return selection.isAwaitingInitialSync(name) || !joined.isDelivered(name);
  }

  /**
   * Returns true unless a collection was synced automatically from the time at which its name
   * arrived.
   */
  public boolean isRequested(String name) {
    return !isLocalCollection(name) || selection.isAwaitingInitialSync(name);
  }

  /** Reads all names unless the set is empty. */
  Stream<ScopeId> ownScopesAmong(Set<ScopeId> scopes) {
    return scopes.isEmpty()
        ? Stream.empty()
        : listedNames()
            .filter(knownSecrets::has)
            .map(name -> secrets.membership(name).scopeId())
            .filter(scopes::contains);
  }

  private Stream<String> listedNames() {
    Stream<String> listed =
        listing
            .map(list -> PlannedQuery.stream(PlannedQuery.scanAll(list.scope())))
            .orElseGet(Stream::empty)
            .flatMap(entry -> entry.id().flatMap(CollectionName::fromId).stream());
    Set<String> shared = knownSecrets.shared().keySet();
    return Stream.concat(listed.filter(name -> !shared.contains(name)), shared.stream()).sorted();
  }

  public List<String> localNames() {
    return joined.names().stream().sorted().toList();
  }

  public List<String> namesOverLimit() {
    return List.copyOf(overLimit);
  }

  public boolean isLocalCollection(String name) {
    return joined.names().contains(name);
  }

  private boolean isInList(String name) {
    return knownSecrets.shared().containsKey(name)
        || CollectionName.fromId(Value.of(name)).isPresent()
            && listing.flatMap(list -> list.scope().get(Value.of(name))).isPresent();
  }

  /** Returns true if a name is among {@link #names}. */
  public boolean isListed(String name) {
    return isLocalCollection(name) || isInList(name) && !selection.isSelected(name);
  }

  private void requireListed(String name) {
    if (!isListed(name)) {
      throw ApiBridge.newUnknownCollectionException(name);
    }
  }

  public CollectionState state(String name) {
    requireListed(name);
    if (!isLocalCollection(name)) {
      return CollectionState.ELSEWHERE;
    }
    if (selection.isPartial(name)) {
      return CollectionState.PARTIAL;
    }
    return isIncomplete(name) ? CollectionState.ARRIVING : CollectionState.HERE;
  }

  // ---- Automatic joining and leaving

  /**
   * Handles a local or remote change that added a collection to the list or removed one. Called on
   * the engine thread.
   */
  private void onListChanged(
      Value id, Optional<Document> before, Optional<Document> after, boolean isLocal) {
    CollectionName.fromId(id)
        .ifPresent(
            name -> {
              if (after.isEmpty()) {
                leaveCollection(name);
              } else if (before.isEmpty()) {
                joinIfSelected(name, false);
              }
            });
  }

  /** Handles the erasure of a document of the list. Called on the engine thread. */
  private void onEntryErased(DocumentChange change) {
    if (change.cause() == ChangeCause.ERASED && !hasLeft) {
      DocumentIdMapper.idOfErased(change.before())
          .flatMap(CollectionName::fromId)
          .ifPresent(this::resetCollection);
    }
  }

  /**
   * Leaves an erased collection. If the name is listed again, the name denotes a new collection.
   */
  private void resetCollection(String name) {
    leaveCollection(name);
    JoinedCollections.logFailure("reset", selection.clearEviction(name));
    if (isInList(name)) {
      joinIfSelected(name, false);
    }
  }

  /** Joins a listed collection if the collection should be local. Idempotent. */
  private void joinIfSelected(String name, boolean needsInitialSync) {
    if (isLocalCollection(name)) {
      return;
    }
    if (wasJoined(name)) {
      joinInBackground(name, false);
    } else if (!selection.isSelected(name) && !selection.isPartial(name)) {
      notifyWaiters(name);
    } else if (!selection.isEvicted(name)) {
      if (!isResuming && isBelowLimit()) {
        joinInBackground(name, needsInitialSync);
      } else {
        markOverLimit(name);
      }
    }
  }

  private void joinInBackground(String name, boolean needsInitialSync) {
    CompletionStage<Void> done =
        joinCollection(name, needsInitialSync, Origin.REMOTE)
            .thenRun(() -> decideIfTentative(name));
    JoinedCollections.logFailure("join", done);
    resources.retryOnStoreFailure(
        commonScope(),
        done,
        () -> {
          if (!hasLeft && isInList(name)) {
            joinIfSelected(name, needsInitialSync);
          }
        });
  }

  /** Returns a scope that stays joined while the database is loaded, also on a limited reader. */
  private ScopeId commonScope() {
    return database().isPrivate() ? ScopeMembership.memberLog(database()).scopeId() : scope();
  }

  private boolean isBelowLimit() {
    return joined.names().size() < collectionsMax;
  }

  private CompletionStage<Void> joinCollection(
      String name, boolean needsInitialSync, Origin origin) {
    overLimit.remove(name);
    CompletionStage<Void> done = joined.join(name, needsInitialSync, origin);
    notifyWaiters(name);
    return done;
  }

  private void notifyWaiters(String name) {
    listingWaiters.forEach(
        (future, awaitedName) -> {
          if (awaitedName.equals(name)) {
            future.complete(true);
          }
        });
  }

  private void markOverLimit(String name) {
    if (overLimit.isEmpty() && !isResuming) {
      LOG.warn(
          "collection '{}' of a database is not synced, and neither are further"
              + " collections: this node has reached its limit of {}; the node's status lists"
              + " all affected collections",
          name,
          collectionsMax);
    }
    overLimit.add(name);
  }

  private void leaveCollection(String name) {
    overLimit.remove(name);
    if (isLocalCollection(name)) {
      // Peers leave the collection too, so no peer would accept its unsent changes.
      JoinedCollections.logFailure("leave", joined.leave(name, UnsentChanges.DISCARD));
    }
  }

  // ---- Requests from the application

  /** Sets the sync patterns, and completes when all collections that they add are joined. */
  CompletionStage<Void> setSyncPatterns(CollectionPatterns patterns) {
    return onEngineThread(() -> joined.runSerialized(LISTING, () -> applySyncPatterns(patterns)))
        .thenCompose(scanned -> joined.awaitOperations());
  }

  private CompletionStage<Void> applySyncPatterns(CollectionPatterns patterns) {
    CollectionPatterns previous = selection.patterns();
    List.copyOf(overLimit).stream()
        .filter(name -> !patterns.matches(name))
        .forEach(overLimit::remove);
    return selection
        .setPatterns(patterns, joined.names())
        .thenCompose(noted -> scanList(patterns.ranges(), name -> !previous.matches(name)));
  }

  /** Opens a collection, and makes the collection local if necessary. */
  public CompletionStage<LocalCollection> open(String name) {
    return joined.opened(name).orElseGet(() -> onEngineThread(() -> requestCollection(name)));
  }

  private CompletionStage<LocalCollection> requestCollection(String name) {
    requireListed(name);
    return isLocalCollection(name)
        ? joined.open(name)
        : joinWithinLimit(name, Origin.REMOTE).thenCompose(local -> requestCollection(name));
  }

  private CompletionStage<Void> joinWithinLimit(String name, Origin origin) {
    if (!isBelowLimit()) {
      throw new IllegalStateException(
          "this node has "
              + joined.names().size()
              + " collections of the database, and its limit is "
              + collectionsMax
              + ": remove a collection from this node before adding '"
              + name
              + "'");
    }
    return joinCollection(name, origin == Origin.REMOTE, origin);
  }

  /**
   * Opens a collection and waits for its initial sync. Completes with false if the initial sync has
   * not finished within the timeout.
   */
  public CompletionStage<Boolean> awaitInitialSync(String name, Duration timeout) {
    return replica.withDeadline(
        timeout, deadline -> open(name).thenCompose(open -> awaitInitialSync(name, deadline)));
  }

  private CompletionStage<Boolean> awaitInitialSync(String name, CompletionStage<Void> deadline) {
    if (!isIncomplete(name) || selection.isPartial(name)) {
      return CompletableFuture.completedFuture(!selection.isPartial(name));
    }
    return onEngineThread(() -> joined.initialSync(name))
        .handle((arrived, left) -> left == null)
        .applyToEither(deadline.thenApply(expired -> false), hasArrived -> hasArrived);
  }

  /**
   * Completes when the initial sync of a local collection has finished, or the collection is left.
   */
  public CompletionStage<Void> whenArrived(String name) {
    return onEngineThread(() -> joined.initialSync(name)).exceptionally(left -> null);
  }

  /**
   * Applies a record that was just stored. A listed collection with subscriptions becomes local.
   */
  CompletionStage<Void> applySubscriptions(SubscriptionRecord record) {
    String name = record.collection();
    return onEngineThread(
        () -> {
          selection.onSubscriptionsStored(record);
          if (isLocalCollection(name) || !record.isPartial()) {
            return joined.applySubscriptions(name);
          }
          return isInList(name)
              ? joinWithinLimit(name, Origin.REMOTE)
              : selection.clearEviction(name);
        });
  }

  /** Returns the name of the local collection that has a scope. */
  public Optional<String> localNameOf(ScopeId scope) {
    return joined.names().stream()
        .filter(name -> secrets.membership(name).scopeId().equals(scope))
        .findFirst();
  }

  /** Opens an evaluator if a scope belongs to a local collection. */
  CompletionStage<Optional<FilterEvaluator>> openEvaluator(ScopeId scope, Runnable onClose) {
    return onEngineThread(
        () ->
            localNameOf(scope)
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
                                            () -> !isIncomplete(name),
                                            onClose))))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
  }

  /** Returns true if a collection is local or in the list, even if the collection was evicted. */
  public boolean exists(String name) {
    return isLocalCollection(name) || isInList(name);
  }

  /** Completes a future with true when a collection {@linkplain #exists exists}. */
  public void completeWhenExisting(String name, CompletableFuture<Boolean> result) {
    listingWaiters.put(result, name);
    var unusedRemoval = result.whenComplete((any, failure) -> listingWaiters.remove(result));
    var unused = executor.call(() -> exists(name) && result.complete(true));
  }

  /** Marks a local collection as arriving, until a peer or a remote storage has delivered it. */
  public CompletionStage<Void> markArriving(String name) {
    return onEngineThread(() -> joined.markArriving(name));
  }

  public CompletionStage<LocalCollection> create(String name) {
    return onEngineThread(() -> isLocalCollection(name) ? addToList(name) : createNew(name))
        .thenCompose(listed -> open(name));
  }

  /**
   * Joins a collection and then lists it. Joining comes first, so that a call that exceeds the
   * collection limit writes nothing to the catalogue.
   */
  private CompletionStage<Void> createNew(String name) {
    if (!knownSecrets.has(name)) {
      throw KnownSecrets.limitedReaderException();
    }
    return joinWithinLimit(name, originOf(name))
        .thenCompose(local -> addToList(name))
        .thenRun(() -> decideIfTentative(name))
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                replica.scheduler().run(() -> leaveUnlessListed(name));
              }
            });
  }

  /**
   * Leaves a collection unless it is listed. Another writer may have listed the collection in the
   * meantime, and that change would not be reported a second time.
   */
  private void leaveUnlessListed(String name) {
    if (!isInList(name)) {
      leaveCollection(name);
    }
  }

  private Origin originOf(String name) {
    if (isInList(name)) {
      return Origin.REMOTE;
    }
    boolean isNew = joined.isDelivered(LISTING) && replica.historyOnLane(entryId(name)).isEmpty();
    return isNew ? Origin.CREATED : Origin.TENTATIVE;
  }

  private DocumentId entryId(String name) {
    return listing().scope().idMapper().resolve(entryName(name)).documentId();
  }

  private void decideIfTentative(String name) {
    ScopeId collection = secrets.membership(name).scopeId();
    if (replica.syncStates().isTentative(collection) && listing.isPresent()) {
      resources.retryOnStoreFailure(
          commonScope(),
          TentativeCollections.decide(replica, scope(), entryId(name), collection),
          () -> decideIfTentative(name));
    }
  }

  private CompletionStage<Void> addToList(String name) {
    if (isInList(name)) { // This also succeeds for a member without write access.
      return CompletableFuture.completedFuture(null);
    }
    Document entry = Document.of(Document.ID, Value.of(name));
    return listing()
        .writer(listing().access())
        .insertIfAbsent(
            joined.isDelivered(LISTING) ? entry : entry.with(TentativeCollections.FIELD, true))
        .thenAccept(done -> {});
  }

  /**
   * Completes when a collection is listed. Fails with an {@link UnknownCollectionException} if the
   * collection is not listed by the deadline. The list is checked once even if the deadline has
   * passed.
   */
  public CompletionStage<Void> awaitListed(String name, CompletionStage<Void> deadline) {
    CompletableFuture<Boolean> listed = new CompletableFuture<>();
    listingWaiters.put(listed, name);
    var unused =
        executor
            .call(() -> isListed(name) && listed.complete(true))
            .whenComplete((checked, failure) -> deadline.thenRun(() -> listed.complete(false)));
    return listed.thenAccept(
        isListed -> {
          listingWaiters.remove(listed);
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
      requireListed(name);
      scopes.add(secrets.membership(name).scopeId());
    }
    if (!scopes.isEmpty()) {
      scopes.add(scope());
    }
    return SequentialRunner.run(
            names.stream().filter(name -> !isLocalCollection(name)).toList(),
            name -> open(name).thenAccept(open -> {}))
        .thenCompose(
            local ->
                direction.isPresent()
                    ? replica.addReplicator(peer, scopes, direction.get())
                    : replica.addReplicator(peer, scopes));
  }

  /** Evicts a collection. Completes with false if unsent changes defer the deletion. */
  public CompletionStage<Boolean> evict(String name, UnsentChanges unsent) {
    return new PendingRemovals(replica)
        .list()
        .thenCompose(
            pending -> {
              if (unsent == UnsentChanges.KEEP
                  || !pending.contains(new PendingRemoval(database(), Optional.of(name)))) {
                requireListed(name);
              }
              ScopeId collection = secrets.membership(name).scopeId();
              return onEngineThread(() -> joined.evict(name, unsent))
                  .thenCompose(
                      isDeleted ->
                          isDeleted
                              ? CompletableFuture.completedFuture(true)
                              : replica.leaves().awaitAnswers(collection));
            });
  }

  public CompletionStage<Void> dropEverywhere(String name) {
    requireListed(name);

    return listing()
        .writer(listing().access())
        .changeOne(Filter.eq(Document.ID, name), Sort.BY_ID, CollectionWriter.DELETION)
        .thenCompose(done -> onEngineThread(joined::awaitOperations));
  }

  /**
   * Erases a collection. A collection that was removed from the list can also be erased, because
   * its data is still in the stores.
   */
  public CompletionStage<Void> erase(String name) {
    DocumentName entry = entryName(name);
    int erasuresBefore = timesErased(name);
    return replica
        .heads(listing().scope().idMapper().resolve(entry).documentId())
        .thenCompose(
            heads -> {
              if (heads.isEmpty()) {
                throw ApiBridge.newUnknownCollectionException(name);
              }
              return rules.prepareErasure(name);
            })
        .thenCompose(
            done ->
                replica.erasures().eraseScope(scope(), secrets.membership(name), List.of(entry)))
        .thenCompose(done -> eraseHiddenScopes(name, erasuresBefore + 1))
        .thenCompose(done -> onEngineThread(joined::awaitOperations));
  }

  /** Erases the scopes that a reverted erasure had hidden, and whose entries are now erased. */
  private CompletionStage<Void> eraseHiddenScopes(String name, int firstCount) {
    return SequentialRunner.run(
        IntStream.range(firstCount, timesErased(name)).boxed().toList(),
        count ->
            replica
                .erasures()
                .eraseScope(
                    scope(), secrets.withErasureCounts(any -> count).membership(name), List.of()));
  }

  /**
   * Returns true if no work is running, no call is waiting, and no collection is over the limit.
   * Must be called on the engine thread.
   */
  boolean isIdle() {
    return listingWaiters.isEmpty() && overLimit.isEmpty() && joined.isIdle();
  }

  /**
   * Stops observing the list and the collections. The scopes stay joined. Must be called on the
   * engine thread.
   */
  void unload() {
    hasLeft = true;
    listing.ifPresent(LocalCollection::unload);
    joined.unload();
  }

  /**
   * Leaves every scope of the database. The list is left first, because it could otherwise cause
   * more collections to be joined.
   */
  public CompletionStage<Void> leave(UnsentChanges unsent) {
    hasLeft = true;
    return onEngineThread(() -> joined.runSerialized(LISTING, () -> leaveListing(unsent)))
        .thenCompose(
            ignored ->
                onEngineThread(
                    () -> SequentialRunner.run(localNames(), name -> joined.leave(name, unsent))))
        .thenCompose(left -> selection.deleteRecords());
  }

  private CompletionStage<Void> leaveListing(UnsentChanges unsent) {
    return listing
        .map(
            list ->
                new PendingRemovals(replica)
                    .leave(database(), scope(), unsent)
                    .thenCompose(left -> list.deleteDerivedData()))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }
}
