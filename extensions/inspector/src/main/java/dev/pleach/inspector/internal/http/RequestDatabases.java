package dev.pleach.inspector.internal.http;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Pleach;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tracks the databases that the HTTP request on the current thread uses, and releases them when the
 * request ends. A node with very many databases therefore does not keep every requested database in
 * memory.
 */
public final class RequestDatabases {
  private static final ThreadLocal<List<Database>> IN_USE = new ThreadLocal<>();

  private RequestDatabases() {}

  public static void beginRequest() {
    IN_USE.set(new ArrayList<>());
  }

  public static void endRequest() {
    Optional.ofNullable(IN_USE.get()).ifPresent(all -> all.forEach(Database::release));
    IN_USE.remove();
  }

  /**
   * Registers a database for release at the end of the request, and returns the database. Outside a
   * request, the database is never released.
   */
  public static Database track(Database database) {
    Optional.ofNullable(IN_USE.get()).ifPresent(all -> all.add(database));
    return database;
  }

  /**
   * Returns the databases that are in memory. These are all databases, unless the node has very
   * many.
   */
  public static List<Database> loaded(Pleach pleach) {
    return pleach.loadedDatabases().stream().map(RequestDatabases::track).toList();
  }
}
