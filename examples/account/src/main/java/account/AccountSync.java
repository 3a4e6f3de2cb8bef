package account;

import account.Home.DatabaseEntry;
import account.Home.SpareLink;
import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.PeerId;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.SyncReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Makes the user's databases agree with the home database, during one call of {@link Account}. Each
 * step follows from stored data, so any device of the user can continue after a crash.
 */
final class AccountSync {
  private static final int ROUNDS_MAX = 8;

  private final Device device;
  private final Home home;
  private final Duration timeout;
  private final List<LinkCipher> ciphers = new ArrayList<>();
  private final Set<String> triedLinks = new HashSet<>();
  private final Set<DatabaseId> hosted = new HashSet<>();
  private final Set<DatabaseId> failed = new HashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final List<DatabaseId> pending = new ArrayList<>();

  AccountSync(Device device, Home home, Duration timeout) {
    this.device = device;
    this.home = home;
    this.timeout = timeout;
    ciphers.add(device.cipher());
  }

  /** Syncs and updates the databases until a round changes nothing. */
  Report run() {
    for (int round = 0; round < ROUNDS_MAX && receive(); round++) {
      Map<DatabaseEntry, Optional<Member>> users = new LinkedHashMap<>();
      Map<String, Database> stored = device.databases();
      for (DatabaseEntry entry : home.entries().find().toList()) {
        Optional<Database> database = Optional.ofNullable(stored.get(entry.id()));
        users.put(entry, database.flatMap(found -> found.members().self()));
      }
      // A new device joins the home database first, so it is known after another sync.
      Set<String> known = home.devices();
      if (!users.values().stream()
              .flatMap(Optional::stream)
              .map(Users::activeDevices)
              .allMatch(known::containsAll)
          && !syncHome()) {
        break;
      }
      if (!updateAll(stored, users)) {
        return report(true);
      }
    }
    return report(false);
  }

  Report signIn(LinkCipher cipher, boolean isPaper) {
    ciphers.add(0, cipher);
    if (isPaper && syncHome()) {
      home.publishKey(Home.PAPER, cipher.publicKey());
      for (DatabaseEntry entry : home.entries().find(Filter.ne("member", "")).toList()) {
        cipher.decrypt(entry.recovery()).map(Invite::parse).ifPresent(device::joinAtHost);
      }
    } else if (isPaper) {
      return report(false);
    }
    Report report = run();
    // The next round revokes the spare links that this device has not needed.
    return report.isHomeSynced() && home.deleteSignInLink(cipher.publicKey()) ? run() : report;
  }

  Report removeDevice(PeerId lost) {
    // Without a sync, the removal would revoke saved writes of the lost device.
    if (!receive()) {
      return report(false);
    }
    if (lost.equals(device.peerId()) || !Users.hasHad(home.user(), lost)) {
      throw new IllegalArgumentException(lost + " is no other device of this account");
    }
    home.signInLinks().deleteMany(Filter.all());
    remove("account", home.database(), Set.of(lost.toString()));
    Map<String, Database> stored = device.databases();
    for (DatabaseEntry entry : home.entries().find().toList()) {
      Database database = stored.get(entry.id());
      Optional.ofNullable(database)
          .flatMap(Users::activeMember)
          .map(user -> Users.hasHad(user, lost) ? Set.of(lost.toString()) : Set.<String>of())
          .ifPresent(peers -> attempt(entry, () -> remove(entry.name(), database, peers)));
    }
    return run();
  }

  /** Syncs all databases, and joins the databases for which this device can decrypt a link. */
  private boolean receive() {
    if (!syncHome()) {
      return false;
    }
    home.publishKey(device.peerId().toString(), device.cipher().publicKey());
    do {
      // One call for all databases waits only once for absent peers. Its result is not used,
      // because a single dead database makes the result incomplete.
      device.pleach().sync(timeout);
    } while (joinMissingDatabases());
    return syncHome();
  }

  private boolean syncHome() {
    Database database = home.database();
    // The first device publishes its key, beside the paper's key, only after the hosting.
    boolean isNew = home.hasArrived() && home.recipients().find().count() == 1;
    return (!isNew || device.tryToHost(database, reason -> warn("account", reason)))
        && database.sync(timeout).isDelivered()
        && Users.activeMember(database).isPresent()
        && home.isComplete();
  }

  /** Tries one further link for each missing database. Returns true if there was such a link. */
  private boolean joinMissingDatabases() {
    Map<String, Database> stored = device.databases();
    Set<String> joining = new HashSet<>();
    for (LinkCipher cipher : ciphers) {
      for (SpareLink link : home.spareLinks().find(Filter.eq("key", cipher.publicKey())).toList()) {
        Optional<Database> database = Optional.ofNullable(stored.get(link.database()));
        if (!joining.contains(link.database())
            && database.flatMap(Users::activeMember).isEmpty()
            && triedLinks.add(link.id())) {
          joining.add(link.database());
          cipher.decrypt(link.ciphertext()).ifPresent(device::tryToJoin);
        }
      }
    }
    return !joining.isEmpty();
  }

