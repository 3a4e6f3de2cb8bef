package dev.pleach.replica.internal.kernel.ingest;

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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the limit on the length of a chain that one signature releases from {@link
 * UnsignedDocumentBuffer}.
 */
@Tag("long")
class UnsignedDocumentBufferTest {
  private static final SigningKey KEY = Histories.key(1);
  private static final int PAYLOAD = 262_144;
  private static final long CAPACITY = 64 << 20;

  private final UnsignedDocumentBuffer buffer = new UnsignedDocumentBuffer();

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
  private List<SignedBlock> offerAll(List<SignedBlock> chain) {
    SignedBlock last = chain.get(chain.size() - 1);
    for (SignedBlock signed : chain.subList(0, chain.size() - 1)) {
      assertThat(buffer.offer(List.of(signed), new HashSet<>(), CAPACITY, block -> false))
          .isEmpty();
    }
    return buffer.offer(
        List.of(last), new HashSet<>(Set.of(last.block().cid())), CAPACITY, block -> false);
  }

  @Test
  void offer_unsignedChainWithinLimit_isReleased() {
    List<SignedBlock> chain =
        chain((int) (UnsignedDocumentBuffer.MAX_RELEASED_CHAIN_BYTES / PAYLOAD) - 1);
    assertThat(offerAll(chain)).isEqualTo(chain);
    assertThat(buffer.bytes()).isZero();
  }

  @Test
  void offer_unsignedChainOverLimit_isDropped() {
    List<SignedBlock> chain =
        chain((int) (UnsignedDocumentBuffer.MAX_RELEASED_CHAIN_BYTES / PAYLOAD) + 1);
    assertThat(offerAll(chain)).containsExactly(chain.get(chain.size() - 1));
    assertThat(buffer.bytes()).isLessThan(2 * PAYLOAD);
  }

  /** The chain depends on a block that is never authenticated, and is dropped each time. */
  @Test
  void offer_chainOverLimitRepeatedly_leaksNoLinks() throws IllegalAccessException {
    Block neverAuthenticated = new Histories(Histories.NAME).next(2).block();
    buffer.offer(
        List.of(new SignedBlock(neverAuthenticated, Optional.empty())),
        new HashSet<>(),
        CAPACITY,
        block -> false);
    List<SignedBlock> chain =
        chain(
            (int) (UnsignedDocumentBuffer.MAX_RELEASED_CHAIN_BYTES / PAYLOAD) + 1,
            neverAuthenticated);
    for (int i = 0; i < 9; i++) {
      offerAll(chain);
    }
    assertThat(countLinks()).isLessThan(chain.size());
  }

  private int countLinks() throws IllegalAccessException {
    int links = 0;
    for (Field field : UnsignedDocumentBuffer.class.getDeclaredFields()) {
      field.setAccessible(true);
      if (field.get(buffer) instanceof Map<?, ?> map) {
        for (Object value : map.values()) {
          links += value instanceof Collection<?> all ? all.size() : 0;
        }
      }
    }
    return links;
  }
}
