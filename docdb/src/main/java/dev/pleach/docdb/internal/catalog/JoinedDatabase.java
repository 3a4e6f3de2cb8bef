package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.internal.CollectionSecret;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.NotAMemberException;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.messaging.MembersBroadcaster;
import dev.pleach.docdb.internal.messaging.TopicFactory;
import dev.pleach.docdb.internal.store.CollectionPatterns;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.docdb.internal.store.MetadataRecords;
import dev.pleach.docdb.internal.store.OpenResources;
import dev.pleach.docdb.internal.subscription.SubscriptionRecord;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.MembersHandle;
import dev.pleach.replica.internal.ReadAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A database that this node has joined. The catalogue of a private database becomes available when
 * this device is a member with read access. Thread-safe.
 */
public final class JoinedDatabase {
  private final DatabaseId id;
  private final ScopeId commonScope;
  private final Optional<MembersHandle> members;
  private final Replica replica;
  private final EngineInvoker executor;
  private final CompletableFuture<DatabaseCollections> collections = new CompletableFuture<>();
  private final Lock broadcastersLock = new ReentrantLock();

  private final List<MembersBroadcaster> broadcasters = new ArrayList<>();

  /** The latest attempt to open the catalogue. Only the engine thread starts an attempt. */
  private volatile @Nullable CompletableFuture<DatabaseCollections> opening;

  private volatile boolean mayOpen = true;
  private volatile boolean hasTopics;

  private JoinedDatabase(
      DatabaseId id, Optional<MembersHandle> members, Replica replica, EngineInvoker executor) {
    this.id = id;
    this.commonScope = commonScopeOf(id);
    this.members = members;
    this.replica = replica;
    this.executor = executor;
  }

  /**
   * Loads a database. Completes when the member log of a private database is loaded, and when the
   * catalogue is open if this device has read access.
   */
  static CompletionStage<JoinedDatabase> load(
      DatabaseId id,
      Replica replica,
      EngineInvoker executor,
      OpenResources resources,
      Function<DatabaseSecrets, CompletionStage<DatabaseCollections>> opener) {
    return id.isPrivate()
        ? replica
            .internal()
            .members(id)
            .thenCompose(
                members ->
                    loadPrivate(
                        new JoinedDatabase(id, Optional.of(members), replica, executor),
                        resources,
                        opener))
        : new JoinedDatabase(id, Optional.empty(), replica, executor)
            .open(opener, new ReadAccess(false, Optional.of(id), List.of()));
  }

