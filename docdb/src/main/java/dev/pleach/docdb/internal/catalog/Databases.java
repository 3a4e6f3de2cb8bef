package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.UnknownDatabaseException;
import dev.pleach.docdb.internal.attachment.AttachmentPrefetcher;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.docdb.internal.store.Holdings;
import dev.pleach.docdb.internal.store.Records;
import dev.pleach.docdb.internal.store.Secrets;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads and unloads the databases of a node. A node with few databases has all of them loaded. A
 * node with many databases keeps only those loaded that a call has leased or that have changed
 * recently. The other databases continue to sync in the replica, and are loaded at the next commit
 * or call (docs/design/0020-many-databases.md). Thread-safe.
 */
public final class Databases {
  private static final Logger LOG = LoggerFactory.getLogger(Databases.class);

  /** No database is unloaded while the node has at most this many databases. */
  public static final int FEW = 64;

  /**
   * The interval between idle checks. A database is unloaded if it has not changed between two
   * checks.
   */
  private static final Duration LOOK_EVERY = Duration.ofMinutes(2);

  /** The maximum number of databases that are unloaded in one task and share one disk sync. */
  private static final int PER_TASK = 256;

  private final Replica replica;
  private final EngineLane lane;
  private final CollectionFactory factory;
  private final Optional<AttachmentPrefetcher> keeper;
  private final PleachOptions options;
  private final Set<DatabaseId> all = ConcurrentHashMap.newKeySet();
  private final Map<DatabaseId, Loaded> loaded = new ConcurrentHashMap<>();

  /**
   * The database of each scope, for public databases only. The scope of a private database
   * identifies its database directly.
   */
  private final Map<ScopeId, DatabaseId> owners = new ConcurrentHashMap<>();

  private final AtomicBoolean isLooking = new AtomicBoolean();
  private volatile boolean isClosed;

  /** A loaded database. The fields are guarded by the lock of the registry. */
  private static final class Loaded {
    private final DatabaseId id;
    private final Holdings holdings;
    private final CompletableFuture<JoinedDatabase> joined = new CompletableFuture<>();
    private int holds;
    private Optional<Sum128> lastSeen = Optional.empty();

    Loaded(DatabaseId id, Holdings holdings) {
      this.id = id;
      this.holdings = holdings;
    }
  }

  /** A lease that keeps a database loaded until the lease is released. */
  public record Hold(CompletionStage<JoinedDatabase> joined, Runnable release) {}

  public Databases(
      Replica replica,
      EngineLane lane,
      CollectionFactory factory,
      Optional<AttachmentPrefetcher> keeper,
      PleachOptions options) {
    this.replica = replica;
    this.lane = lane;
    this.factory = factory;
    this.keeper = keeper;
    this.options = options;
  }

  /**
   * Registers the stored databases, and loads every database that does not match its unload
   * checkpoint.
   */
  public List<DatabaseId> resume() {
    List<DatabaseId> stored = Records.databases(options.store().states());
    all.addAll(stored);
    replica.watchScopes(scope -> of(scope).ifPresent(this::wake));
    Set<DatabaseId> unmoved =
        mayUnload() ? lane.await(() -> lane.call(() -> unmoved(stored))) : Set.of();
    List<DatabaseId> due = stored.stream().filter(id -> !unmoved.contains(id)).toList();
    for (int i = 0; i < due.size(); i++) {
      Hold hold = hold(due.get(i));
      lane.await(hold::joined);
      hold.release().run();
      if (i % PER_TASK == PER_TASK - 1
          && mayUnload()) { // All databases together might not fit into memory.
        LOG.info("checked {} of {} databases; this check runs only once", i + 1, due.size());
        lane.await(() -> lane.call(() -> unload(List.copyOf(loaded.values()))));
      }
    }
    return stored;
  }

  private Set<DatabaseId> unmoved(List<DatabaseId> stored) {
    Set<DatabaseId> found = new HashSet<>();
    LeftAs.forEach(
        options.store().states(),
        stored,
        (id, left) -> {
          left.scopes().forEach(scope -> note(scope, id));
          if (left.equals(state(left.scopes()))) {
            found.add(id);
          }
        });
    return found;
  }

  /**
   * Returns true if databases may be unloaded. Unloading is disabled if there is a write rule,
   * because the rule must be installed before any block of its database is merged.
   */
  private boolean mayUnload() {
    return all.size() > FEW && options.rule().isEmpty();
  }

  private void note(ScopeId scope, DatabaseId id) {
    if (!id.isClosed()) {
      owners.put(scope, id);
    }
  }

  /**
   * Returns the database that a scope belongs to, or empty if this node has not joined that
   * database.
   */
  public Optional<DatabaseId> of(ScopeMembership scope) {
    return scope
        .closedDatabase()
        .map(id -> DatabaseId.closed(id.bytes()))
        .or(() -> Optional.ofNullable(owners.get(scope.scopeId())))
        .filter(all::contains);
  }

  public boolean contains(DatabaseId id) {
    return all.contains(id);
  }

  public int count() {
    return all.size();
  }

  public List<DatabaseId> ids() {
    return all.stream().sorted().toList();
  }

  public List<DatabaseId> loadedIds() {
    return loaded.keySet().stream().sorted().toList();
  }

