package dev.pleach.replica.internal.intake;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.DeliveryResult;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Histories;
import dev.pleach.replica.PartialHistorySyncTest;
import dev.pleach.replica.RunningReplicaImporter;
import dev.pleach.replica.StoreExport;
import dev.pleach.replica.StoreImport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests that a replica can forward every block that it has accepted to an empty peer, and export it
 * to an archive.
 */
class PassedOnTest {
  private static final PeerId OTHER = new PeerId(Histories.key(901).publicKey());

  private final IntakeSide side = new IntakeSide();
  private final Histories histories = new Histories(Histories.NAME);

  private static SignedBlock unsigned(SignedBlock signed) {
    return new SignedBlock(signed.block(), Optional.empty());
  }

  private void assertPassedOn() throws IOException {
    assertThat(side.findings()).isEmpty();
    IntakeSide newcomer = new IntakeSide();
    List<SignedBlock> sent = side.sent();
    for (int from = 0; from < sent.size(); from += 3) {
      DeliveryResult taken = newcomer.deliver(sent.subList(from, Math.min(sent.size(), from + 3)));
      assertThat(taken.rejections()).as("an honest peer is blamed").isEmpty();
    }
    assertThat(newcomer.counting()).isEqualTo(side.counting());
    assertThat(newcomer.heads()).isEqualTo(side.heads());
    assertThat(newcomer.findings()).isEmpty();

    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    StoreExport.run(side.store, List.of(), any -> true, archive, (done, all) -> {});
    IntakeSide restored = new IntakeSide();
    assertThat(
            StoreImport.run(
                    restored.store,
                    new ByteArrayInputStream(archive.toByteArray()),
                    IntakeSide.PEER,
                    (done, all) -> {})
                .refusal())
        .isEmpty();
    assertThat(restored.counting()).isEqualTo(side.counting());
    assertThat(restored.findings()).isEmpty();

    IntakeSide running = new IntakeSide();
    assertThat(
            RunningReplicaImporter.run(running.store, InMemKeyStore.create(), archive.toByteArray())
                .refusal())
        .isEmpty();
    assertThat(running.heads()).isEqualTo(side.heads());
  }

  @Test
  void blocksBelowASignedOneWhoseParentNeverComes_canBePassedOn() throws IOException {
    SignedBlock first = histories.next(1);
    SignedBlock second = histories.next(1);
    SignedBlock nowhere = histories.next(2);
    SignedBlock signed = histories.next(1, nowhere);
    side.deliver(unsigned(first), unsigned(second), signed);
    assertThat(side.counting()).hasSize(2);
    side.deliver(histories.next(3, second));
    assertPassedOn();

    side.intake.forget(IntakeSide.PEER);
    side.deliver(nowhere, signed);
    assertThat(side.counting()).hasSize(5);
    assertPassedOn();
  }

  /**
   * A signed block authenticates its author's earlier blocks even if the signed block itself is
   * invalid.
   */
  @Test
  void blocksBelowASignedOneThatBreaksTheRules_canBePassedOn() throws IOException {
    SignedBlock first = histories.next(1);
    BlockFields right = histories.next(1).block().fields();
    BlockFields wrong =
        new BlockFields(
            right.author(),
            right.back(),
            right.authority(),
            right.document(),
            right.height() + 7,
            right.lamport(),
            right.opCount(),
            right.payload(),
            right.parents(),
            right.seq(),
            right.payloadType());
    side.deliver(unsigned(first), SignedBlock.sign(Block.of(wrong), Histories.key(1)));
    assertThat(side.counting()).containsExactly(first.block().cid());
    side.deliver(histories.next(3, first));
    assertPassedOn();
  }

  @Test
  void blocksWhoseSignedOneWaitsForAnother_canBePassedOn() throws IOException {
    SignedBlock first = histories.next(1);
    SignedBlock unproven = histories.next(2);
    SignedBlock signed = histories.next(1, unproven);
    side.deliver(unsigned(first), unsigned(unproven));
    side.deliver(signed);
    assertThat(side.counting()).containsExactly(first.block().cid());
    side.intake.forget(IntakeSide.PEER);
    side.deliver(List.of(histories.next(3, first)), OTHER);
    assertPassedOn();
  }

  @Test
  void blockThatComesAfterTheOneThatVouches_isBelieved() throws IOException {
    SignedBlock first = histories.next(1);
    SignedBlock second = histories.next(1);
    assertThat(side.deliver(second).missing()).containsExactly(first.block().cid());
    assertThat(side.deliver(unsigned(first)).added()).isEqualTo(2);
    assertPassedOn();
  }

  /**
   * Intermediate signatures limit how many blocks a receiver must buffer before it can authenticate
   * them.
   */
  @Test
  void signatures_areKeptNowAndThenInALongChain() {
    List<SignedBlock> chain = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      chain.add(histories.next(1));
    }
    side.deliver(chain);
    int unsigned = 0;
    for (SignedBlock sent : side.sent()) {
      unsigned = sent.signature().isPresent() ? 0 : unsigned + 1;
      assertThat(unsigned).isLessThanOrEqualTo(SignedBlock.UNSIGNED_MAX);
    }
  }

  /** A signed descendant may arrive early, and then waits for the blocks that it depends on. */
  @Test
  void peerThatVouchesAhead_isNotTakenForAFlooder() {
    SignedBlock first = histories.next(1);
    SignedBlock nowhere = histories.next(2);
    List<SignedBlock> sent = new ArrayList<>(List.of(unsigned(first)));
    SignedBlock above = histories.next(1, nowhere);
    sent.add(unsigned(above));
    for (int i = 0; i < side.options.pendingPeerBlocksMax() + 400; i++) {
      above = histories.next(1);
      sent.add(unsigned(above));
    }
    sent.set(sent.size() - 1, above);
    side.deliver(sent);
    assertThat(side.counting()).containsExactly(first.block().cid());
    assertThat(side.intake.takeFaults(IntakeSide.PEER)).isEmpty();
    assertThat(side.findings()).isEmpty();
  }

  /** The signed descendant was also buffered in memory, but the restart has cleared that buffer. */
  @Test
  void whatVouches_countsOnceWhatItStandsOnIsHere_afterARestartToo() {
    SignedBlock first = histories.next(1);
    SignedBlock parent = histories.next(2);
    SignedBlock above = histories.next(1, parent);
    SignedBlock signed = histories.next(1);
    side.deliver(unsigned(first), unsigned(above), signed);
    assertThat(side.counting()).containsExactly(first.block().cid());
    IntakeSide again = new IntakeSide(side.store, side.options);
    again.deliver(parent);
    assertThat(again.counting()).contains(above.block().cid(), signed.block().cid()).hasSize(4);
    assertThat(again.findings()).isEmpty();
  }

  @Test
  void whoSendsABlock_isNotBlamedForWhatAStrangerHasPutOnIt() {
    SignedBlock parent = histories.next(1);
    SignedBlock wrong = PartialHistorySyncTest.wrongHeight(2, Optional.empty(), List.of(parent));
    side.deliver(List.of(wrong), OTHER);
    DeliveryResult result = side.deliver(List.of(parent), IntakeSide.PEER);
    assertThat(result.added()).isEqualTo(1);
    assertThat(result.rejections()).isEmpty();
  }
}
