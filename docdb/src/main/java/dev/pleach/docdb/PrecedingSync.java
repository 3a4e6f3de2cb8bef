package dev.pleach.docdb;

import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.replica.Replica;
import java.time.Duration;

/** Syncs a database before a call ends a right. Thread-safe. */
final class PrecedingSync {
  private static final Duration ANSWER_WAIT = Duration.ofSeconds(2);

  private final Replica replica;
  private final EngineInvoker executor;

  PrecedingSync(Replica replica, EngineInvoker executor, JoinedDatabase database) {
    this.replica = replica;
    this.executor = executor;
  }

  /**
   * Syncs, and returns true if the sync was complete. The caller is inside {@link
   * EngineInvoker#runWrite}.
   *
   * @param timeout a positive duration
   */
  boolean run(Duration timeout) {
    Duration wait = timeout.compareTo(ANSWER_WAIT) < 0 ? timeout : ANSWER_WAIT;
    return executor.await(() -> replica.syncOnce(wait)).isComplete();
  }
}
