package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.docdb.internal.store.CollectionName;
import dev.pleach.docdb.internal.store.MetadataRecords;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.replica.Replica;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Stores the names that this device uses for its databases. A name is retained after its database
 * is left, because the documents stay in the store and would be unreachable without the name.
 * Thread-safe, but must not be called on the engine thread.
 */
public final class DatabaseNames {
  private final Replica replica;
  private final EngineInvoker executor;
  private final StateStore states;
  private final Lock lock = new ReentrantLock();

  /** Counts the writes. The cached names are stale if they were read before the last write. */
  private final AtomicLong writes = new AtomicLong();

  private volatile CachedNames cache = new CachedNames(-1, Map.of());

  /** The names that were last read or written. Unlike the cache, a write does not clear them. */
  private final Map<DatabaseId, String> lastKnownNames = new ConcurrentHashMap<>();

  private record CachedNames(long writes, Map<String, List<String>> byAddress) {}

  public DatabaseNames(Replica replica, EngineInvoker executor, StateStore states) {
    this.replica = replica;
    this.executor = executor;
    this.states = states;
  }

  /** Returns the database with the given name, even if this device has left the database. */
  public Optional<DatabaseId> find(String name) {
    return findUnvalidated(requireValidName(name));
  }

  /** Works like {@link #find}, but returns empty instead of rejecting a link or an address. */
  public Optional<DatabaseId> findUnvalidated(String name) {
    Optional<DatabaseId> database = MetadataRecords.databaseName(states, name);
    database.ifPresent(found -> lastKnownNames.put(found, name));
    return database;
  }

  /**
   * Returns the database with the given name. If no database has the name, first assigns the name
   * to a new id.
   */
  public DatabaseId findOrAssign(String name, Supplier<DatabaseId> newId) {
    executor.requireNotOnEngineThread();
    lock.lock();
    try {
      Optional<DatabaseId> existing = find(name);
      DatabaseId database = existing.orElseGet(newId);
      if (existing.isEmpty()) {
        put(MetadataRecords.databaseName(name, database));
        lastKnownNames.put(database, name);
      }
      return database;
    } finally {
      lock.unlock();
    }
  }

  public Optional<String> nameOf(DatabaseId database) {
    Optional<String> name = namesOf(database).stream().findFirst();
    name.ifPresent(found -> lastKnownNames.put(database, found));
    return name;
  }

  /**
   * Returns the name that was last read or written for a database, without reading the store. May
   * be called on any thread, also after the node is closed.
   */
  public Optional<String> lastKnownNameOf(DatabaseId database) {
    return Optional.ofNullable(lastKnownNames.get(database));
  }

  public void setName(DatabaseId database, String name) {
    executor.requireNotOnEngineThread();
    lock.lock();
    try {
      Optional<DatabaseId> other =
          MetadataRecords.databaseName(states, requireValidName(name))
              .filter(named -> !named.equals(database));
      if (other.filter(named -> MetadataRecords.isJoined(states, named)).isPresent()) {
        throw new IllegalArgumentException(
            "another database is named '"
                + name
                + "' on this device: rename or leave that database first");
      }
      List<String> previousNames = namesOf(database);
      CachedNames before = cache;
      put(
          MetadataRecords.databaseName(
              name,
              database)); // Written first, so that a crash cannot leave the database without a
      // name.
      other.ifPresent(lastKnownNames::remove);
      lastKnownNames.put(database, name);
      previousNames.stream()
          .filter(previousName -> !previousName.equals(name))
          .map(MetadataRecords::databaseNameRemoval)
          .forEach(this::put);
      if (previousNames.isEmpty() && other.isEmpty()) {
        // A restore names many databases, and must not scan all names after each database. Any
        // further write makes the cache stale, because the count then differs.
        before.byAddress().put(database.address(), List.of(name));
        cache = new CachedNames(before.writes() + 1, before.byAddress());
      }
    } finally {
      lock.unlock();
    }
  }

  /** Deletes the names of a database without blocking. May be called on the engine thread. */
  public CompletionStage<Void> deleteNames(DatabaseId database) {
    lastKnownNames.remove(database);
    return SequentialRunner.run(
            namesOf(database), name -> replica.putState(MetadataRecords.databaseNameRemoval(name)))
        .whenComplete((_, _) -> writes.incrementAndGet());
  }

  private void put(StateRecord record) {
    try {
      executor.awaitWrite(() -> replica.putState(record));
    } finally {
      writes.incrementAndGet();
    }
  }

  /**
   * Returns the names of a database from a cache, so that listing very many databases needs only
   * one scan.
   */
  private List<String> namesOf(DatabaseId database) {
    long writeCount = writes.get();
    CachedNames existing = cache;
    if (existing.writes() != writeCount) {
      existing =
          new CachedNames(writeCount, new ConcurrentHashMap<>(MetadataRecords.names(states)));
      cache = existing;
    }
    return existing.byAddress().getOrDefault(database.address(), List.of());
  }

  private static String requireValidName(String name) {
    String start = name.strip().toLowerCase(Locale.ROOT);
    if (start.startsWith("pleach:") || (start.startsWith("pleach1") && start.length() > 40)) {
      throw new IllegalArgumentException(
          "this is a link or an address, not the name of a database: pass it to join");
    }
    return CollectionName.require("database", name);
  }
}
