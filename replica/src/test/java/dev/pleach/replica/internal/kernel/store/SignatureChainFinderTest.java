package dev.pleach.replica.internal.kernel.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.replica.Histories;
import dev.pleach.replica.internal.kernel.ingest.ReceiverFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the search for the blocks that authenticate an unsigned block. */
class SignatureChainFinderTest {
  /** Returns a chain of blocks of author 1 after the given block. Only the last block is signed. */
  private static List<SignedBlock> branch(Optional<Block> predecessor, int length, int content) {
    List<SignedBlock> branch = new ArrayList<>();
    Optional<Block> back = predecessor;
    for (int i = 1; i <= length; i++) {
      Block block =
          Block.append(
              Histories.author(1),
              ReceiverFixture.DOC,
              back,
              List.of(),
              0,
              new byte[] {0, 0, (byte) content});
      back = Optional.of(block);
      branch.add(
          i == length
              ? SignedBlock.sign(block, Histories.key(1))
              : new SignedBlock(block, Optional.empty()));
    }
    return branch;
  }

  /**
   * The check must be cheap, because a peer may resend the first block of a long buffered chain any
   * number of times.
   */
  @Test
  void hasSuccessor_longChain_readsOnlyTheNextBlock() {
    List<SignedBlock> chain = branch(Optional.empty(), 40, 0);
    SignatureChainFinder finder = SignatureChainFinder.among(chain);
    List<Block> queried = new ArrayList<>();
    SignatureChainFinder countingFinder =
        new SignatureChainFinder(
            block -> {
              queried.add(block);
              return chain.stream()
                  .filter(candidate -> candidate.block().back().equals(Optional.of(block.cid())));
            });
    assertThat(countingFinder.hasSuccessor(chain.get(0).block())).isTrue();
    assertThat(queried).hasSize(1);
    assertThat(finder.hasSuccessor(chain.get(39).block())).isFalse();
  }
}
