package dev.pleach.dag.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.TestReplica.TestScope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DocumentPacksTest {
  private static List<List<Block>> roundTrip(DocumentName name, List<SignedBlock> blocks) {
    return DocumentPacks.write(name, blocks).stream()
        .map(pack -> DocumentPacks.read(name.scope(), pack).orThrow().records())
        .map(records -> records.stream().map(one -> one.block().orThrow()).toList())
        .toList();
  }

  /** Three blocks use the compact encoding, and 60 blocks use the columnar encoding. */
  @ParameterizedTest
  @ValueSource(ints = {3, 60})
  void write_blocksAfterLastStub_beginNewPack(int count) {
    TestReplica replica = new TestReplica(TestReplica.keyOf("alice"));
    TestScope scope = replica.join("tasks");
    DocumentName name = scope.name("purged");
    List<SignedBlock> blocks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      SignedBlock block = replica.write(scope, name, 10);
      blocks.add(i == 0 || i == count / 2 ? MessageSamples.stubOf(block) : block);
    }
    List<Cid> cids = blocks.stream().map(one -> one.block().cid()).toList();
    Collections.reverse(blocks);

    List<List<Block>> packs = roundTrip(name, blocks);

    assertThat(packs).hasSize(2);
    assertThat(packs.get(0)).extracting(Block::cid).isEqualTo(cids.subList(0, count / 2 + 1));
    assertThat(packs.get(0)).filteredOn(Block::isStub).hasSize(2);
    assertThat(packs.get(1)).extracting(Block::cid).isEqualTo(cids.subList(count / 2 + 1, count));
  }

  @Test
  void write_noBlockAfterStub_givesOnePack() {
    assertThat(roundTrip(MessageSamples.NAME, MessageSamples.CHAIN)).hasSize(1);
    assertThat(roundTrip(MessageSamples.NAME, MessageSamples.purgedChain().subList(0, 2)))
        .hasSize(1);
  }
}
