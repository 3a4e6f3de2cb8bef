package dev.pleach.replica.internal.kernel.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.DeliveryResult;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Histories;
import dev.pleach.replica.PartialHistorySyncTest;
import dev.pleach.replica.StoreArchives;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a replica can forward every block that it has accepted to an empty peer, and export it
 * to an archive.
 */
class BlockForwardingTest {
  private static final PeerId OTHER = new PeerId(Histories.key(901).publicKey());

  private final ReceiverFixture fixture = new ReceiverFixture();
  private final Histories histories = new Histories(Histories.NAME);

  private static SignedBlock unsigned(SignedBlock signed) {
    return new SignedBlock(signed.block(), Optional.empty());
  }

  private void assertCanForward() throws IOException {
    assertThat(fixture.findings()).isEmpty();
    ReceiverFixture newcomer = new ReceiverFixture();
    List<SignedBlock> sent = fixture.blocksToSend();
    for (int from = 0; from < sent.size(); from += 3) {
      DeliveryResult result = newcomer.deliver(sent.subList(from, Math.min(sent.size(), from + 3)));
      assertThat(result.rejections()).as("an honest peer is blamed").isEmpty();
    }
    assertThat(newcomer.acceptedCids()).isEqualTo(fixture.acceptedCids());
    assertThat(newcomer.heads()).isEqualTo(fixture.heads());
    assertThat(newcomer.findings()).isEmpty();

    ReceiverFixture restored = new ReceiverFixture();
    byte[] archive = StoreArchives.export(fixture.store);
    assertThat(StoreArchives.importInto(restored.store, archive).refusal()).isEmpty();
    assertThat(restored.acceptedCids()).isEqualTo(fixture.acceptedCids());
    assertThat(restored.heads()).isEqualTo(fixture.heads());
    assertThat(restored.findings()).isEmpty();
  }

  @Test
  void forward_signedDescendantLacksParent_succeeds() throws IOException {
    SignedBlock first = histories.next(1);
    SignedBlock second = histories.next(1);
    SignedBlock missingParent = histories.next(2);
    SignedBlock signed = histories.next(1, missingParent);
    fixture.deliver(unsigned(first), unsigned(second), signed);
    assertThat(fixture.acceptedCids()).hasSize(2);
    fixture.deliver(histories.next(3, second));
    assertCanForward();

    fixture.receiver.removePeer(ReceiverFixture.PEER);
    fixture.deliver(missingParent, signed);
    assertThat(fixture.acceptedCids()).hasSize(5);
    assertCanForward();
  }

  /**
   * A signed block authenticates its author's earlier blocks even if the signed block itself is
   * invalid.
   */
  @Test
  void forward_signedDescendantIsInvalid_succeeds() throws IOException {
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
    fixture.deliver(unsigned(first), SignedBlock.sign(Block.of(wrong), Histories.key(1)));
    assertThat(fixture.acceptedCids()).containsExactly(first.block().cid());
    fixture.deliver(histories.next(3, first));
    assertCanForward();
  }

  @Test
  void forward_signedDescendantWaitsForUnsignedParent_succeeds() throws IOException {
    SignedBlock first = histories.next(1);
    SignedBlock unauthenticated = histories.next(2);
    SignedBlock signed = histories.next(1, unauthenticated);
    fixture.deliver(unsigned(first), unsigned(unauthenticated));
    fixture.deliver(signed);
    assertThat(fixture.acceptedCids()).containsExactly(first.block().cid());
    fixture.receiver.removePeer(ReceiverFixture.PEER);
    fixture.deliver(List.of(histories.next(3, first)), OTHER);
    assertCanForward();
  }

  @Test
  void deliver_unsignedBlockAfterSignedDescendant_isAuthenticated() throws IOException {
    SignedBlock first = histories.next(1);
    SignedBlock second = histories.next(1);
    assertThat(fixture.deliver(second).missing()).containsExactly(first.block().cid());
    assertThat(fixture.deliver(unsigned(first)).added()).isEqualTo(2);
    assertCanForward();
  }

  /**
   * Intermediate signatures limit how many blocks a receiver must buffer before it can authenticate
   * them.
   */
  @Test
  @Tag("long")
  void deliver_longChain_retainsSignaturesAtIntervals() {
    List<SignedBlock> chain = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      chain.add(histories.next(1));
    }
    fixture.deliver(chain);
    int unsigned = 0;
    for (SignedBlock sent : fixture.blocksToSend()) {
      unsigned = sent.signature().isPresent() ? 0 : unsigned + 1;
      assertThat(unsigned).isLessThanOrEqualTo(SignedBlock.UNSIGNED_MAX);
    }
  }

  /** A signed descendant may arrive early, and then waits for the blocks that it depends on. */
  @Test
  @Tag("long")
  void deliver_signedDescendantsSentEarly_isNotReportedAsFlood() {
    SignedBlock first = histories.next(1);
    SignedBlock missingParent = histories.next(2);
    List<SignedBlock> sent = new ArrayList<>(List.of(unsigned(first)));
    SignedBlock descendant = histories.next(1, missingParent);
    sent.add(unsigned(descendant));
    for (int i = 0; i < fixture.options.pendingPeerBlocksMax() + 400; i++) {
      descendant = histories.next(1);
      sent.add(unsigned(descendant));
    }
    sent.set(sent.size() - 1, descendant);
    fixture.deliver(sent);
    assertThat(fixture.acceptedCids()).containsExactly(first.block().cid());
    assertThat(fixture.receiver.drainFaults(ReceiverFixture.PEER)).isEmpty();
    assertThat(fixture.findings()).isEmpty();
  }

  /** The signed descendant was also buffered in memory, but the restart has cleared that buffer. */
  @Test
  void signedDescendant_parentArrivesAfterRestart_isAccepted() {
    SignedBlock first = histories.next(1);
    SignedBlock parent = histories.next(2);
    SignedBlock descendant = histories.next(1, parent);
    SignedBlock signed = histories.next(1);
    fixture.deliver(unsigned(first), unsigned(descendant), signed);
    assertThat(fixture.acceptedCids()).containsExactly(first.block().cid());
    ReceiverFixture restarted = new ReceiverFixture(fixture.store, fixture.options);
    restarted.deliver(parent);
    assertThat(restarted.acceptedCids())
        .contains(descendant.block().cid(), signed.block().cid())
        .hasSize(4);
    assertThat(restarted.findings()).isEmpty();
  }

  @Test
  void deliver_invalidChildFromOtherPeer_doesNotBlameSender() {
    SignedBlock parent = histories.next(1);
    SignedBlock wrong = PartialHistorySyncTest.wrongHeight(2, Optional.empty(), List.of(parent));
    fixture.deliver(List.of(wrong), OTHER);
    DeliveryResult result = fixture.deliver(List.of(parent), ReceiverFixture.PEER);
    assertThat(result.added()).isEqualTo(1);
    assertThat(result.rejections()).isEmpty();
  }
}
