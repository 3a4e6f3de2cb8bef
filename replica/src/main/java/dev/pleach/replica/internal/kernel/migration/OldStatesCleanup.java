package dev.pleach.replica.internal.kernel.migration;

import dev.pleach.dag.DocumentId;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Deletes the tables {@code past} and {@code shown}, in which earlier releases stored states of
 * documents. The deletion runs in small steps, so that other work continues in the meantime.
 */
public final class OldStatesCleanup {

  static final String TABLE = StoreSchema.Tables.OLD_STATES;
  private static final String SNAPSHOTS = StoreSchema.Tables.SNAPSHOTS;
  private static final int ROWS_PER_STEP = 1_024;
  private static final byte[] ALL = {};

  private OldStatesCleanup() {}

  /** Starts the deletion. After a failure or a shutdown, the next start continues the deletion. */
  public static void delete(Store store, JobRunner jobs) {
    jobs.register(
            JobRunner.Policy.CONTINUOUS,
            BackgroundJob.inOrder(
                List.of(
                    BackgroundJob.scanning(from -> deletePage(store, TABLE, from)),
                    BackgroundJob.scanning(from -> deletePage(store, SNAPSHOTS, from)))))
        .start();
  }

  /**
   * Returns the deletions of one document's snapshot, because an erasure or a purge must not wait
   * for the cleanup.
   */
  public static List<IndexRow> snapshotDeletions(Store store, DocumentId document) {
    List<IndexRow> rows = new ArrayList<>();
    store
        .indexes()
        .scan(
            SNAPSHOTS,
            document.bytes(),
            document.bytes(),
            (key, value) -> rows.add(IndexRow.delete(SNAPSHOTS, key)));
    return rows;
  }

  private static Optional<byte[]> deletePage(Store store, String table, byte[] from) {
    List<byte[]> keys = new ArrayList<>();
    store
        .indexes()
        .scan(table, ALL, from, (key, value) -> keys.add(key) && keys.size() < ROWS_PER_STEP);
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    List<IndexRow> deletions = keys.stream().map(key -> IndexRow.delete(table, key)).toList();
    store.commit(new Batch(List.of(), List.of(), deletions, List.of()));
    return Optional.of(keys.get(keys.size() - 1));
  }
}
