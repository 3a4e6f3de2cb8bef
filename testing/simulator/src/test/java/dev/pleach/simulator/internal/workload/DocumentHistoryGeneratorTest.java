package dev.pleach.simulator.internal.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockStructure;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.StoreLoader;
import dev.pleach.simulator.EnginePeer;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedDisk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that {@link DocumentHistoryGenerator} generates valid and reproducible histories. */
class DocumentHistoryGeneratorTest {
  private final EnginePeer.Setting setting = EnginePeer.Setting.of(1);
  private final SeededRandom random = SeededRandom.of(3);
  private final DocumentHistoryGenerator history =
      new DocumentHistoryGenerator(
          setting.document(0),
          DocumentHistoryGenerator.generateAuthorKeys(3, random.split("keys")),
          random);

  @Test
  void appendBlocks_generatesValidBlocksWithMerges() {
    Map<Cid, Block> known = new HashMap<>();
    long merges = 0;
    for (SignedBlock signed : history.appendBlocks(1_000, List.of(0, 1, 2))) {
      Block block = signed.block();
      assertThat(BlockStructure.check(block, known::get)).isEmpty();
      merges += block.links().size() > 1 ? 1 : 0;
      known.put(block.cid(), block);
    }
    assertThat(known).hasSize(1_000);
    assertThat(merges).isGreaterThan(10);
  }

  @Test
  void branch_divergesReproducibly() {
    history.appendBlocks(10, List.of(0, 1, 2));
    List<SignedBlock> one = history.branch(random.split("one")).appendBlocks(10, List.of(0));
    List<SignedBlock> other = history.branch(random.split("other")).appendBlocks(10, List.of(1));
    assertThat(one).doesNotContainAnyElementsOf(other);
    assertThat(history.branch(random.split("one")).appendBlocks(10, List.of(0))).isEqualTo(one);
  }

  @Test
  @Tag("long")
  void loadedStore_passesStoreCheck() {
    SimulatedDisk disk = SimulatedDisk.empty();
    Store store = disk.open();
    StoreLoader loader = new StoreLoader(store);
    List<SignedBlock> blocks = history.appendBlocks(10_000, List.of(0, 1, 2));
    blocks.forEach(block -> loader.add(history.name(), block));
    loader.finish();
    StoreCheck.Report report = StoreCheck.run(store, read -> {});
    assertThat(report.findings()).isEmpty();
    assertThat(report.blocks()).isEqualTo(10_000);
  }
}