  private static CompletionStage<JoinedDatabase> loadPrivate(
      JoinedDatabase joined,
      OpenResources resources,
      Function<DatabaseSecrets, CompletionStage<DatabaseCollections>> opener) {
    MembersHandle members = joined.members.orElseThrow();
    return resources
        .addSubscription(
            joined.commonScope(), members.watch(_ -> joined.openLater(resources, opener)))
        .thenCompose(_ -> members.readAccess())
        .thenCompose(access -> joined.openIfReadable(opener, access))
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                joined.preventOpening();
              }
            });
  }

  private void openLater(
      OpenResources resources,
      Function<DatabaseSecrets, CompletionStage<DatabaseCollections>> opener) {
    MembersHandle handle = members.orElseThrow();
    CompletionStage<Void> opened =
        handle
            .readAccess()
            .thenCompose(access -> openIfReadable(opener, access))
            .thenAccept(
                _ ->
                    collectionsIfReadable()
                        .ifPresent(
                            loaded -> {
                              loaded.selector().refreshReadAccess(handle);
                              loaded.selector().compareWriteRule();
                            }));
    resources.retryOnStoreFailure(
        commonScope(),
        replica.internal().syncStates().trackJoin(opened),
        () -> openLater(resources, opener));
  }

  /** Prevents further attempts to open the catalogue. */
  void preventOpening() {
    mayOpen = false;
  }

  /** Returns the attempt to open the catalogue that is running or has succeeded. */
  private Optional<CompletionStage<DatabaseCollections>> activeAttempt() {
    CompletableFuture<DatabaseCollections> attempt = opening;
    return attempt == null || attempt.isCompletedExceptionally()
        ? Optional.empty()
        : Optional.of(attempt);
  }

  private CompletionStage<JoinedDatabase> openIfReadable(
      Function<DatabaseSecrets, CompletionStage<DatabaseCollections>> opener, ReadAccess access) {
    Optional<CompletionStage<DatabaseCollections>> attempt = activeAttempt();
    if (attempt.isPresent()) {
      return attempt.get().thenApply(_ -> this);
    }
    return access.isNone() || !mayOpen
        ? CompletableFuture.completedFuture(this)
        : open(opener, access);
  }

  private CompletionStage<JoinedDatabase> open(
      Function<DatabaseSecrets, CompletionStage<DatabaseCollections>> opener, ReadAccess access) {
    CompletableFuture<DatabaseCollections> attempt =
        opener
            .apply(new DatabaseSecrets(id, access))
            .thenApply(
                loaded -> {
                  collections.complete(loaded);
                  return loaded;
                })
            .toCompletableFuture();
    opening = attempt;
    return attempt.thenApply(_ -> this);
  }

  /** Returns the broadcasters that carry messages between the readers of a private database. */
  public List<MembersBroadcaster> broadcasters(TopicFactory topics) {
    broadcastersLock.lock();
    try {
      if (broadcasters.isEmpty()) {
        hasTopics = true;
        MembersHandle loaded = members.orElseThrow();
        broadcasters.addAll(topics.broadcasters(loaded));
        List<MembersBroadcaster> all = List.copyOf(broadcasters);
        executor.await(() -> loaded.watch(_ -> all.forEach(MembersBroadcaster::update)));
        all.forEach(broadcaster -> executor.await(broadcaster::update));
      }
      return List.copyOf(broadcasters);
    } finally {
      broadcastersLock.unlock();
    }
  }

  /**
   * Sets which collections are synced automatically. Also works before this device has read access.
   */
  public CompletionStage<Void> setSyncPatterns(CollectionPatterns patterns) {
    return executor
        .call(
            () ->
                activeAttempt()
                    .map(
                        attempt ->
                            attempt.thenCompose(
                                loaded -> loaded.selector().setSyncPatterns(patterns)))
                    .orElseGet(() -> replica.putState(MetadataRecords.syncPatterns(id, patterns))))
        .thenCompose(stage -> stage);
  }

  /** Applies a record that was just stored. Must be called on the engine thread. */
  CompletionStage<Void> applySubscriptions(SubscriptionRecord record) {
    return activeAttempt()
        .map(attempt -> attempt.thenCompose(loaded -> loaded.selector().applySubscriptions(record)))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  /** Returns true if the database may be unloaded. Must be called on the engine thread. */
  boolean isIdle() {
    return !hasTopics
        && (activeAttempt().isEmpty()
            || collectionsIfReadable().filter(loaded -> loaded.selector().isIdle()).isPresent());
  }

  /** Stops observing the database. Must be called on the engine thread. */
  void unload() {
    preventOpening();
    collectionsIfReadable().ifPresent(loaded -> loaded.selector().unload());
  }

  public DatabaseId id() {
    return id;
  }

  /** Returns the members of a private database, or empty for a public database. */
  public Optional<MembersHandle> members() {
    return members;
  }

  /** Returns a future that completes with the collections when this device has read access. */
  public CompletableFuture<DatabaseCollections> collections() {
    return collections;
  }

  /** Returns the scope that every peer of the database has joined. */
  public ScopeId commonScope() {
    return commonScope;
  }

  /** Returns the scopes of the member log and of the readable catalogue. */
  public Set<ScopeId> metadataScopes() {
    Set<ScopeId> scopes = new TreeSet<>(Set.of(commonScope()));
    collectionsIfReadable().ifPresent(loaded -> scopes.add(loaded.catalogue().scope()));
    return scopes;
  }

  /** Returns the {@link #commonScope} of a database that need not be joined. */
  public static ScopeId commonScopeOf(DatabaseId id) {
    return (id.isPrivate()
            ? ScopeMembership.memberLog(id)
            : ScopeMembership.open(CollectionSecret.catalogue(id)))
        .scopeId();
  }

  /** Returns the collections, or empty if this device cannot read the database. */
  public Optional<DatabaseCollections> collectionsIfReadable() {
    return Optional.ofNullable(collections.getNow(null));
  }

  /**
   * Returns the collections.
   *
   * @throws NotAMemberException if this device cannot read the database
   * @throws dev.pleach.port.StoreException if the latest attempt to open the catalogue has failed
   *     in the store
   */
  public DatabaseCollections requireCollections() {
    CompletableFuture<DatabaseCollections> attempt = opening;
    if (attempt != null && attempt.isCompletedExceptionally()) {
      return executor.await(() -> attempt);
    }
    return collectionsIfReadable()
        .orElseThrow(() -> ApiBridge.newNotAMemberException(describeMissingAccess()));
  }

  private String describeMissingAccess() {
    return members
        .flatMap(handle -> executor.callAndWait(handle::joinRefusalOnEngineThread))
        .map(reason -> reason.remedy() + " Until then, this device cannot read the database.")
        .orElse(
            "this device cannot read the database: it is not a member yet, or it is a relay. A"
                + " relay or a host never has the keys, so read on a member's device. An invited device becomes a member when it connects to another member: wait for"
                + " that (awaitCollection), or check why joining fails (joinFailure, or the status"
                + " of a node)");
  }

  /** Completes when all collections that have data in the store are known. Never fails. */
  public CompletionStage<Void> whenStoredCollectionsKnown() {
    return collectionsIfReadable()
        .map(all -> all.selector().inactive().whenSearched())
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }
}
