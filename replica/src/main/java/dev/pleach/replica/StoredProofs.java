package dev.pleach.replica;

import dev.pleach.dag.block.EquivocationProof;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.kernel.migration.ExcludedBlockMigration;
import java.util.Optional;

/**
 * Encodes and decodes the proofs of forked chains that earlier releases stored.
 *
 * @deprecated All blocks of a forked chain take effect, so no proof is needed or stored. {@link
 *     Replica#convictions} lists the authors who have forked their chains.
 */
@Deprecated
public final class StoredProofs {
  private StoredProofs() {}

  /** Returns a record that deletes the proof. */
  public static StateRecord record(EquivocationProof proof) {
    return StateRecord.delete(
        ExcludedBlockMigration.PROOF_PREFIX
            + proof.document().hex()
            + "/"
            + proof.author().key().hex());
  }

  /** Always returns empty. */
  public static Optional<Decoded<EquivocationProof>> read(StateRecord record) {
    return Optional.empty();
  }
}
