package dev.pleach.crdt;

import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Block;
import java.util.Optional;

/**
 * A reference to an op in a payload, which consists of a block and the number of the op in that
 * block. The digest is absent for the payload's own block, because that digest does not exist yet.
 *
 * @param block the digest of another block, or an empty optional for the block that contains the
 *     payload
 * @param number the zero-based number of the op in its block
 */
public record OpRef(Optional<Digest> block, int number) {
  /** Validates the range of the op number. */
  public OpRef {
    if (number < 0 || number >= Block.OPS_MAX) {
      throw new IllegalArgumentException(
          "op number " + number + ", must be 0.." + (Block.OPS_MAX - 1));
    }
  }

  /** Returns a reference to an op in the block that will contain the payload. */
  public static OpRef own(int number) {
    return new OpRef(Optional.empty(), number);
  }

  /** Returns a reference to an op in another block. */
  public static OpRef of(Digest block, int number) {
    return new OpRef(Optional.of(block), number);
  }
}
