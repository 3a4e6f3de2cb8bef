package dev.pleach.dag.block;

import dev.pleach.dag.Cid;
import java.util.Optional;
import java.util.function.Function;

/**
 * Validates the structure of a block against its direct parents. The validation is a pure function,
 * so every replica reaches the same result.
 */
public final class BlockStructure {
  private BlockStructure() {}

  /**
   * Validates a block whose {@code back} and parents are all available.
   *
   * @param parent returns the block for each CID in {@link Block#links()}; all of these blocks must
   *     be present
   * @return the rejection, or empty if the structure is valid
   */
  public static Optional<Rejection> check(Block block, Function<Cid, Block> parent) {
    long height = 1;
    long lamport = 1;
    for (Cid cid : block.links()) {
      Block linked = parent.apply(cid);
      if (!linked.document().equals(block.document())) {
        return reject(block, "depends on " + cid + " of another document");
      }
      height = Math.max(height, linked.height() + 1);
      lamport = Math.max(lamport, linked.nextLamport());
    }
    if (block.height() != height) {
      return reject(block, "height is " + block.height() + ", must be " + height);
    }
    if (block.lamport() != lamport) {
      return reject(block, "lamport is " + block.lamport() + ", must be " + lamport);
    }
    return block.back().flatMap(back -> checkBack(block, parent.apply(back)));
  }

  private static Optional<Rejection> checkBack(Block block, Block back) {
    if (!back.author().equals(block.author())) {
      return reject(block, "back belongs to another author");
    }
    if (block.seq() != back.seq() + 1) {
      return reject(block, "seq is " + block.seq() + " after " + back.seq());
    }
    return Optional.empty();
  }

  private static Optional<Rejection> reject(Block block, String reason) {
    return Optional.of(
        new Rejection.BrokenStructure(block.cid(), "block " + block.cid() + ": " + reason));
  }
}
