package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.UserSettings;
import dev.pleach.docdb.internal.catalog.BlockedDatabases;
import dev.pleach.docdb.internal.catalog.DatabaseRegistry;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.store.HostingRecord;
import dev.pleach.docdb.internal.store.StoreSchema;
import dev.pleach.docdb.internal.store.UserRecord;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the users of a host, with their settings, their databases and their usage.
 *
 * <p>Each database has a {@link HostingRecord}, and a user whose settings were ever changed has a
 * {@link UserRecord}. A crash loses the size changes of the last few seconds. Only {@link #load}
 * reads all users. Must be used only on the engine thread.
 */
public final class HostAccounts {
  private static final Logger LOG = LoggerFactory.getLogger(HostAccounts.class);
  private static final Duration FLUSH_DELAY = Duration.ofSeconds(5);

  private final Replica replica;
  private final Store store;
  private final DatabaseRegistry databases;
  private final BlockedDatabases blocked;
  private final BooleanSupplier hasDiskSpace;
  private final HostTerms terms;
  private final NavigableMap<String, UserAccount> users = new TreeMap<>();
  private final Set<UserAccount> fullAccounts = new HashSet<>();
  private final Map<DatabaseId, HostedDatabase> hosted = new ConcurrentHashMap<>();
  private final Set<HostedDatabase> dirty = new HashSet<>();

  HostAccounts(
      Replica replica,
      Store store,
      DatabaseRegistry databases,
      BlockedDatabases blocked,
      BooleanSupplier hasDiskSpace,
      HostTerms terms) {
    this.replica = replica;
    this.store = store;
    this.databases = databases;
    this.hasDiskSpace = hasDiskSpace;
    this.terms = terms;
    this.blocked = blocked;
  }

  /** Reads the users and the hosted databases from the store. */
  void load() {
    store
        .states()
        .forEach(StoreSchema.HOSTED_USERS, (name, value) -> apply(UserRecord.decode(name, value)));
    store.states().forEach(StoreSchema.HOSTED_DATABASES, this::resume);
  }

  /** Reads the settings of one user after a restore. */
  public void reloadUser(String user) {
    String name = UserRecord.nameOf(user);
    store.states().get(name).ifPresent(value -> apply(UserRecord.decode(name, value)));
  }

  /** Reads the user and the size of one database after a restore. */
  public void reloadDatabase(DatabaseId id) {
    String name = HostingRecord.nameOf(id);
    store.states().get(name).ifPresent(value -> resume(name, value));
  }

  /**
   * Restores a hosted database from its record. A database that was left no longer belongs to a
   * user, and is skipped.
   */
  private void resume(String record, byte[] value) {
    HostingRecord stored =
        HostingRecord.decode(value)
            .orElseThrow(() -> new CorruptDataException("state record " + record + " is corrupt"));
    DatabaseId id = stored.database();
    if (hosted.containsKey(id)) {
      countAttachments(id, hosted.get(id));
    } else if (databases.contains(id)) {
      register(stored);
    } else {
      blocked.set(id, false);
    }
  }

  /** Durably adds a database to the account of a user. */
  HostedDatabase add(DatabaseId id, String user, boolean isDeletable) {
    HostingRecord record = new HostingRecord(id, user, 0, isDeletable, databases.contains(id));
    write(List.of(record.toState()));
    return register(record);
  }

  private HostedDatabase register(HostingRecord record) {
    UserAccount user = account(record.user());
    HostedDatabase entry = new HostedDatabase(record, user, hasDiskSpace, this::scheduleFlush);
    users.put(user.name(), user);
    user.databases().add(record.database());
    hosted.put(record.database(), entry);
    countAttachments(record.database(), entry);
    updateBlock(record.database(), user);
    return entry;
  }

  private void updateBlock(DatabaseId id, UserAccount user) {
    if (blocked.set(id, user.settings().isBlocked() && !belongsToOperator(id))) {
      replica.internal().applyUserBlock(JoinedDatabase.commonScopeOf(id));
    }
  }

  private void countAttachments(DatabaseId id, HostedDatabase entry) {
    if (id.isPrivate()) {
      entry.updateAttachmentBytes(replica.internal().syncStates().hostedAttachmentBytes(id));
    }
  }

  /** Removes a database from its account. Returns false if the database was not hosted. */
  boolean remove(DatabaseId id) {
    HostedDatabase entry = hosted.remove(id);
    if (entry != null) {
      dirty.remove(entry);
      blocked.set(id, false);
      entry.releaseQuota();
      entry.user().databases().remove(id);
      updateList(entry.user());
    }
    return entry != null;
  }

  /**
   * Durably sets the settings of a user. Default settings are stored too, so that the restore of an
   * earlier backup does not revert the change.
   */
  void setSettings(String user, UserSettings settings) {
    UserRecord record = new UserRecord(user, settings);
    write(List.of(record.toState()));
    apply(record);
  }

  private void apply(UserRecord record) {
    UserAccount user = account(record.user());
    user.setSettings(record.settings());
    updateList(user);
    user.databases().forEach(id -> updateBlock(id, user));
  }

  private void updateList(UserAccount user) {
    if (user.databases().isEmpty() && user.settings().equals(UserSettings.DEFAULT)) {
      users.remove(user.name());
    } else {
      users.put(user.name(), user);
    }
  }

  /** Returns the account of a user. An unknown user gets an empty account, which is not listed. */
  UserAccount account(String name) {
    UserAccount known = users.get(name);
    return known == null ? new UserAccount(name, terms, fullAccounts) : known;
  }

  Optional<HostedDatabase> find(DatabaseId id) {
    return Optional.ofNullable(hosted.get(id));
  }

  public Optional<HostedUser> user(String name) {
    return Optional.ofNullable(users.get(name)).map(UserAccount::toHostedUser);
  }

  /** Returns the first users whose names start with a prefix. */
  public List<HostedUser> users(String prefix, int limit) {
    // A stream would count all elements of the tail map first.
    List<HostedUser> found = new ArrayList<>();
    for (UserAccount user : users.tailMap(prefix).values()) {
      if (found.size() == limit || !user.name().startsWith(prefix)) {
        break;
      }
      found.add(user.toHostedUser());
    }
    return List.copyOf(found);
  }

  public int userCount() {
    return users.size();
  }

  public int fullUserCount() {
    return fullAccounts.size();
  }

  public List<DatabaseId> databasesOf(String user) {
    return List.copyOf(account(user).databases());
  }

  /** Returns the databases to which the block, the deletion or the move of a user applies. */
  List<DatabaseId> ownDatabasesOf(String user) {
    return databasesOf(user).stream().filter(id -> !belongsToOperator(id)).toList();
  }

  boolean belongsToOperator(DatabaseId id) {
    return find(id).filter(HostedDatabase::belongsToOperator).isPresent();
  }

  /** Returns the user of a database. Thread-safe, unlike the other methods. */
  public Optional<String> userOf(DatabaseId id) {
    return find(id).map(entry -> entry.user().name());
  }

  public UserSettings settings(String user) {
    return account(user).settings();
  }

  private void scheduleFlush(HostedDatabase entry) {
    if (dirty.add(entry) && dirty.size() == 1) {
      replica.scheduler().runAfter(FLUSH_DELAY, this::flush);
    }
  }

  /**
   * Writes the changed sizes to the store. If the write fails, the size of a database is written
   * after its next change.
   */
  void flush() {
    List<StateRecord> records = dirty.stream().map(entry -> entry.toRecord().toState()).toList();
    dirty.clear();
    try {
      write(records);
    } catch (StoreException e) {
      LOG.debug("could not write the storage usage of hosted users", e);
    }
  }

  private void write(List<StateRecord> records) {
    if (!records.isEmpty()) {
      store.commit(Batch.ofStates(records));
    }
  }
}
