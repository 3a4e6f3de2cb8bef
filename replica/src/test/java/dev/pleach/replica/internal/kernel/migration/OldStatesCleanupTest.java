package dev.pleach.replica.internal.kernel.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.StandaloneReplica;
import dev.pleach.replica.SubscribedReplica;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that {@link OldStatesCleanup} deletes the obsolete table in steps, and resumes after a
 * shutdown.
 */
class OldStatesCleanupTest {
  private static final int ROWS = 5_000;

  private final Store store = InMemStore.create();

  private int rowsOf(String table) {
    List<byte[]> keys = new ArrayList<>();
    store.indexes().scan(table, new byte[0], new byte[0], (key, value) -> keys.add(key));
    return keys.size();
  }

  @Test
  void delete_interruptedAndRestarted_deletesOnlyOldStates() {
    List<IndexRow> rows = new ArrayList<>();
    for (int i = 0; i < ROWS; i++) {
      byte[] key = ByteBuffer.allocate(33).putInt(i).array();
      rows.add(IndexRow.put(OldStatesCleanup.TABLE, key, new byte[32]));
      rows.add(IndexRow.put("moved", key, new byte[0]));
    }
    store.commit(new Batch(List.of(), List.of(), rows, List.of()));
    ManualScheduler scheduler = new ManualScheduler();
    EngineExecutor executor = new EngineExecutor(scheduler, scheduler);
    JobRunner jobs = new JobRunner(executor, scheduler);

    OldStatesCleanup.delete(store, jobs);
    scheduler.runTasks(1);
    jobs.close();
    int remaining = rowsOf(OldStatesCleanup.TABLE);
    scheduler.runUntilIdle();
    assertThat(rowsOf(OldStatesCleanup.TABLE))
        .as("closed")
        .isEqualTo(remaining)
        .isBetween(1, ROWS - 1);

    OldStatesCleanup.delete(store, new JobRunner(executor, scheduler));
    scheduler.runUntilIdle();

    assertThat(rowsOf(OldStatesCleanup.TABLE)).isZero();
    assertThat(rowsOf("moved")).isEqualTo(ROWS);
  }

  @Test
  void erase_beforeTheCleanup_deletesTheSnapshot() {
    SubscribedReplica device = new SubscribedReplica(1);
    device.setTitle("a", "one").join();
    String table = StoreSchema.Tables.SNAPSHOTS;
    byte[] key = Arrays.copyOf(SubscribedReplica.id("a").bytes(), 33);
    device.store.commit(
        new Batch(
            List.of(), List.of(), List.of(IndexRow.put(table, key, new byte[50])), List.of()));

    device.await(
        device
            .replica
            .erasures()
            .erase(StandaloneReplica.ID, StandaloneReplica.SCOPE, List.of(Histories.name("a"))));

    assertThat(device.store.indexes().get(table, key)).isEmpty();
  }
}
