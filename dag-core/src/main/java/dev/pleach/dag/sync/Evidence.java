package dev.pleach.dag.sync;

import dev.pleach.dag.block.EquivocationProof;
import dev.pleach.dag.codec.Decoded;

/**
 * The obsolete codec for fork proofs, which no longer writes or reads anything.
 *
 * @deprecated fork proofs no longer exist; the blocks of an author take effect on every branch of a
 *     fork
 */
@Deprecated
public final class Evidence {
  private Evidence() {}

  /** Returns an empty array. */
  public static byte[] bytes(EquivocationProof proof) {
    return new byte[0];
  }

  /** Returns a decoding failure for every input. */
  public static Decoded<EquivocationProof> read(byte[] bytes) {
    return new Decoded.Bad<>("proofs of forked chains are no longer supported");
  }
}
