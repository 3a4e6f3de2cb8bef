package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.docdb.internal.store.CollectionName;
import dev.pleach.docdb.internal.store.Records;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.replica.Replica;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Stores the names that this device uses for its databases. A name is retained after its database
 * is left, because the documents stay in the store and would be unreachable without the name.
 * Thread-safe, but must not be called on the engine thread.
 */
public final class DatabaseNames {
  private final Replica replica;
  private final EngineLane lane;
  private final StateStore states;

  /** Counts the writes. The cached names are stale if they were read before the last write. */
  private final AtomicLong writes = new AtomicLong();

  private volatile Read read = new Read(-1, Map.of());

  private record Read(long writes, Map<String, List<String>> byAddress) {}

  public DatabaseNames(Replica replica, EngineLane lane, StateStore states) {
    this.replica = replica;
    this.lane = lane;
    this.states = states;
  }

  /**
   * Returns the database with the given name. If no database has the name, first assigns the name
   * to a new id.
   */
  public DatabaseId findOrGive(String name, Supplier<DatabaseId> fresh) {
    lane.requireOutside();
    synchronized (this) {
      Optional<DatabaseId> known = Records.named(states, require(name));
      DatabaseId database = known.orElseGet(fresh);
      if (known.isEmpty()) {
        put(Records.named(name, database));
      }
      return database;
    }
  }

  public Optional<String> of(DatabaseId database) {
    return all(database).stream().findFirst();
  }

  public void set(DatabaseId database, String name) {
    lane.requireOutside();
    synchronized (this) {
      Optional<DatabaseId> other =
          Records.named(states, require(name)).filter(named -> !named.equals(database));
      if (other.filter(named -> Records.isJoined(states, named)).isPresent()) {
        throw new IllegalArgumentException(
            "another database is named '"
                + name
                + "' on this device: rename or leave that database first");
      }
      List<String> former = all(database);
      put(
          Records.named(
              name,
              database)); // Written first, so that a crash cannot leave the database without a
      // name.
      former.stream().filter(one -> !one.equals(name)).map(Records::notNamed).forEach(this::put);
    }
  }

  private void put(StateRecord record) {
    try {
      lane.await(() -> replica.putState(record));
    } finally {
      writes.incrementAndGet();
    }
  }

  /**
   * Returns the names of a database from a cache, so that listing very many databases needs only
   * one scan.
   */
  private List<String> all(DatabaseId database) {
    long now = writes.get();
    Read known = read;
    if (known.writes() != now) {
      known = new Read(now, Records.names(states));
      read = known;
    }
    return known.byAddress().getOrDefault(database.address(), List.of());
  }

  private static String require(String name) {
    String start = name.strip().toLowerCase(Locale.ROOT);
    if (start.startsWith("pleach:") || (start.startsWith("pleach1") && start.length() > 40)) {
      throw new IllegalArgumentException(
          "this is a link or an address, not the name of a database: pass it to join");
    }
    return CollectionName.require("database", name);
  }
}
