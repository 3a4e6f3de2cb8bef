package dev.pleach.dag.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.block.EquivocationProof;
import dev.pleach.dag.block.SignedBlock;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the deprecated API for fork proofs rejects every proof. */
class EvidenceTest {
  @Test
  void forkProof_createdOrDecoded_returnsFailure() {
    SignedBlock signed = MessageSamples.CHAIN.get(0);
    EquivocationProof.Side side =
        new EquivocationProof.Side(List.of(signed.block()), signed.signature().orElseThrow());
    assertThat(EquivocationProof.of(side, side).refusal()).isPresent();
    assertThat(Evidence.read(new byte[] {1}).refusal()).isPresent();
  }
}
