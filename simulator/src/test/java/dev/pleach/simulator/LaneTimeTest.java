package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.replica.StoreLoader;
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
class LaneTimeTest {
  private static final long TASK_MAX = 10_000_000L;
  private static final int DOCUMENTS = 40;
  private static final int BLOCKS = 500;
  private static final int SIGNED_EVERY = 64;
  private static final int BLOCKS_OF_ONE = 8_000;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final EnginePeer.Setting setting = EnginePeer.Setting.of(DOCUMENTS);
  private final SimulatedDisk full = fill();
  private final SimulatedWorld world =
      new SimulatedWorld(
          1,
          NetworkConditions.ideal(Duration.ofMillis(1))
              .withWindowBytes(NetworkConditions.WINDOW_BYTES_DEFAULT));
  private final BusyPeer old =
      new BusyPeer(world, "old", setting, full.copy(), new CountedLabour());

  private SimulatedDisk fill() {
    SimulatedDisk disk = SimulatedDisk.empty();
    var store = disk.open();
    StoreLoader loader = new StoreLoader(store);
    SeededRandom chance = SeededRandom.of(2);
    List<SigningKey> keys = DocumentHistory.drawAuthors(3, chance.split("authors"));
    for (int i = 0; i < DOCUMENTS; i++) {
      DocumentName name = setting.document(i);
      DocumentHistory history = new DocumentHistory(name, keys, chance.split(i), SIGNED_EVERY);
      history
          .grow(i == 0 ? BLOCKS_OF_ONE : BLOCKS, List.of(0, 1, 2))
          .forEach(block -> loader.add(name, block));
    }
    loader.finish();
    store.close();
    return disk;
  }

  private void await(CompletionStage<?> done) {
    CompletableFuture<?> result = done.toCompletableFuture();
    assertThat(world.runUntil(result::isDone, PATIENCE)).isTrue();
    result.join();
  }

  @Test
  void somebodyJoinsANodeWithALongHistory() {
    BusyPeer next =
        new BusyPeer(world, "next", setting, SimulatedDisk.empty(), new CountedLabour());
    next.engine().follow(old.address());
    assertThat(world.runUntil(() -> next.hasAllOf(full), PATIENCE)).isTrue();
    assertThat(old.lane().longest()).isLessThanOrEqualTo(TASK_MAX);
    assertThat(next.lane().longest()).isLessThanOrEqualTo(TASK_MAX);
  }

  /**
   * The merged state of a long document is cached. Only the first read merges the document in a
   * single task.
   */
  @Test
  void hashesOverEverything_onceLongDocumentsWereRead() {
    await(old.engine().replica().roots());
    await(old.engine().replica().edit(setting.document(1), LaneTimeTest::add));
    old.lane().forgetLongest();
    await(old.engine().replica().roots());
    assertThat(old.lane().longest()).isLessThanOrEqualTo(TASK_MAX);
  }

  private static void add(DocumentEditor editor, DocumentSnapshot now) {
    editor.addToCounter(Path.of("count"), 1);
  }

  @Test
  void longHistoriesArePacked() {
    int before = old.disk().indexes().get("seq").size();
    world.runFor(Duration.ofMinutes(1));
    assertThat(old.disk().indexes().get("seq").size()).isLessThan(before / 10);
    assertThat(old.lane().longest()).isLessThanOrEqualTo(TASK_MAX);
  }
}