  /** Joins a database durably, and returns a lease on the database. */
  public CompletionStage<Hold> join(DatabaseId id) {
    return replica
        .putState(Records.database(id))
        .thenCompose(
            done -> {
              boolean isNew = all.add(id);
              Hold hold = hold(id);
              return hold.joined()
                  .whenComplete(
                      (joined, failure) -> {
                        if (failure != null && isNew) {
                          all.remove(id);
                        }
                      })
                  .thenApply(joined -> hold);
            });
  }

  /**
   * Loads a database if necessary, and returns a lease that keeps the database loaded.
   *
   * @throws UnknownDatabaseException if this node has not joined the database
   */
  public synchronized Hold hold(DatabaseId id) {
    if (!all.contains(id)) {
      throw ApiBridge.newUnknownDatabaseException();
    }
    Loaded one = loaded.get(id);
    Loaded held = one != null ? one : load(id);
    held.holds++;
    return new Hold(held.joined, () -> release(held));
  }

  private synchronized void release(Loaded one) {
    one.holds--;
  }

  /**
   * Loads a database because a commit may have added a collection or an attachment. Called on the
   * engine thread, during the commit.
   */
  private void wake(DatabaseId id) {
    if (!loaded.containsKey(id) && !isClosed) {
      Hold hold = hold(id);
      hold.release().run();
      JoinedCollections.report("look for", hold.joined());
    }
  }

  private Loaded load(DatabaseId id) {
    Loaded one = new Loaded(id, new Holdings(replica, scope -> note(scope, id)));
    loaded.put(id, one);
    var unused =
        lane.call(
                () ->
                    JoinedDatabase.load(
                        id, replica, lane, one.holdings, secrets -> openCatalogue(one, secrets)))
            .thenCompose(stage -> stage)
            .whenComplete(
                (joined, failure) -> {
                  if (failure == null) {
                    one.joined.complete(joined);
                  } else {
                    one.holdings.close();
                    loaded.remove(id, one); // Lets the next call try again.
                    one.joined.completeExceptionally(failure);
                  }
                });
    if (mayUnload() && isLooking.compareAndSet(false, true)) {
      replica.scheduler().runAfter(LOOK_EVERY, this::look);
    }
    return one;
  }

  private CompletionStage<Catalogue> openCatalogue(Loaded database, Secrets secrets) {
    Choices choices = new Choices(replica, options.store().states(), database.id, options.keeps());
    return new Catalogue(
            replica,
            lane,
            database.holdings,
            factory,
            keeper,
            secrets,
            choices,
            options.collectionsMax())
        .open();
  }

  /**
   * Removes a database from the registry. The result completes with the database, which the caller
   * must then leave.
   */
  public synchronized CompletionStage<JoinedDatabase> remove(DatabaseId id) {
    Hold hold = hold(id);
    all.remove(id);
    loaded.remove(id);
    owners.values().removeIf(id::equals);
    return hold.joined();
  }

  // ---- Unloading, on the engine thread

  private void look() {
    if (!isClosed) {
      replica.scheduler().runAfter(LOOK_EVERY, this::look);
      lookAt(List.copyOf(loaded.values()));
    }
  }

  private void lookAt(List<Loaded> some) {
    if (some.isEmpty() || isClosed) {
      return;
    }
    int end = Math.min(PER_TASK, some.size());
    boolean unused = unload(some.subList(0, end).stream().filter(this::hasNotMoved).toList());
    replica.scheduler().run(() -> lookAt(some.subList(end, some.size())));
  }

  private synchronized boolean hasNotMoved(Loaded one) {
    Optional<Sum128> before = one.lastSeen;
    one.lastSeen = Optional.of(state(one.holdings.scopes()).digest());
    return one.lastSeen.equals(before);
  }

  private boolean unload(List<Loaded> some) {
    List<StateRecord> records = new ArrayList<>();
    synchronized (this) {
      for (Loaded one : some) {
        if (mayUnload() && one.holds == 0 && isSettled(one) && loaded.remove(one.id, one)) {
          records.add(record(one));
          one.joined.join().unload();
          one.holdings.close();
        }
      }
    }
    write(records);
    return true;
  }

  private static boolean isSettled(Loaded one) {
    return one.joined.isDone()
        && !one.joined.isCompletedExceptionally()
        && !one.holdings.isBusy()
        && one.joined.join().isSettled();
  }

  private StateRecord record(Loaded one) {
    return state(one.holdings.scopes()).record(one.id);
  }

  private LeftAs state(List<ScopeId> scopes) {
    Sum128 sum = scopes.stream().map(replica::digestOnLane).reduce(Sum128.ZERO, Sum128::plus);
    return new LeftAs(scopes, sum, options.keepsAttachments());
  }

  private void write(List<StateRecord> records) {
    try {
      if (!records.isEmpty()) {
        options.store().commit(Batch.ofStates(records));
      }
    } catch (StoreException e) {
      LOG.debug(
          "could not write the unload checkpoints, so the next start loads {} databases",
          records.size(),
          e);
    }
  }

  /**
   * Records which databases the next startup does not need to load. Call this method before the
   * replica closes.
   */
  public void close() {
    isClosed = true;
    if (mayUnload()) {
      replica
          .scheduler()
          .run(
              () ->
                  write(
                      loaded.values().stream()
                          .filter(Databases::isSettled)
                          .map(this::record)
                          .toList()));
    }
  }
}
