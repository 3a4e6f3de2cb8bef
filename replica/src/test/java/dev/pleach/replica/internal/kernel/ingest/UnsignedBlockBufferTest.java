package dev.pleach.replica.internal.kernel.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ReplicaOptions;
import java.time.Duration;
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

/** Tests the release order and the capacity limits of {@link UnsignedBlockBuffer}. */
class UnsignedBlockBufferTest {
  private static final PeerId PEER = new PeerId(Histories.key(900).publicKey());
  private static final int PEER_BYTES = 4_000;

  private final Set<Cid> stored = new HashSet<>();
  private final UnsignedBlockBuffer buffer =
      new UnsignedBlockBuffer(options(), (document, cid) -> stored.contains(cid));

  private static ReplicaOptions options() {
    Duration second = Duration.ofSeconds(1);
    return new ReplicaOptions(1, 1 << 20, 6_000, PEER_BYTES, 1, 1, 1, 1, second, second);
  }

  private List<SignedBlock> offer(List<SignedBlock> blocks, Set<Cid> authentic) {
    return buffer.offer(PEER, Histories.NAME.documentId(), blocks, new HashSet<>(authentic));
  }

  private static List<SignedBlock> history(Random random, int blocks) {
    Histories history = new Histories(Histories.NAME);
    List<SignedBlock> created = new ArrayList<>();
    for (int i = 0; i < blocks; i++) {
      SignedBlock parent = created.isEmpty() ? null : created.get(random.nextInt(created.size()));
      int author = 1 + random.nextInt(4);
      created.add(parent == null ? history.next(author) : history.next(author, parent));
    }
    return created;
  }

  /** Removes most signatures, but retains the signature of each author's last block. */
  private static List<SignedBlock> withFewSignatures(Random random, List<SignedBlock> blocks) {
    Map<Object, Cid> newest = new HashMap<>();
    blocks.forEach(signed -> newest.put(signed.block().author(), signed.block().cid()));
    return blocks.stream()
        .map(
            signed ->
                newest.containsValue(signed.block().cid()) || random.nextInt(6) == 0
                    ? signed
                    : new SignedBlock(signed.block(), Optional.empty()))
        .toList();
  }

  /** Returns the blocks of a pack that the signatures in that pack cover. */
  private static Set<Cid> authentic(List<SignedBlock> pack) {
    Set<Cid> covered = new HashSet<>();
    for (int i = pack.size() - 1; i >= 0; i--) {
      SignedBlock signed = pack.get(i);
      if (signed.signature().isPresent() || covered.contains(signed.block().cid())) {
        covered.add(signed.block().cid());
        signed.block().back().ifPresent(covered::add);
      }
    }
    covered.retainAll(pack.stream().map(signed -> signed.block().cid()).toList());
    return covered;
  }

  @Test
  void offer_fewSignatures_releasesEachBlockOnceAfterItsLinks() {
    for (long seed = 0; seed < 50; seed++) {
      Random random = new Random(seed);
      List<SignedBlock> blocks = withFewSignatures(random, history(random, 18));
      Set<Cid> released = new HashSet<>();
      for (int from = 0; from < blocks.size(); ) {
        int to = Math.min(blocks.size(), from + 1 + random.nextInt(5));
        List<SignedBlock> pack = blocks.subList(from, to);
        for (SignedBlock signed : offer(pack, authentic(pack))) {
          assertThat(released).as("seed %d", seed).containsAll(signed.block().links());
          assertThat(released.add(signed.block().cid())).as("seed %d", seed).isTrue();
        }
        from = to;
      }
      assertThat(released).as("seed %d", seed).hasSize(blocks.size());
      assertThat(buffer.bytes()).isZero();
    }
  }

  @Test
  void offer_overCapacity_dropsBlocks() {
    List<SignedBlock> blocks =
        history(new Random(1), 60).stream()
            .map(signed -> new SignedBlock(signed.block(), Optional.empty()))
            .toList();
    for (SignedBlock block : blocks) {
      assertThat(offer(List.of(block), Set.of()).size()).isLessThanOrEqualTo(1);
      assertThat(buffer.bytes()).isLessThanOrEqualTo(PEER_BYTES);
    }
    assertThat(buffer.bytes()).isPositive();
    buffer.removePeer(PEER);
    assertThat(buffer.bytes()).isZero();
  }

  @Test
  @Tag("long")
  void offer_manyDocumentsAndPeers_countsBytesPerPeer() {
    for (long seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      PeerId other = new PeerId(Histories.key(901).publicKey());
      for (int i = 0; i < 60; i++) {
        PeerId peer = random.nextBoolean() ? PEER : other;
        List<SignedBlock> pack = withFewSignatures(random, history(random, 1 + random.nextInt(9)));
        buffer.offer(peer, Histories.name("doc" + i % 7).documentId(), pack, new HashSet<>());
        assertThat(buffer.bytes(peer)).isBetween(0L, (long) PEER_BYTES);
        assertThat(buffer.bytes())
            .as("seed %d", seed)
            .isLessThanOrEqualTo(6_000)
            .isEqualTo(buffer.bytes(PEER) + buffer.bytes(other));
      }
      assertThat(buffer.bytes()).isPositive();
      buffer.removePeer(PEER);
      assertThat(buffer.bytes(PEER)).isZero();
      buffer.removePeer(other);
      assertThat(buffer.bytes()).isZero();
    }
  }

  /** Several peers fill the buffer with unsigned blocks, and never send a signed descendant. */
  @Test
  void offer_bufferFilledByOtherPeers_freesCapacity() {
    for (int floodingPeer = 0; floodingPeer < 3; floodingPeer++) {
      PeerId peer = new PeerId(Histories.key(910 + floodingPeer).publicKey());
      Histories history = new Histories(Histories.NAME);
      for (int i = 0; i < 60; i++) {
        SignedBlock unsigned = new SignedBlock(history.next(50).block(), Optional.empty());
        buffer.offer(peer, Histories.NAME.documentId(), List.of(unsigned), new HashSet<>());
      }
    }
    Histories history = new Histories(Histories.NAME);
    List<SignedBlock> chain = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      chain.add(history.next(1));
      assertThat(offer(List.of(new SignedBlock(chain.get(i).block(), Optional.empty())), Set.of()))
          .isEmpty();
      assertThat(buffer.bytes()).isLessThanOrEqualTo(6_000);
    }
    SignedBlock last = history.next(1);
    assertThat(offer(List.of(last), Set.of(last.block().cid()))).hasSize(11);
  }

  @Test
  void offer_parentStoredFromAnotherSource_releasesChild() {
    Histories history = new Histories(Histories.NAME);
    SignedBlock parent = history.next(1);
    SignedBlock child = history.next(2, parent);
    SignedBlock unsigned = new SignedBlock(parent.block(), Optional.empty());
    assertThat(offer(List.of(unsigned, child), Set.of(child.block().cid()))).isEmpty();

    stored.add(parent.block().cid());
    assertThat(offer(List.of(child), Set.of(child.block().cid()))).containsExactly(child);
    assertThat(buffer.bytes()).isZero();
  }
}
