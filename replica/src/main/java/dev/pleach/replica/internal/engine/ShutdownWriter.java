package dev.pleach.replica.internal.engine;

import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.commit.CommitPipeline;
import dev.pleach.replica.internal.purge.PurgeService;
import dev.pleach.replica.internal.scope.StoredReplica;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the cached data that speeds up the next start. Must be used only on the engine thread. */
public final class ShutdownWriter {
  private static final Logger LOG = LoggerFactory.getLogger(ShutdownWriter.class);

  private final Store store;
  private final StoredReplica stored;
  private final CommitPipeline pipeline;
  private final PurgeService purges;

  ShutdownWriter(Store store, StoredReplica stored, CommitPipeline pipeline, PurgeService purges) {
    this.store = store;
    this.stored = stored;
    this.pipeline = pipeline;
    this.purges = purges;
  }

  /** Stores the sync states, if possible, so that the next sync with each peer is cheaper. */
  void storeSyncStates() {
    write(stored::drainUnwritten);
  }

  /**
   * Stores the scope summaries after a clean shutdown, so that the next start need not read every
   * document.
   */
  public void storeScopeSummaries() {
    if (!pipeline.isInDoubt()) {
      write(
          () ->
              Stream.concat(stored.summaryRecords().stream(), purges.shutdownRecords().stream())
                  .toList());
    }
  }

  private void write(Supplier<List<StateRecord>> all) {
    try {
      List<StateRecord> records = all.get();
      if (!records.isEmpty()) {
        store.commit(Batch.ofStates(records));
      }
    } catch (StoreException e) {
      LOG.debug("cannot store the cached data that speeds up the next start", e);
    }
  }
}
