package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.replica.Replica;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.internal.Archives;
import dev.pleach.replica.internal.SyncStates;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Finds the databases with unsaved or refused work, without loading them. The scopes of an unloaded
 * database stay joined, so the replica knows their sync state. Thread-safe, and must not be used on
 * the engine thread.
 */
public final class UnsavedDatabaseFinder {
  private final Replica replica;
  private final EngineInvoker executor;
  private final DatabaseRegistry registry;
  private final Lock lock = new ReentrantLock();

  /**
   * The examined databases. Each watcher removes its entry when the sync state may have changed, so
   * a repeated call examines only the other databases.
   */
  private final Map<DatabaseId, Examined> examined = new ConcurrentHashMap<>();

  private record Examined(Subscription watcher, boolean isSaved) {}

  public UnsavedDatabaseFinder(Replica replica, EngineInvoker executor, DatabaseRegistry registry) {
    this.replica = replica;
    this.executor = executor;
    this.registry = registry;
  }

  /** Returns the databases, ordered by id. */
  public List<DatabaseId> find() {
    Set<DatabaseId> found = new TreeSet<>();
    executor
        .await(replica.internal().syncStates()::scopesOverQuota)
        .forEach(scope -> registry.databaseOf(scope).ifPresent(found::add));
    lock.lock();
    try {
      Map<DatabaseId, Examined> known = new HashMap<>(examined);
      known.forEach(
          (id, result) -> {
            if (!result.isSaved() && registry.contains(id)) {
              found.add(id);
            }
          });
      registry
          .findScopesOfReadable(id -> !known.containsKey(id))
          .forEach(
              (id, scopes) -> {
                if (!isSaved(id, scopes)) {
                  found.add(id);
                }
              });
    } finally {
      lock.unlock();
    }
    return List.copyOf(found);
  }

  private boolean isSaved(DatabaseId id, Set<ScopeId> scopes) {
    SyncStates states = replica.internal().syncStates();
    Set<ScopeId> all = new HashSet<>(scopes);
    all.addAll(executor.await(() -> new PendingRemovals(replica).scopesOf(id)));
    // The watcher starts first, so that a change during the examination is noticed.
    Subscription watcher = states.watch(JoinedDatabase.commonScopeOf(id), () -> forget(id));
    examined.put(id, new Examined(watcher, false));
    try {
      boolean isSaved = executor.await(() -> states.isSaved(id, all));
      examined.replace(id, new Examined(watcher, isSaved));
      return isSaved;
    } catch (RuntimeException e) {
      forget(id);
      throw e;
    } finally {
      new Archives(replica).releaseMemberLogs(List.of(id));
    }
  }

  private void forget(DatabaseId id) {
    Optional.ofNullable(examined.remove(id)).map(Examined::watcher).ifPresent(Subscription::close);
  }
}
