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
 * What this device calls its databases. A name outlasts leaving its database, whose documents stay
 * in the store and would be out of reach without it. For many threads, none of them the engine's.
 */
public final class DatabaseNames {
  private final Replica replica;
  private final EngineLane lane;
  private final StateStore states;

  /** Counts what is written: what was read before the last write holds no longer. */
  private final AtomicLong writes = new AtomicLong();

  private volatile Read read = new Read(-1, Map.of());

  private record Read(long writes, Map<String, List<String>> byAddress) {}

  public DatabaseNames(Replica replica, EngineLane lane, StateStore states) {
    this.replica = replica;
    this.lane = lane;
    this.states = states;
  }

  /** Returns the database of a name, which is given to a new id first if it has none. */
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
            "another database is called '" + name + "' here: rename or leave that one first");
      }
      List<String> former = all(database);
      put(Records.named(name, database)); // first, so that no crash leaves it without a name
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

  /** One scan serves a list of very many databases. */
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
          "this is a link or an address, not the name of a database: give it to join");
    }
    return CollectionName.require("database", name);
  }
}
