package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.pack.Chains;
import dev.pleach.dag.sync.internal.pack.PackBody;
import dev.pleach.dag.sync.internal.pack.PackBuilder;
import dev.pleach.dag.sync.internal.pack.SendPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a receiver needs to buffer only a few MiB of unauthenticated blocks from a {@link
 * SendPlan}.
 */
@Tag("long")
class SendPlanTest {
  private static final int AUTHORS = 100;
  private static final int BLOCKS = 60;
  private static final int PAYLOAD = 2_000;
  private static final int PACK = 256 << 10;

  private final TestDocument document = new TestDocument(MessageSamples.NAME);

  /** Writes the chains of concurrent authors, each of which is signed only on its last block. */
  private void write(boolean hasCrossLinks) {
    Random random = new Random(1);
    List<SigningKey> keys = new ArrayList<>();
    for (int author = 0; author < AUTHORS; author++) {
      keys.add(TestReplica.keyOf("author " + author));
    }
    Map<Integer, Block> newest = new HashMap<>();
    for (int i = 0; i < BLOCKS; i++) {
      for (int author = 0; author < AUTHORS; author++) {
        byte[] payload = new byte[PAYLOAD];
        random.nextBytes(payload);
        Block other = newest.get((author + AUTHORS - 1) % AUTHORS);
        List<Block> parents = hasCrossLinks && i > 0 && other != null ? List.of(other) : List.of();
        Block block =
            Block.append(
                AuthorId.of(keys.get(author).publicKey()),
                MessageSamples.DOC,
                Optional.ofNullable(newest.get(author)),
                parents,
                1,
                payload);
        newest.put(author, block);
        document.add(
            i == BLOCKS - 1
                ? SignedBlock.sign(block, keys.get(author))
                : new SignedBlock(block, Optional.empty()));
      }
    }
  }

  /** A receiver that tracks the blocks that it must buffer until they are authenticated. */
  private static final class Receiver {
    private final Map<Cid, Block> waiting = new HashMap<>();
    private final Set<Cid> authenticated = new HashSet<>();
    private final Set<Cid> all = new HashSet<>();
    private long peakBytes;
    private int records;

    void receive(List<PackRecord> pack) {
      for (PackRecord packed : pack) {
        Block block = packed.block().orThrow();
        records++;
        all.add(block.cid());
        if (!authenticated.contains(block.cid())) {
          waiting.put(block.cid(), block);
        }
        if (packed.signature().isPresent()) {
          authenticate(block);
        }
      }
      peakBytes = Math.max(peakBytes, waiting.values().stream().mapToLong(Block::length).sum());
    }

    private void authenticate(Block signed) {
      Optional<Block> next = Optional.of(signed);
      while (next.isPresent() && authenticated.add(next.get().cid())) {
        Block block = next.get();
        waiting.remove(block.cid());
        next = block.back().flatMap(back -> Optional.ofNullable(waiting.get(back)));
      }
    }
  }

  private Receiver send() {
    SendPlan plan = new SendPlan(document);
    Chains.above(document, document.tips(), List.of()).forEach(plan::add);
    Receiver receiver = new Receiver();
    while (!plan.isEmpty()) {
      PackBody pack = PackBuilder.build(document, plan, PACK);
      receiver.receive(pack.read(MessageSamples.DOC).orThrow());
    }
    assertThat(receiver.all).isEqualTo(document.cids());
    assertThat(receiver.waiting).isEmpty();
    return receiver;
  }

  @Test
  void longUnsignedRuns_ofManyAuthors_areAuthenticatedBeforeBufferFills() {
    write(false);
    assertBufferIsBounded();
  }

  @Test
  void longUnsignedRuns_dependingOnEachOther_areAuthenticatedBeforeBufferFills() {
    write(true);
    assertBufferIsBounded();
  }

  private void assertBufferIsBounded() {
    Receiver receiver = send();
    assertThat(receiver.peakBytes).isLessThan(SendPlan.UNAUTHENTICATED_BYTES_MAX + 3 * PACK);
    assertThat(receiver.records).isLessThanOrEqualTo(2 * AUTHORS * BLOCKS);
  }

  @Test
  void blocks_signedAtShortIntervals_areSentOnce() {
    Block newest = null;
    SigningKey key = TestReplica.keyOf("one");
    for (int i = 0; i < 3_000; i++) {
      newest =
          Block.append(
              AuthorId.of(key.publicKey()),
              MessageSamples.DOC,
              Optional.ofNullable(newest),
              List.of(),
              1,
              new byte[PAYLOAD]);
      document.add(
          i % 100 == 99
              ? SignedBlock.sign(newest, key)
              : new SignedBlock(newest, Optional.empty()));
    }
    assertThat(send().records).isEqualTo(3_000);
  }

  /**
   * The receiver of a long run has the signature that proves a fork anywhere before the end of the
   * run.
   */
  @Test
  void longRun_splitIntoPacks_eachEndsWithSignature() {
    Block newest = null;
    SigningKey key = TestReplica.keyOf("one");
    for (int i = 0; i < 3_000; i++) {
      newest =
          Block.append(
              AuthorId.of(key.publicKey()),
              MessageSamples.DOC,
              Optional.ofNullable(newest),
              List.of(),
              1,
              new byte[] {(byte) i});
      document.add(SignedBlock.sign(newest, key));
    }
    SendPlan plan = new SendPlan(document);
    Chains.above(document, document.tips(), List.of()).forEach(plan::add);
    int packs = 0;
    for (; !plan.isEmpty(); packs++) {
      PackBody pack = PackBuilder.build(document, plan, PACK);
      List<PackRecord> blocks = pack.read(MessageSamples.DOC).orThrow();
      assertThat(blocks).hasSizeLessThanOrEqualTo(256);
      assertThat(blocks.get(blocks.size() - 1).signature()).isPresent();
      assertThat(pack.signatures().length).isLessThan(70);
    }
    assertThat(packs).isEqualTo(12);
  }
}
