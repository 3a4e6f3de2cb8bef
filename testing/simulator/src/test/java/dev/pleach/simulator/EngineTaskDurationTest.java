package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.replica.internal.StoreLoader;
import dev.pleach.simulator.internal.measurement.CountingWorkMeter;
import dev.pleach.simulator.internal.measurement.WorkTimedPeer;
import dev.pleach.simulator.internal.workload.DocumentHistoryGenerator;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that no task occupies the engine thread for more than 10 ms of counted work, regardless of
 * who requested the work. No call therefore waits long for the work of another call.
 */
@Tag("long")
@Tag("extended")
class EngineTaskDurationTest {
  private static final long MAX_TASK_NANOS = 10_000_000L;
  private static final int DOCUMENTS = 40;
  private static final int BLOCKS = 500;
  private static final int SIGNED_EVERY = 64;
  private static final int LONG_DOCUMENT_BLOCKS = 8_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final EnginePeer.Setting setting = EnginePeer.Setting.of(DOCUMENTS);
  private final SimulatedDisk sourceDisk = buildSourceDisk();
  private final SimulatedWorld world =
      new SimulatedWorld(
          1,
          NetworkConditions.ideal(Duration.ofMillis(1))
              .withWindowBytes(NetworkConditions.WINDOW_BYTES_DEFAULT));
  private final WorkTimedPeer existingPeer =
      new WorkTimedPeer(world, "old", setting, sourceDisk.copy(), new CountingWorkMeter());

  private SimulatedDisk buildSourceDisk() {
    SimulatedDisk disk = SimulatedDisk.empty();
    var store = disk.open();
    StoreLoader loader = new StoreLoader(store);
    SeededRandom random = SeededRandom.of(2);
    List<SigningKey> keys = DocumentHistoryGenerator.generateAuthorKeys(3, random.split("authors"));
    for (int i = 0; i < DOCUMENTS; i++) {
      DocumentName name = setting.document(i);
      DocumentHistoryGenerator history =
          new DocumentHistoryGenerator(name, keys, random.split(i), SIGNED_EVERY);
      history
          .appendBlocks(i == 0 ? LONG_DOCUMENT_BLOCKS : BLOCKS, List.of(0, 1, 2))
          .forEach(block -> loader.add(name, block));
    }
    loader.finish();
    store.close();
    return disk;
  }

  private void await(CompletionStage<?> done) {
    CompletableFuture<?> result = done.toCompletableFuture();
    assertThat(world.runUntil(result::isDone, TIMEOUT)).isTrue();
    result.join();
  }

  @Test
  void newPeerSyncsLongHistory_tasksStayShort() {
    WorkTimedPeer newPeer =
        new WorkTimedPeer(world, "next", setting, SimulatedDisk.empty(), new CountingWorkMeter());
    newPeer.engine().follow(existingPeer.address());
    assertThat(world.runUntil(() -> newPeer.hasAllBlocksOf(sourceDisk), TIMEOUT)).isTrue();
    assertThat(existingPeer.scheduler().longestTaskNanos()).isLessThanOrEqualTo(MAX_TASK_NANOS);
    assertThat(newPeer.scheduler().longestTaskNanos()).isLessThanOrEqualTo(MAX_TASK_NANOS);
  }

  /**
   * The merged state of a long document is cached. Only the first read merges the document in a
   * single task.
   */
  @Test
  void roots_afterLongDocumentsWereRead_tasksStayShort() {
    await(existingPeer.engine().replica().roots());
    await(existingPeer.engine().replica().edit(setting.document(1), EngineTaskDurationTest::add));
    existingPeer.scheduler().resetLongestTask();
    await(existingPeer.engine().replica().roots());
    assertThat(existingPeer.scheduler().longestTaskNanos()).isLessThanOrEqualTo(MAX_TASK_NANOS);
  }

  private static void add(DocumentEditor editor, DocumentSnapshot now) {
    editor.addToCounter(Path.of("count"), 1);
  }

  @Test
  void packingLongHistories_tasksStayShort() {
    int before = existingPeer.disk().indexes().get("seq").size();
    world.runFor(Duration.ofMinutes(1));
    assertThat(existingPeer.disk().indexes().get("seq").size()).isLessThan(before / 10);
    assertThat(existingPeer.scheduler().longestTaskNanos()).isLessThanOrEqualTo(MAX_TASK_NANOS);
  }
}
