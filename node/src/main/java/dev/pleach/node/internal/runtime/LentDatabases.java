package dev.pleach.node.internal.runtime;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Pleach;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The databases that the call on this thread uses. They are released when it ends, so that a node
 * with very many does not keep each in memory that was ever asked for.
 */
public final class LentDatabases {
  private static final ThreadLocal<List<Database>> LENT = new ThreadLocal<>();

  private LentDatabases() {}

  public static void beginCall() {
    LENT.set(new ArrayList<>());
  }

  public static void endCall() {
    Optional.ofNullable(LENT.get()).ifPresent(all -> all.forEach(Database::release));
    LENT.remove();
  }

  /** Returns a database that is in use until the call ends; outside of calls, for ever. */
  public static Database lend(Database database) {
    Optional.ofNullable(LENT.get()).ifPresent(all -> all.add(database));
    return database;
  }

  /** Returns those that are in memory: all, unless there are very many. */
  public static List<Database> loaded(Pleach pleach) {
    return pleach.loadedDatabases().stream().map(LentDatabases::lend).toList();
  }
}
