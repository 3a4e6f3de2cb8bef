package dev.pleach.docdb.internal.backup;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.internal.catalog.DatabaseRegistry;
import dev.pleach.replica.internal.Archives;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Visits many databases with limited memory, by unloading the databases that were loaded since the
 * visitor was created. Not thread-safe, and must not be used on the engine thread.
 */
public final class DatabaseVisitor {
  /** The number of further databases that may be loaded before they are unloaded together. */
  static final int BATCH = 128;

  private final DatabaseRegistry databases;
  private final Archives archives;
  private final Set<DatabaseId> loadedBefore;
  private int loadedAfterUnload;

  public DatabaseVisitor(DatabaseRegistry databases, Archives archives) {
    this.databases = databases;
    this.archives = archives;
    this.loadedBefore = new HashSet<>(databases.loadedIds());
    this.loadedAfterUnload = loadedBefore.size();
  }

  /**
   * Runs an action on a database, and then releases the handle. Ignores a failure of the action if
   * the database has been left or deleted meanwhile.
   */
  public void visitIfJoined(Database database, Consumer<Database> action) {
    try {
      action.accept(database);
    } catch (RuntimeException e) {
      if (databases.contains(database.id())) {
        throw e;
      }
    } finally {
      database.release();
      unloadIfMany();
    }
  }

  void unloadIfMany() {
    loadedAfterUnload = Math.min(loadedAfterUnload, databases.loadedCount());
    if (databases.loadedCount() - loadedAfterUnload >= BATCH) {
      List<DatabaseId> ids =
          databases.loadedIds().stream().filter(id -> !loadedBefore.contains(id)).toList();
      databases.unloadNow(ids);
      archives.releaseMemberLogs(ids);
      loadedAfterUnload = databases.loadedCount();
    }
  }
}
