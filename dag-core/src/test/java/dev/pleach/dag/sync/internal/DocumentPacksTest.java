package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.util.List;
import org.junit.jupiter.api.Test;

class DocumentPacksTest {
  private static List<List<Block>> roundTrip(DocumentName name, List<SignedBlock> blocks) {
    return DocumentPacks.write(name, blocks).stream()
        .map(pack -> DocumentPacks.read(name.scope(), pack).orThrow().records())
        .map(records -> records.stream().map(one -> one.block().orThrow()).toList())
        .toList();
  }

  /** Three blocks use the compact encoding, and 60 blocks use the columnar encoding. */
  @Test
  void write_noBlockAfterStub_givesOnePack() {
    assertThat(roundTrip(MessageSamples.NAME, MessageSamples.CHAIN)).hasSize(1);
    assertThat(roundTrip(MessageSamples.NAME, MessageSamples.purgedChain().subList(0, 2)))
        .hasSize(1);
  }
}
