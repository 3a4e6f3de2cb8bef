package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.UserSettings;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The databases, the usage and the settings of one user. Must be used only on the engine thread.
 */
final class UserAccount {
  private final String name;
  private final HostTerms terms;

  /** The accounts of the host whose quota is full. All accounts share this set. */
  private final Set<UserAccount> fullAccounts;

  private final SortedSet<DatabaseId> databases = new TreeSet<>();
  private UserSettings settings = UserSettings.DEFAULT;
  private long bytes;

  UserAccount(String name, HostTerms terms, Set<UserAccount> fullAccounts) {
    this.name = name;
    this.terms = terms;
    this.fullAccounts = fullAccounts;
  }

  String name() {
    return name;
  }

  /** Returns the modifiable set of the user's databases. */
  SortedSet<DatabaseId> databases() {
    return databases;
  }

  UserSettings settings() {
    return settings;
  }

  /** Applies new settings. A larger quota is not full until the quota refuses something. */
  void setSettings(UserSettings changed) {
    long before = bytesMax();
    settings = changed;
    if (bytesMax() > before) {
      setFull(false);
    }
  }

  long bytes() {
    return bytes;
  }

  void addBytes(long delta) {
    bytes += delta;
  }

  long bytesMax() {
    return settings.bytesMax().orElse(terms.bytesMax());
  }

  int databasesMax() {
    return settings.databasesMax().orElse(terms.databasesMax());
  }

  boolean isFull() {
    return fullAccounts.contains(this);
  }

  void setFull(boolean isFull) {
    if (isFull) {
      fullAccounts.add(this);
    } else {
      fullAccounts.remove(this);
    }
  }

  HostedUser toHostedUser() {
    return new HostedUser(
        name, databases.size(), bytes, bytesMax(), isFull(), settings.isBlocked());
  }
}
