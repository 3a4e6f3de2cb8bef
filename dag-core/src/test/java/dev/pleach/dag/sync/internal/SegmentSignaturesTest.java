package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.block.SignedBlock;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which blocks {@link SegmentSignatures} accepts as authenticated. */
class SegmentSignaturesTest {
  private static final List<SignedBlock> CHAIN = MessageSamples.CHAIN;
  private static final SigningKey OTHER = TestReplica.keyOf("other");

  private static SignedBlock unsigned(SignedBlock signed) {
    return new SignedBlock(signed.block(), Optional.empty());
  }

  private static SignedBlock withInvalidSignature(SignedBlock signed) {
    return new SignedBlock(signed.block(), Optional.of(Signature.of(new byte[64])));
  }

  @Test
  void judge_lastBlockSigned_authenticatesChain() {
    SegmentSignatures.Verdict result =
        SegmentSignatures.judge(
            List.of(unsigned(CHAIN.get(0)), unsigned(CHAIN.get(1)), CHAIN.get(2)));
    assertThat(result.authenticated())
        .containsExactly(unsigned(CHAIN.get(0)), unsigned(CHAIN.get(1)), CHAIN.get(2));
    assertThat(result.unproven()).isEmpty();
    assertThat(result.refused()).isEmpty();
  }

  @Test
  void judge_blockAfterLastSignature_isUnauthenticated() {
    SegmentSignatures.Verdict result =
        SegmentSignatures.judge(
            List.of(unsigned(CHAIN.get(0)), CHAIN.get(1), unsigned(CHAIN.get(2))));
    assertThat(result.authenticated()).containsExactly(unsigned(CHAIN.get(0)), CHAIN.get(1));
    assertThat(result.unproven()).containsExactly(unsigned(CHAIN.get(2)));
  }

  @Test
  void judge_invalidSignature_isRefusedUnlessLaterBlockIsSigned() {
    assertThat(SegmentSignatures.judge(List.of(withInvalidSignature(CHAIN.get(0)))).refused())
        .hasSize(1);
    SegmentSignatures.Verdict result =
        SegmentSignatures.judge(List.of(withInvalidSignature(CHAIN.get(0)), CHAIN.get(1)));
    assertThat(result.authenticated()).containsExactly(unsigned(CHAIN.get(0)), CHAIN.get(1));
  }

  @Test
  void judge_parentLink_doesNotAuthenticate() {
    Block theirs = CHAIN.get(0).block();
    Block mine =
        Block.append(
            AuthorId.of(OTHER.publicKey()),
            MessageSamples.DOC,
            Optional.empty(),
            List.of(theirs),
            1,
            new byte[0]);
    SegmentSignatures.Verdict result =
        SegmentSignatures.judge(List.of(unsigned(CHAIN.get(0)), SignedBlock.sign(mine, OTHER)));
    assertThat(result.unproven()).containsExactly(unsigned(CHAIN.get(0)));
  }

  /** An attacker signs its own block, whose {@code back} is a forged block of another author. */
  @Test
  void judge_backLinkToAnotherAuthor_doesNotAuthenticate() {
    SignedBlock forged = unsigned(CHAIN.get(0));
    Cid back = forged.block().cid();
    Block attackerBlock =
        Block.of(
            new BlockFields(
                AuthorId.of(OTHER.publicKey()),
                Optional.of(back),
                List.of(),
                MessageSamples.DOC,
                2,
                2,
                1,
                new byte[0],
                List.of(),
                2,
                0));
    SegmentSignatures.Verdict result =
        SegmentSignatures.judge(List.of(forged, SignedBlock.sign(attackerBlock, OTHER)));
    assertThat(result.unproven()).containsExactly(forged);
  }
}
