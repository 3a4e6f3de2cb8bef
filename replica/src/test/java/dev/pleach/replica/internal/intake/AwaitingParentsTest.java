package dev.pleach.replica.internal.intake;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ReplicaOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests rule D1 for {@link AwaitingParents}: the buffer is bounded, and a peer that exceeds a limit
 * loses only its own blocks.
 */
class AwaitingParentsTest {
  private static final PeerId HONEST = new PeerId(Histories.key(900).publicKey());
  private static final PeerId HOSTILE = new PeerId(Histories.key(901).publicKey());
  private static final PeerId THIRD = new PeerId(Histories.key(902).publicKey());

  private int author;

  private static AwaitingParents awaitingParents(long all, long ofPeer, int blocks) {
    Duration second = Duration.ofSeconds(1);
    return new AwaitingParents(
        new ReplicaOptions(1, 1 << 20, all, ofPeer, blocks, 1, 1, 1, second, second));
  }

  private SignedBlock orphan() {
    Histories histories = new Histories(Histories.NAME);
    author++;
    histories.next(author);
    return histories.next(author);
  }

  private SignedBlock add(AwaitingParents awaitingParents, PeerId from) {
    SignedBlock orphan = orphan();
    List<Cid> missing = new ArrayList<>(orphan.block().links());
    awaitingParents.add(orphan, from, missing);
    return orphan;
  }

  private static boolean holds(AwaitingParents awaitingParents, SignedBlock signed) {
    return awaitingParents.contains(signed.block().cid());
  }

  @Test
  void peerWithTooManyBlocks_losesItsOldest() {
    AwaitingParents awaitingParents = awaitingParents(1 << 20, 1 << 20, 5);
    SignedBlock honest = add(awaitingParents, HONEST);
    List<SignedBlock> flood = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      flood.add(add(awaitingParents, HOSTILE));
    }
    assertThat(flood.stream().map(one -> holds(awaitingParents, one)).toList())
        .startsWith(false, false, false)
        .endsWith(true, true, true, true, true);
    assertThat(awaitingParents.blocks()).isEqualTo(6);
    assertThat(holds(awaitingParents, honest)).isTrue();
    assertThat(awaitingParents.thrownOut(HOSTILE)).isEqualTo(7);
    assertThat(awaitingParents.thrownOut(HONEST)).isZero();
  }

  @Test
  void peerWithTooManyBytes_losesItsOldest() {
    AwaitingParents awaitingParents = awaitingParents(1 << 20, 1_000, 1_000);
    SignedBlock honest = add(awaitingParents, HONEST);
    SignedBlock first = add(awaitingParents, HOSTILE);
    for (int i = 0; i < 20; i++) {
      add(awaitingParents, HOSTILE);
      assertThat(awaitingParents.roomOf(HOSTILE)).isNotNegative();
    }
    assertThat(holds(awaitingParents, first)).isFalse();
    assertThat(holds(awaitingParents, honest)).isTrue();
  }

  @Test
  void allTogether_areBounded_andNobodyPushesOutAnothers() {
    AwaitingParents awaitingParents = awaitingParents(2_000, 1_500, 1_000);
    SignedBlock honest = add(awaitingParents, HONEST);
    for (int i = 0; i < 20; i++) {
      add(awaitingParents, HOSTILE);
      add(awaitingParents, THIRD);
      assertThat(awaitingParents.bytes()).isLessThanOrEqualTo(2_000);
      assertThat(awaitingParents.room()).isNotNegative();
    }
    assertThat(holds(awaitingParents, honest)).isTrue();
    awaitingParents.forget(HOSTILE);
    awaitingParents.forget(THIRD);
    awaitingParents.forget(HONEST);
    assertThat(awaitingParents.bytes()).isZero();
    assertThat(awaitingParents.blocks()).isZero();
  }

  @Test
  void manyWhoFillEverything_keepNobodyOut() {
    AwaitingParents awaitingParents = awaitingParents(2_000, 1_500, 1_000);
    for (int i = 0; i < 20; i++) {
      add(awaitingParents, HOSTILE);
      add(awaitingParents, THIRD);
    }
    SignedBlock honest = add(awaitingParents, HONEST);
    assertThat(holds(awaitingParents, honest)).isTrue();
    for (int i = 0; i < 20; i++) {
      add(awaitingParents, HOSTILE);
      add(awaitingParents, THIRD);
      assertThat(awaitingParents.room()).isNotNegative();
    }
    assertThat(holds(awaitingParents, honest)).isTrue();
  }

  @Test
  void whatWasThrownOut_isAskedForAgain() {
    IntakeSide side = new IntakeSide();
    SignedBlock orphan = orphan();
    assertThat(side.deliver(orphan).missing()).isNotEmpty();
    for (int i = 0; i < side.options.pendingPeerBlocksMax(); i++) {
      side.deliver(orphan());
    }
    assertThat(side.awaitingParents.contains(orphan.block().cid())).isFalse();
    assertThat(side.deliver(orphan).missing()).isNotEmpty();
  }
}
