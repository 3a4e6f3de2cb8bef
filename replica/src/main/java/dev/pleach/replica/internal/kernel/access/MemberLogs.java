package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DatabaseId;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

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
  private final ReplicaEvents events;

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
    return logs.computeIfAbsent(
        database,
        id ->
            new LocalMemberLog(
                id,
                ports,
                author,
                local.blocks(),
                () -> events.notifyMemberLogListeners(any -> any.memberLogLoaded(id))));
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
