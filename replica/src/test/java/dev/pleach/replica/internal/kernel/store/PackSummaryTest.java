package dev.pleach.replica.internal.kernel.store;

import static dev.pleach.replica.internal.kernel.ingest.ReceiverFixture.DOC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.internal.kernel.ingest.ReceiverFixture;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that lookups use the stored summaries of packs, and that summaries are only a cache. */
class PackSummaryTest {
  private static final List<SignedBlock> BLOCKS = createBlocks();
  private static final byte[] FIRST_KEY = PackStore.key(DOC, 1, 0);

  private final Store store = InMemStore.create();

  /**
   * The first pack has 150 blocks of one author, and the second pack has blocks of another author.
   */
  private static List<SignedBlock> createBlocks() {
    Histories history = new Histories(Histories.NAME);
    List<SignedBlock> blocks = new ArrayList<>();
    for (int i = 0; i < 214; i++) {
      blocks.add(history.next(i < 150 ? 1 : 2));
    }
    blocks.add(history.next(1));
    return blocks;
  }

  @BeforeEach
  void storeTwoPacks() {
    ReceiverFixture side = open();
    side.deliver(BLOCKS.subList(0, 150));
    side.deliver(BLOCKS.subList(150, 214));
  }

  private ReceiverFixture open() {
    return new ReceiverFixture(store, ReplicaOptions.defaults());
  }

  private void write(List<IndexRow> rows) {
    store.commit(new Batch(List.of(), List.of(), rows, List.of()));
  }

  @Test
  void receive_afterPackedTip_doesNotReadThePack() {
    write(List.of(IndexRow.put(PackStore.PACK, FIRST_KEY, new byte[9])));
    ReceiverFixture side = open();
    assertThat(side.local.blocks().contains(DOC, BLOCKS.get(214).block().cid())).isFalse();
    assertThat(side.deliver(BLOCKS.get(214)).added()).isOne();
    assertThat(side.findings()).anyMatch(finding -> finding.contains("cannot be read"));
  }

  @Test
  void receive_blocksOfUnreadableOldPack_repairsAndDoesNotAddThem() {
    write(List.of(IndexRow.put(PackStore.PACK, FIRST_KEY, new byte[9])));
    ReceiverFixture side = open();
    assertThat(side.deliver(BLOCKS.subList(0, 150)).isRefused()).isTrue();
    side.local.corruption().start();
    side.deliver(BLOCKS.subList(0, 150));
    assertThat(side.findings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"pack-summary,true", "pack-summary,false", "pack-lookup,true", "pack-lookup,false"})
  void lookup_missingOrDamagedRow_rebuildsAndStoresTheRow(String table, boolean isMissing) {
    byte[] original = store.indexes().get(table, FIRST_KEY).orElseThrow();
    byte[] damaged = original.clone();
    damaged[5]++;
    write(
        List.of(
            isMissing
                ? IndexRow.delete(table, FIRST_KEY)
                : IndexRow.put(table, FIRST_KEY, damaged)));
    assertThat(open().findings()).isEmpty();
    rebuild().storeRebuiltSummary();
    assertThat(store.indexes().get(table, FIRST_KEY).orElseThrow()).isEqualTo(original);
  }

  private PackStore rebuild() {
    PackStore packs = open().local.rows().packs();
    packs.startStoringRebuiltSummaries();
    assertThat(packs.indexOf(DOC).get(BLOCKS.get(7).block().cid())).isPresent();
    return packs;
  }

  @Test
  void deleteAll_withPendingRebuild_leavesNoRow() {
    write(PackSummaryRows.delete(DOC, 1));
    PackStore packs = rebuild();
    write(packs.deleteAll(DOC));
    assertThat(packs.storeRebuiltSummary()).isFalse();
    assertThat(new PackSummaryRows(store.indexes()).deleteAll(DOC)).isEmpty();
  }

  @Test
  void check_wrongLookupWithValidChecksum_isReported() {
    write(List.of(PackStore.NewPack.encode(DOC, 1, BLOCKS.subList(0, 9)).lookup.toRow(FIRST_KEY)));
    assertThat(open().findings()).singleElement().asString().contains("pack summary");
  }
}