  /** Updates each database, and records the pending databases. Returns true after a change. */
  private boolean updateAll(
      Map<String, Database> stored, Map<DatabaseEntry, Optional<Member>> users) {
    SpareLinks spareLinks = new SpareLinks(device, home);
    Set<String> devices = home.devices();
    boolean hasChanged = false;
    pending.clear();
    for (DatabaseEntry entry : users.keySet()) {
      Database database = stored.get(entry.id());
      Member user = users.get(entry).orElse(null);
      boolean isRejoining = entry.rejoiningDevice().equals(device.peerId().toString());
      if (user != null && user.role().isEmpty()) {
        hasChanged |= home.forgetMember(entry, user.id());
        // The device stays with its former member until its new join has succeeded.
        if (isRejoining || !entry.member().isEmpty()) {
          pending.add(entry.databaseId());
        }
      } else if (isRejoining && database != null && Users.activeMember(database).isPresent()) {
        // The join may succeed before this device has seen the removal of the former member.
        if (!entry.member().equals(Users.activeMember(database).orElseThrow().id())) {
          home.forgetMember(entry, entry.member());
        }
        home.setRejoiningDevice(entry.id(), "");
        hasChanged = true;
      } else if (user == null && database != null && wasRemovedBeforeJoin(entry, database)) {
        home.forgetMember(entry, entry.member());
        device.pleach().deleteDatabase(database.id(), UnsentChanges.DISCARD);
        hasChanged = true;
      } else if (user != null && isJoinedAndHosted(entry, database)) {
        hasChanged |= attempt(entry, () -> update(entry, database, user, devices, spareLinks));
      } else if (database != null || !entry.member().isEmpty()) {
        pending.add(entry.databaseId());
      }
    }
    return hasChanged;
  }

  private boolean update(
      DatabaseEntry entry,
      Database database,
      Member user,
      Set<String> devices,
      SpareLinks spareLinks) {
    SyncState state = database.syncState();
    if (state.reason().isEmpty() && !(state.isSaved() && state.isCurrent())) {
      // Another database may have used up the time of the sync of all databases.
      database.sync(timeout);
      state = database.syncState();
    }
    if (!(state.isSaved() && state.isCurrent())) {
      pending.add(database.id());
    }
    if (state.reason().equals(Optional.of(SyncReason.NO_ROUTE))) {
      return false;
    }
    Set<String> unknown = Users.activeDevices(user);
    unknown.removeAll(devices);
    if (!unknown.isEmpty()) {
      return remove(entry.name(), database, unknown);
    }
    // Other devices wait for a database with a member id, so its links must be saved first.
    return spareLinks.update(entry, database.members(), user)
        || (state.isSaved() && home.recordMember(entry, user.id()));
  }

  /**
   * Returns true if an admin has removed the user before this device could use its spare link. The
   * device has then received only the member log.
   */
  private boolean wasRemovedBeforeJoin(DatabaseEntry entry, Database database) {
    List<Member> members = database.members().list();
    return members.stream().noneMatch(member -> Users.hasHad(member, device.peerId()))
        && members.stream()
            .anyMatch(one -> one.id().equals(entry.member()) && one.role().isEmpty());
  }

  /** Hosts a new database of the user. Returns true if the database can be updated. */
  private boolean isJoinedAndHosted(DatabaseEntry entry, Database database) {
    boolean isNew = entry.isOwned() && entry.member().isEmpty() && hosted.add(database.id());
    if (isNew && !device.tryToHost(database, reason -> warn(entry.name(), reason))) {
      failed.add(database.id());
    }
    return !failed.contains(database.id()) && database.members().joinFailure().isEmpty();
  }

  /** Runs a change of one database. If the change is not allowed, the database stays pending. */
  private boolean attempt(DatabaseEntry entry, BooleanSupplier change) {
    try {
      return change.getAsBoolean();
    } catch (NotAllowedException e) {
      warn(entry.name(), e.getMessage());
      failed.add(entry.databaseId());
      return true;
    }
  }

  /** Revokes all device invites of the user first, because a lost device may know any link. */
  private boolean remove(String name, Database database, Set<String> peers) {
    Members members = database.members();
    members.self().ifPresent(user -> user.invites().forEach(members::revoke));
    for (String peer : peers) {
      for (String warning : members.removeDevice(PeerId.parse(peer), timeout).warnings()) {
        warn(name, warning);
      }
    }
    return true;
  }

  private void warn(String databaseName, String message) {
    warnings.add(databaseName + ": " + message);
  }

  private Report report(boolean isHomeSynced) {
    return new Report(isHomeSynced, pending, List.copyOf(warnings));
  }
}
