package dev.pleach.replica.internal.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.internal.turns.EngineExecutor;
import dev.pleach.replica.internal.turns.JobRunner;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that {@link FormerStates} deletes the obsolete table in steps, and resumes after a
 * shutdown.
 */
class FormerStatesTest {
  private static final int ROWS = 5_000;

  private final Store store = InMemStore.create();

  private int rowsOf(String table) {
    List<byte[]> keys = new ArrayList<>();
    store.indexes().scan(table, new byte[0], new byte[0], (key, value) -> keys.add(key));
    return keys.size();
  }

  @Test
  void allGo_inSeveralTasks_andNothingElse_alsoIfTheReplicaWasClosedMeanwhile() {
    List<IndexRow> rows = new ArrayList<>();
    for (int i = 0; i < ROWS; i++) {
      byte[] key = ByteBuffer.allocate(33).putInt(i).array();
      rows.add(IndexRow.put(FormerStates.TABLE, key, new byte[32]));
      rows.add(IndexRow.put("moved", key, new byte[0]));
    }
    store.commit(new Batch(List.of(), List.of(), rows, List.of()));
    ManualScheduler lane = new ManualScheduler();
    EngineExecutor executor = new EngineExecutor(lane, lane);
    JobRunner jobs = new JobRunner(executor, lane);

    FormerStates.delete(store, jobs);
    lane.runTasks(1);
    jobs.close();
    int left = rowsOf(FormerStates.TABLE);
    lane.runUntilIdle();
    assertThat(rowsOf(FormerStates.TABLE)).as("closed").isEqualTo(left).isBetween(1, ROWS - 1);

    FormerStates.delete(store, new JobRunner(executor, lane));
    lane.runUntilIdle();

    assertThat(rowsOf(FormerStates.TABLE)).isZero();
    assertThat(rowsOf("moved")).isEqualTo(ROWS);
  }
}
