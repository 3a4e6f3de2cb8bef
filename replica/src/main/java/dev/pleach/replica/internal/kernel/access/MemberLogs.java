package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.internal.Keyring;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides the member logs of this replica's private databases, and loads each log when it is first
 * needed. Must be used only on the engine thread.
 */
public final class MemberLogs {
  /** The number of logs up to which all logs are loaded at startup and none is evicted. */
  public static final int MAX_EAGERLY_LOADED = 64;

  private final ReplicaPorts ports;
  private final Supplier<AuthorId> author;
  private final LocalStore local;
  private final BlockViews views;
  private final Map<DatabaseId, LocalMemberLog> logs = new TreeMap<>();
  private final Map<ScopeId, LocalMemberLog> byScope = new HashMap<>();

  /** The logs whose entries are in memory. On a host, these logs are a small part of all logs. */
  private final Map<DatabaseId, LocalMemberLog> inMemory = new TreeMap<>();

  private final ReplicaEvents events;

  /** Created with the first log, because a device with only public databases needs no keys. */
  private @Nullable Keyring unreadKeys;

  public MemberLogs(
      ReplicaPorts ports,
      Supplier<AuthorId> author,
      LocalStore local,
      BlockViews views,
      ReplicaEvents events) {
    this.events = events;
    this.ports = ports;
    this.author = author;
    this.local = local;
    this.views = views;
  }

  /** Returns the access rules of a scope. */
  public ScopeAccess accessFor(ScopeMembership membership) {
    Optional<LocalMemberLog> log = membership.closedDatabase().map(this::log);
    if (log.isEmpty()) {
      return ScopeAccess.PUBLIC;
    }
    return membership.isMemberLog()
        ? new MemberLogAccess(log.get())
        : new PrivateScopeAccess(log.get(), membership.scopeId(), local, views);
  }

  /** Returns the log of a private database. The local copy of the log may still be empty. */
  public LocalMemberLog log(DatabaseId database) {
    return logs.computeIfAbsent(database, this::create);
  }

  private LocalMemberLog create(DatabaseId database) {
    if (unreadKeys == null) {
      unreadKeys = new Keyring(ports.keys().peerKey());
    }
    LocalMemberLog log =
        new LocalMemberLog(
            database,
            ports,
            author,
            local.blocks(),
            unreadKeys,
            isFirst -> onLoaded(database, isFirst));
    byScope.put(log.name().scope(), log);
    return log;
  }

  private void onLoaded(DatabaseId database, boolean isFirst) {
    inMemory.put(database, log(database));
    if (isFirst) {
      events.notifyMemberLogListeners(any -> any.memberLogLoaded(database));
    }
  }

  /** Returns the log that a scope contains, if that log has been requested. */
  public Optional<LocalMemberLog> findIn(ScopeId scope) {
    return Optional.ofNullable(byScope.get(scope));
  }

  /** Returns a copy of the list of the logs whose entries are in memory. */
  public List<LocalMemberLog> inMemory() {
    return List.copyOf(inMemory.values());
  }

  /** Evicts the entries of a log and returns true, unless they were used since the last call. */
  public boolean unloadIfUnused(LocalMemberLog log) {
    boolean isUnloaded = log.unloadIfUnused();
    if (isUnloaded) {
      inMemory.remove(log.database());
    }
    return isUnloaded;
  }

  /** Returns the databases whose logs have been loaded. */
  public List<DatabaseId> loaded() {
    return logs.values().stream()
        .filter(LocalMemberLog::wasLoaded)
        .map(LocalMemberLog::database)
        .toList();
  }

  /** Returns all logs that have been requested. */
  public Collection<LocalMemberLog> all() {
    return Collections.unmodifiableCollection(logs.values());
  }

  /**
   * Marks all logs to be reloaded after a batch has failed, because the logs in memory may be ahead
   * of the store.
   */
  public void invalidateAll() {
    logs.values().forEach(LocalMemberLog::invalidate);
  }
}
