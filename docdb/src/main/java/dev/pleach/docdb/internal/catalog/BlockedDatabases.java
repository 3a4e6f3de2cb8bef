package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.internal.store.HostingRecord;
import dev.pleach.docdb.internal.store.StoreSchema;
import dev.pleach.docdb.internal.store.UserRecord;
import dev.pleach.port.Store;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The hosted databases whose users are blocked. The set is read before the node accepts peers, so a
 * block also applies between the start and the call of {@code hostFor}. Thread-safe.
 */
public final class BlockedDatabases {
  private final Set<DatabaseId> blocked = ConcurrentHashMap.newKeySet();
  private final boolean hadPublicDatabaseAtStart;

  /** Reads the blocks. A corrupt record is skipped here, and fails the call of {@code hostFor}. */
  public BlockedDatabases(Store store) {
    Set<String> users = new HashSet<>();
    store
        .states()
        .forEach(
            StoreSchema.HOSTED_USERS,
            (_, value) ->
                UserRecord.decode(value)
                    .filter(record -> record.settings().isBlocked())
                    .ifPresent(record -> users.add(record.user())));
    if (!users.isEmpty()) {
      store
          .states()
          .forEach(
              StoreSchema.HOSTED_DATABASES,
              (_, value) ->
                  HostingRecord.decode(value)
                      .filter(
                          record -> users.contains(record.user()) && !record.belongsToOperator())
                      .ifPresent(record -> blocked.add(record.database())));
    }
    hadPublicDatabaseAtStart = blocked.stream().anyMatch(id -> !id.isPrivate());
  }

  /** Blocks or unblocks a database. Returns true if the state has changed. */
  public boolean set(DatabaseId database, boolean isBlocked) {
    return isBlocked ? blocked.add(database) : blocked.remove(database);
  }

  boolean isEmpty() {
    return blocked.isEmpty();
  }

  boolean contains(DatabaseId database) {
    return blocked.contains(database);
  }

  boolean hadPublicDatabaseAtStart() {
    return hadPublicDatabaseAtStart;
  }
}
