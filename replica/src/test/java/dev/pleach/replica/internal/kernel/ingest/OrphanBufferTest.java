package dev.pleach.replica.internal.kernel.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ReplicaOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests rule D1 for {@link OrphanBuffer}: the buffer is bounded, and a peer that exceeds a limit
 * loses only its own blocks.
 */
class OrphanBufferTest {
  private static final PeerId HONEST = new PeerId(Histories.key(900).publicKey());
  private static final PeerId HOSTILE = new PeerId(Histories.key(901).publicKey());
  private static final PeerId THIRD = new PeerId(Histories.key(902).publicKey());

  private int author;

  private static OrphanBuffer newBuffer(long totalBytes, long peerBytes, int blocks) {
    Duration second = Duration.ofSeconds(1);
    return new OrphanBuffer(
        new ReplicaOptions(1, 1 << 20, totalBytes, peerBytes, blocks, 1, 1, 1, second, second));
  }

  private SignedBlock orphan() {
    Histories histories = new Histories(Histories.NAME);
    author++;
    histories.next(author);
    return histories.next(author);
  }

  private SignedBlock add(OrphanBuffer orphans, PeerId from) {
    SignedBlock orphan = orphan();
    List<Cid> missing = new ArrayList<>(orphan.block().links());
    orphans.add(orphan, from, missing);
    return orphan;
  }

  private static boolean isBuffered(OrphanBuffer orphans, SignedBlock signed) {
    return orphans.contains(signed.block().document(), signed.block().cid());
  }

  @Test
  void add_peerExceedsBlockLimit_evictsItsOldest() {
    OrphanBuffer orphans = newBuffer(1 << 20, 1 << 20, 5);
    SignedBlock honest = add(orphans, HONEST);
    List<SignedBlock> flood = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      flood.add(add(orphans, HOSTILE));
    }
    assertThat(flood.stream().map(one -> isBuffered(orphans, one)).toList())
        .startsWith(false, false, false)
        .endsWith(true, true, true, true, true);
    assertThat(orphans.blocks()).isEqualTo(6);
    assertThat(isBuffered(orphans, honest)).isTrue();
    assertThat(orphans.evictionCount(HOSTILE)).isEqualTo(7);
    assertThat(orphans.evictionCount(HONEST)).isZero();
  }

  @Test
  void add_peerExceedsByteLimit_evictsItsOldest() {
    OrphanBuffer orphans = newBuffer(1 << 20, 1_000, 1_000);
    SignedBlock honest = add(orphans, HONEST);
    SignedBlock first = add(orphans, HOSTILE);
    for (int i = 0; i < 20; i++) {
      add(orphans, HOSTILE);
      assertThat(orphans.remainingBytesOf(HOSTILE)).isNotNegative();
    }
    assertThat(isBuffered(orphans, first)).isFalse();
    assertThat(isBuffered(orphans, honest)).isTrue();
  }

  @Test
  void add_totalLimitExceeded_retainsBlocksOfHonestPeer() {
    OrphanBuffer orphans = newBuffer(2_000, 1_500, 1_000);
    SignedBlock honest = add(orphans, HONEST);
    for (int i = 0; i < 20; i++) {
      add(orphans, HOSTILE);
      add(orphans, THIRD);
      assertThat(orphans.bytes()).isLessThanOrEqualTo(2_000);
      assertThat(orphans.remainingBytes()).isNotNegative();
    }
    assertThat(isBuffered(orphans, honest)).isTrue();
    orphans.removePeer(HOSTILE);
    orphans.removePeer(THIRD);
    orphans.removePeer(HONEST);
    assertThat(orphans.bytes()).isZero();
    assertThat(orphans.blocks()).isZero();
  }

  @Test
  void add_bufferFilledByOtherPeers_acceptsHonestPeer() {
    OrphanBuffer orphans = newBuffer(2_000, 1_500, 1_000);
    for (int i = 0; i < 20; i++) {
      add(orphans, HOSTILE);
      add(orphans, THIRD);
    }
    SignedBlock honest = add(orphans, HONEST);
    assertThat(isBuffered(orphans, honest)).isTrue();
    for (int i = 0; i < 20; i++) {
      add(orphans, HOSTILE);
      add(orphans, THIRD);
      assertThat(orphans.remainingBytes()).isNotNegative();
    }
    assertThat(isBuffered(orphans, honest)).isTrue();
  }

  @Test
  @Tag("long")
  void deliver_evictedOrphan_reportsMissingParentAgain() {
    ReceiverFixture side = new ReceiverFixture();
    SignedBlock orphan = orphan();
    assertThat(side.deliver(orphan).missing()).isNotEmpty();
    for (int i = 0; i < side.options.pendingPeerBlocksMax(); i++) {
      side.deliver(orphan());
    }
    assertThat(side.orphans.contains(orphan.block().document(), orphan.block().cid())).isFalse();
    assertThat(side.deliver(orphan).missing()).isNotEmpty();
  }
}
