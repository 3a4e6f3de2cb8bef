package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.UnknownDatabaseException;
import dev.pleach.docdb.internal.attachment.AttachmentKeeper;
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
 * The databases of a node. Of few, all are loaded. Of many, only those are that a call holds or
 * that have moved lately; the others go on syncing in the replica, and are loaded when a commit or
 * a call comes (docs/design/0020-many-databases.md). For any thread.
 */
public final class Databases {
  private static final Logger LOG = LoggerFactory.getLogger(Databases.class);

  /** Databases in all up to which none is unloaded. */
  public static final int FEW = 64;

  /** A database is unloaded when it has not moved from one look to the next. */
  private static final Duration LOOK_EVERY = Duration.ofMinutes(2);

  /** Databases that are unloaded in one task, and share a disk sync. */
  private static final int PER_TASK = 256;

  private final Replica replica;
  private final EngineLane lane;
  private final CollectionFactory factory;
  private final Optional<AttachmentKeeper> keeper;
  private final PleachOptions options;
  private final Set<DatabaseId> all = ConcurrentHashMap.newKeySet();
  private final Map<DatabaseId, Loaded> loaded = new ConcurrentHashMap<>();

  /** Of the scopes of open databases; those of closed ones say it themselves. */
  private final Map<ScopeId, DatabaseId> owners = new ConcurrentHashMap<>();

  private final AtomicBoolean isLooking = new AtomicBoolean();
  private volatile boolean isClosed;

  /** A database in memory; the fields are guarded by the lock of all. */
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

  /** Keeps a database loaded until it is released. */
  public record Hold(CompletionStage<JoinedDatabase> joined, Runnable release) {}

  public Databases(
      Replica replica,
      EngineLane lane,
      CollectionFactory factory,
      Optional<AttachmentKeeper> keeper,
      PleachOptions options) {
    this.replica = replica;
    this.lane = lane;
    this.factory = factory;
    this.keeper = keeper;
    this.options = options;
  }

  /** Takes up those of the store, and loads all that are not as they were left. */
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
      if (i % PER_TASK == PER_TASK - 1 && mayUnload()) { // all at once might not fit
        LOG.info("{} of {} databases are looked at, which is done once", i + 1, due.size());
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

  /** A rule has to be in place before anything of its database is merged. */
  private boolean mayUnload() {
    return all.size() > FEW && options.rule().isEmpty();
  }

  private void note(ScopeId scope, DatabaseId id) {
    if (!id.isClosed()) {
      owners.put(scope, id);
    }
  }

  /** Returns the database of a scope, if it is of one that is here. */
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

  /** Takes part in a database, durably, and holds it. */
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
   * Loads a database if need be, and keeps it so.
   *
   * @throws UnknownDatabaseException if it is not here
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

  /** On the lane, in the middle of a commit: a new collection or attachment may have come. */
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
                    loaded.remove(id, one); // so that the next one tries again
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

  /** Takes a database out; what is returned completes with it, to be left. */
  public synchronized CompletionStage<JoinedDatabase> remove(DatabaseId id) {
    Hold hold = hold(id);
    all.remove(id);
    loaded.remove(id);
    owners.values().removeIf(id::equals);
    return hold.joined();
  }

  // ---- unloading, on the lane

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
      LOG.debug("the next start loads {} databases", records.size(), e);
    }
  }

  /** Writes down, before the replica closes, which databases the next start need not load. */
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
