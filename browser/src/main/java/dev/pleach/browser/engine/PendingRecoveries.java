package dev.pleach.browser.engine;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Watch;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.Replica;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records the recoveries that a page may resume on a later engine. The record is durable, because
 * the page that holds the link can miss the end of a recovery. The record contains no secret.
 */
final class PendingRecoveries {
  /** The event after which a page discards its link. */
  static final Value ENDED = Value.of(List.of());

  /** The prefix of the state records, which the address of the database follows. */
  private static final String RECORD = "page-recovery/";

  private final Replica replica;
  private final ObservationRegistry observations;
  private final Map<String, DatabaseId> databasesByObservation = new ConcurrentHashMap<>();

  PendingRecoveries(Replica replica, ObservationRegistry observations) {
    this.replica = replica;
    this.observations = observations;
  }

  boolean contains(DatabaseId database) {
    return replica.state(RECORD + database.address()).toCompletableFuture().join().isPresent();
  }

  void begin(DatabaseId database) {
    if (!contains(database)) {
      write(StateRecord.put(RECORD + database.address(), new byte[] {1}));
    }
  }

  /**
   * Ends the recovery of a database, if there is one, and notifies the pages that hold the link.
   */
  void end(DatabaseId database) {
    if (contains(database)) {
      write(StateRecord.delete(RECORD + database.address()));
      for (Map.Entry<String, DatabaseId> observer : databasesByObservation.entrySet()) {
        if (observer.getValue().equals(database)) {
          observations.send(observer.getKey(), ENDED);
        }
      }
    }
  }

  /**
   * Starts an observation that receives {@link #ENDED}, and closes the watch with the observation.
   */
  void observe(String name, DatabaseId database, Watch watch) {
    observations.begin(
        name,
        () -> {
          databasesByObservation.remove(name);
          watch.close();
        });
    databasesByObservation.put(name, database);
  }

  private void write(StateRecord record) {
    replica.putState(record).toCompletableFuture().join();
  }
}
