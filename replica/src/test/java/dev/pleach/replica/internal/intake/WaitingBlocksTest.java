package dev.pleach.replica.internal.intake;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.replica.Histories;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests the limit on the length of a chain that one signature releases from {@link WaitingBlocks}.
 */
class WaitingBlocksTest {
  private static final SigningKey KEY = Histories.key(1);
  private static final int PAYLOAD = 262_144;
  private static final long ROOM = 64 << 20;

  private final WaitingBlocks waiting = new WaitingBlocks(cid -> false);

  /** Creates a chain of one author in which only the last block is signed. */
  private static List<SignedBlock> chain(int blocks, Block... parents) {
    List<SignedBlock> chain = new ArrayList<>();
    Optional<Block> back = Optional.empty();
    for (int i = 1; i <= blocks; i++) {
      AuthorId author = AuthorId.of(KEY.publicKey());
      Block block =
          Block.append(
              author, Histories.NAME.documentId(), back, List.of(parents), 1, new byte[PAYLOAD]);
      chain.add(
          i < blocks ? new SignedBlock(block, Optional.empty()) : SignedBlock.sign(block, KEY));
      back = Optional.of(block);
    }
    return chain;
  }

  /**
   * Adds the blocks one by one, and returns the blocks that the signature of the last block
   * releases.
   */
  private List<SignedBlock> pass(List<SignedBlock> chain) {
    SignedBlock last = chain.get(chain.size() - 1);
    for (SignedBlock signed : chain.subList(0, chain.size() - 1)) {
      assertThat(waiting.pass(List.of(signed), new HashSet<>(), ROOM)).isEmpty();
    }
    return waiting.pass(List.of(last), new HashSet<>(Set.of(last.block().cid())), ROOM);
  }

  @Test
  void stretchAsLongAsOneSignatureMaySetFree_isSetFree() {
    List<SignedBlock> chain = chain((int) (WaitingBlocks.STRETCH_BYTES_MAX / PAYLOAD) - 1);
    assertThat(pass(chain)).isEqualTo(chain);
    assertThat(waiting.bytes()).isZero();
  }

  @Test
  void longerStretch_isDroppedAndAskedForAgain() {
    List<SignedBlock> chain = chain((int) (WaitingBlocks.STRETCH_BYTES_MAX / PAYLOAD) + 1);
    assertThat(pass(chain)).containsExactly(chain.get(chain.size() - 1));
    assertThat(waiting.bytes()).isLessThan(2 * PAYLOAD);
  }

  /** The chain depends on a block that is never authenticated, and is dropped each time. */
  @Test
  void longerStretch_thatComesAgainAndAgain_leavesNothingBehind() throws IllegalAccessException {
    Block never = new Histories(Histories.NAME).next(2).block();
    waiting.pass(List.of(new SignedBlock(never, Optional.empty())), new HashSet<>(), ROOM);
    List<SignedBlock> chain = chain((int) (WaitingBlocks.STRETCH_BYTES_MAX / PAYLOAD) + 1, never);
    for (int i = 0; i < 9; i++) {
      pass(chain);
    }
    assertThat(links()).isLessThan(chain.size());
  }

  private int links() throws IllegalAccessException {
    int links = 0;
    for (Field field : WaitingBlocks.class.getDeclaredFields()) {
      field.setAccessible(true);
      if (field.get(waiting) instanceof Map<?, ?> map) {
        for (Object value : map.values()) {
          links += value instanceof Collection<?> all ? all.size() : 0;
        }
      }
    }
    return links;
  }
}
