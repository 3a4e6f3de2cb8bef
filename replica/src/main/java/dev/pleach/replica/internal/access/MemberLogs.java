package dev.pleach.replica.internal.access;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DatabaseId;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.store.BlockReader;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The member logs of the closed databases of this replica, each read when it is first needed. For
 * the engine's lane alone.
 */
public final class MemberLogs {
  private final ReplicaPorts ports;
  private final Supplier<AuthorId> author;
  private final BlockReader blocks;
  private final Map<DatabaseId, LiveLog> logs = new TreeMap<>();
  private Consumer<DatabaseId> whenRead = database -> {};

  public MemberLogs(ReplicaPorts ports, Supplier<AuthorId> author, BlockReader blocks) {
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
    LiveLog log = logs.get(database);
    if (log == null) {
      log = new LiveLog(database, ports, author, blocks);
      logs.put(database, log);
      whenRead.accept(database);
    }
    return log;
  }

  /** Tells a listener of each log that has been read, and of those that are from now on. */
  public void whenRead(Consumer<DatabaseId> listener) {
    whenRead = listener;
    List.copyOf(logs.keySet()).forEach(listener);
  }

  /** Returns those that have been read. */
  public Collection<LiveLog> all() {
    return Collections.unmodifiableCollection(logs.values());
  }

  /** A batch has failed: what is in memory of the logs may be ahead of the store. */
  public void readAgain() {
    logs.values().forEach(LiveLog::readAgain);
  }
}
