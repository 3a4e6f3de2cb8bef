package dev.pleach.replica.internal.migration;

import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.scheduling.BackgroundJob;
import dev.pleach.replica.internal.scheduling.JobRunner;
import dev.pleach.replica.internal.store.StoreSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Deletes the table {@code past}, in which earlier releases stored up to 64 states of each
 * document. The deletion runs in small steps, so that other work continues in the meantime.
 */
public final class OldStatesCleanup {

  static final String TABLE = StoreSchema.Tables.OLD_STATES;
  private static final int ROWS_PER_STEP = 1_024;
  private static final byte[] ALL = {};

  private OldStatesCleanup() {}

  /** Starts the deletion. After a failure or a shutdown, the next start continues the deletion. */
  public static void delete(Store store, JobRunner jobs) {
    jobs.register(
            JobRunner.Policy.CONTINUOUS, BackgroundJob.scanning(from -> deletePage(store, from)))
        .start();
  }

  private static Optional<byte[]> deletePage(Store store, byte[] from) {
    List<byte[]> keys = new ArrayList<>();
    store
        .indexes()
        .scan(TABLE, ALL, from, (key, value) -> keys.add(key) && keys.size() < ROWS_PER_STEP);
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    List<IndexRow> deletions = keys.stream().map(key -> IndexRow.delete(TABLE, key)).toList();
    store.commit(new Batch(List.of(), List.of(), deletions, List.of()));
    return Optional.of(keys.get(keys.size() - 1));
  }
}
