package dev.pleach.replica.internal.access;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DatabaseId;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.store.BlockReader;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The member logs of the closed databases of this replica, each read when it is first needed. For
 * the engine's lane alone.
 */
public final class MemberLogs {
  /** Logs in all up to which each is read at the start, and none leaves memory. */
  public static final int FEW = 64;

  private final ReplicaPorts ports;
  private final Supplier<AuthorId> author;
  private final BlockReader blocks;
  private final Map<DatabaseId, LiveLog> logs = new TreeMap<>();
  private final ReplicaEvents events;

  public MemberLogs(
      ReplicaPorts ports, Supplier<AuthorId> author, BlockReader blocks, ReplicaEvents events) {
    this.events = events;
    this.ports = ports;
    this.author = author;
    this.blocks = blocks;
  }

  /** Returns what the members of a scope may do. */
  public Access of(ScopeMembership membership) {
    Optional<LiveLog> log = membership.closedDatabase().map(this::log);
    if (log.isEmpty()) {
      return Access.OPEN;
    }
    return membership.isMemberLog()
        ? new LogAccess(log.get())
        : new ClosedAccess(log.get(), membership.scopeId());
  }

  /** Returns the log of a closed database; it may have no entry here yet. */
  public LiveLog log(DatabaseId database) {
    return logs.computeIfAbsent(
        database,
        id ->
            new LiveLog(
                id, ports, author, blocks, () -> events.tell(any -> any.memberLogLoaded(id))));
  }

  /** Returns the databases whose logs have been loaded. */
  public List<DatabaseId> loaded() {
    return logs.values().stream().filter(LiveLog::wasRead).map(LiveLog::database).toList();
  }

  /** Returns those that were asked for. */
  public Collection<LiveLog> all() {
    return Collections.unmodifiableCollection(logs.values());
  }

  /** A batch has failed: what is in memory of the logs may be ahead of the store. */
  public void readAgain() {
    logs.values().forEach(LiveLog::readAgain);
  }
}
