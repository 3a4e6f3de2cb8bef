package dev.pleach.docdb;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.network.DatabaseHost;
import dev.pleach.docdb.internal.network.HostAccounts;
import dev.pleach.docdb.internal.network.UserMover;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Manages the users of a node that {@linkplain Pleach#hostFor hosts databases}. A user is known
 * while the user has a hosted database, or other settings than the defaults.
 *
 * <p>A database that this node had joined before the user's request belongs to the operator. Such a
 * database uses the user's quota, but is not blocked, deleted or moved with the user. {@link
 * #databasesOf} still lists the database afterwards.
 *
 * <p>The cost of a method does not depend on the number of other users, and only a deletion or a
 * move loads a database. Before {@link Pleach#hostFor} is called, no user is known, and the methods
 * that change something throw {@link IllegalStateException}. Thread-safe.
 */
public final class Hosting {
  private final EngineInvoker executor;
  private final Supplier<Optional<DatabaseHost>> host;
  private final UserMover mover;

  Hosting(EngineInvoker executor, Supplier<Optional<DatabaseHost>> host, UserMover mover) {
    this.mover = mover;
    this.executor = executor;
    this.host = host;
  }

  /** Returns true if {@link Pleach#hostFor} has been called. */
  public boolean isEnabled() {
    return host.get().isPresent();
  }

  /** Returns the usage of a user, or empty if the user is unknown. */
  public Optional<HostedUser> user(String name) {
    return read(accounts -> accounts.user(name), Optional.empty());
  }

  /**
   * Returns the first users whose names start with a prefix, sorted by name. The comparison is
   * case-sensitive.
   *
   * @throws IllegalArgumentException if the limit is negative
   */
  public List<HostedUser> users(String prefix, int limit) {
    if (limit < 0) {
      throw new IllegalArgumentException("the limit must be 0 or more, got " + limit);
    }
    return read(accounts -> accounts.users(prefix, limit), List.of());
  }

  /** Returns the number of known users. */
  public int userCount() {
    return read(HostAccounts::userCount, 0);
  }

  /** Returns the number of users whose quota is {@linkplain HostedUser#isFull full}. */
  public int fullUserCount() {
    return read(HostAccounts::fullUserCount, 0);
  }

  /** Returns the sorted databases that use a user's quota. An unknown user has none. */
  public List<DatabaseId> databasesOf(String user) {
    return read(accounts -> accounts.databasesOf(user), List.of());
  }

  /** Returns the user whose quota a database uses, or empty if the database is not hosted here. */
  public Optional<String> userOf(DatabaseId database) {
    return host.get().flatMap(one -> one.accounts().userOf(database));
  }

  /** Returns the settings of a user. An unknown user has {@link UserSettings#DEFAULT}. */
  public UserSettings settings(String user) {
    return read(accounts -> accounts.settings(user), UserSettings.DEFAULT);
  }

  /**
   * Changes the settings of a user atomically and durably, with immediate effect. The user need not
   * be known yet. A quota below the current usage deletes nothing.
   *
   * @param change returns the new settings for the current settings; the function runs on the
   *     engine thread, and must not block
   * @return the usage and the limits of the user after the change
   * @throws IllegalArgumentException if the name has more than 255 bytes
   */
  public HostedUser updateSettings(String user, UnaryOperator<UserSettings> change) {
    DatabaseHost enabled = requireHost();
    return executor.awaitWrite(() -> executor.call(() -> enabled.updateSettings(user, change)));
  }

  /**
   * Deletes all databases of a user from this node, even if this node has the only copy. The
   * devices keep their copies, and the user keeps the settings. A user who is not blocked can host
   * the databases again, so block the user first. After an interruption, repeat the call.
   *
   * @return the deleted databases
   */
  public List<DatabaseId> deleteDatabases(String user) {
    DatabaseHost enabled = requireHost();
    return executor.awaitWrite(() -> executor.compose(() -> enabled.deleteDatabasesOf(user)));
  }

  /** Calls {@link #move(String, String, String, Consumer)} without a listener. */
  public MoveResult move(String user, String node, String token) {
    return move(user, node, token, _ -> {});
  }

  /**
   * Moves all databases of a user to another host, with their attachments, while the user's devices
   * write. This node deletes a database only after the new host has confirmed everything that this
   * node has, and then redirects the devices. After a failure or an interruption, repeat the call.
   * A call after a finished move changes nothing. Blocks, also while another move runs. See
   * docs/how-to/operate/stores.md.
   *
   * <p>The {@linkplain #settings settings} of the user stay on this node. The move therefore
   * refuses a blocked user, and a user with an individual limit that differs on the new host.
   *
   * @param node the address of the new host, which the devices must be able to reach too
   * @param token a token that the new host accepts for the same user name
   * @param listener is called on the calling thread; an exception of the listener ends the call
   * @throws NotHostedException if the new host is unreachable, refuses, or confirms nothing for 30
   *     seconds, or if neither node has a database of the user; the message names the remedy
   */
  public MoveResult move(String user, String node, String token, Consumer<MoveProgress> listener) {
    return mover.move(requireHost(), user, node, token, listener);
  }

  private DatabaseHost requireHost() {
    return host.get()
        .orElseThrow(
            () -> new IllegalStateException("this node hosts no databases; call hostFor first"));
  }

  private <T> T read(Function<HostAccounts, T> query, T withoutHost) {
    return host.get()
        .map(one -> executor.await(() -> executor.call(() -> query.apply(one.accounts()))))
        .orElse(withoutHost);
  }
}
