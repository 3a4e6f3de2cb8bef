package account;

import account.Home.Entry;
import account.Home.SpareLink;
import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.SyncState;
import dev.pleach.port.PeerId;
import dev.pleach.replica.NotAllowedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Makes the user's databases agree with the home database, for one call of {@link Account}. Each
 * step follows from stored data, so any device of the user can continue after a crash.
 */
final class AccountSync {
  private static final int ROUNDS_MAX = 8;

  private final Device device;
  private final Home home;
  private final Duration timeout;
  private final List<LinkCipher> ciphers = new ArrayList<>();
  private final Set<String> triedLinks = new HashSet<>();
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
      Map<Entry, Database> databases = listedDatabases();
      Map<Entry, Optional<Member>> users = new HashMap<>();
      databases.forEach((entry, database) -> users.put(entry, database.members().self()));
      // A new device joins the home database first, so the list below has each device seen above.
      if (!syncHome()) {
        break;
      }
      if (!updateAll(databases, users)) {
        return new Report(true, pending, List.copyOf(warnings));
      }
    }
    return incomplete();
  }

  Report signIn(LinkCipher cipher, boolean isPaper) {
    ciphers.add(0, cipher);
    if (!syncHome()) {
      return incomplete();
    }
    if (isPaper) {
      home.publishKey(Home.PAPER, cipher.publicKey());
      for (Entry entry : home.entries().find(Filter.ne("member", "")).toList()) {
        cipher.decrypt(entry.recovery()).map(Invite::parse).ifPresent(device::joinAtHost);
      }
    }
    if (!receive()) {
      return incomplete();
    }
    home.signInLinks().deleteById(cipher.publicKey());
    return run();
  }

  Report removeDevice(PeerId lost) {
    // Without a sync, the removal would revoke the saved writes of the lost device.
    if (!receive()) {
      return incomplete();
    }
    Members members = home.database().members();
    if (lost.equals(device.peerId()) || !hasHad(members.self().orElseThrow(), lost)) {
      throw new IllegalArgumentException(lost + " is no other device of this account");
    }
    home.signInLinks().deleteMany(Filter.all());
    remove("the account", members, Set.of(lost.toString()));
    listedDatabases()
        .forEach(
            (entry, database) ->
                activeMember(database)
                    .map(user -> hasHad(user, lost) ? Set.of(lost.toString()) : Set.<String>of())
                    .ifPresent(peers -> remove(entry.name(), database.members(), peers)));
    return run();
  }

  /** Syncs all databases, and joins the databases for which this device can decrypt a link. */
  private boolean receive() {
    if (!syncHome()) {
      return false;
    }
    home.publishKey(device.peerId().toString(), device.cipher().publicKey());
    do {
      device.pleach().sync(timeout);
    } while (joinMissingDatabases());
    return true;
  }

  private boolean syncHome() {
    Database database = home.database();
    // Only the device that has signed up can have a home database without a relay.
    if (activeMember(database).isPresent()
        && database.members().list().size() == 1
        && !device.tryToHost(database)) {
      return false;
    }
    device.pleach().sync(timeout);
    return activeMember(database).isPresent() && isSynced(database);
  }

  /** Tries one further link for each missing database. Returns true if there was such a link. */
  private boolean joinMissingDatabases() {
    Map<String, Database> stored = storedDatabases(device.pleach());
    Set<String> joining = new HashSet<>();
    for (LinkCipher cipher : ciphers) {
      for (SpareLink link : home.spareLinks().find(Filter.eq("key", cipher.publicKey())).toList()) {
        boolean isMissing =
            !joining.contains(link.database())
                && Optional.ofNullable(stored.get(link.database()))
                    .flatMap(AccountSync::activeMember)
                    .isEmpty();
        if (isMissing && triedLinks.add(link.id())) {
          joining.add(link.database());
          try {
            cipher.decrypt(link.ciphertext()).ifPresent(device.pleach()::join);
          } catch (NotAllowedException e) {
            // The database stays pending, unless another link works.
          }
        }
      }
    }
    return !joining.isEmpty();
  }

  /** Updates each database, and records the pending databases. Returns true after a change. */
  private boolean updateAll(Map<Entry, Database> databases, Map<Entry, Optional<Member>> users) {
    Set<String> devices = activeDevices(home.database().members().self().orElseThrow());
    SpareLinks spareLinks = new SpareLinks(device, home, devices);
    boolean hasChanged = false;
    pending.clear();
    for (Entry entry : home.entries().find().toList()) {
      Database database = databases.get(entry);
      Member user = users.getOrDefault(entry, Optional.empty()).orElse(null);
      if (user != null && user.role().isEmpty()) {
        hasChanged |= recordLostMembership(entry, user);
      } else if (user == null || !isReady(entry, database)) {
        if (database != null || !entry.member().isEmpty()) {
          pending.add(entry.databaseId());
        }
      } else {
        if (entry.member().isEmpty()) {
          home.setMember(entry, user.id());
          hasChanged = true;
        }
        Set<String> unknown = activeDevices(user);
        unknown.removeAll(devices);
        if (unknown.isEmpty()) {
          hasChanged |= spareLinks.update(entry, database.members(), user);
        } else {
          remove(entry.name(), database.members(), unknown);
          hasChanged = true;
        }
      }
    }
    return hasChanged;
  }

  /** Hosts a new database of the user. Returns true if the database is joined and synced. */
  private boolean isReady(Entry entry, Database database) {
    if (entry.isOwned() && entry.member().isEmpty()) {
      return device.tryToHost(database);
    }
    return database.members().joinFailure().isEmpty() && isSynced(database);
  }

  /** Tells new devices not to wait for a database from which an admin has removed the user. */
  private boolean recordLostMembership(Entry entry, Member user) {
    if (!entry.member().equals(user.id())) {
      return false;
    }
    home.spareLinks().deleteMany(Filter.eq("member", user.id()));
    home.setMember(entry, "");
    return true;
  }

  /** Revokes all device invites of the user, because a lost device may know any of the links. */
  private void remove(String name, Members members, Set<String> peers) {
    members.self().orElseThrow().invites().forEach(members::revoke);
    for (String peer : peers) {
      for (String warning : members.removeDevice(PeerId.parse(peer), timeout).warnings()) {
        warnings.add(name + ": " + warning);
      }
    }
  }

  private Report incomplete() {
    return new Report(false, pending, List.copyOf(warnings));
  }

  private Map<Entry, Database> listedDatabases() {
    Map<String, Database> stored = storedDatabases(device.pleach());
    Map<Entry, Database> listed = new LinkedHashMap<>();
    for (Entry entry : home.entries().find().toList()) {
      Optional.ofNullable(stored.get(entry.id())).ifPresent(found -> listed.put(entry, found));
    }
    return listed;
  }

  private static boolean isSynced(Database database) {
    SyncState state = database.syncState();
    return state.isSaved() && state.isCurrent();
  }

  private static boolean hasHad(Member user, PeerId peer) {
    return user.devices().stream().anyMatch(one -> one.peer().equals(peer));
  }

  /** Returns the databases on a device by address. */
  static Map<String, Database> storedDatabases(Pleach pleach) {
    Map<String, Database> stored = new HashMap<>();
    pleach.databases().forEach(database -> stored.put(database.address(), database));
    return stored;
  }

  /** Returns the member of this device, or empty unless the device has joined and has a role. */
  static Optional<Member> activeMember(Database database) {
    Members members = database.members();
    return members.self().filter(own -> own.role().isPresent() && members.joinFailure().isEmpty());
  }

  /** Returns the peer ids of the devices of a member, without the removed devices. */
  static Set<String> activeDevices(Member member) {
    Set<String> peers = new TreeSet<>();
    member.devices().stream()
        .filter(one -> !one.isOut())
        .forEach(one -> peers.add(one.peer().toString()));
    return peers;
  }
}
