package dev.pleach.port;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads blocks from a store. Thread-safe. */
public interface BlockStore {
  /**
   * Returns a block with its stored signature, or an empty optional if the store does not contain
   * the block.
   *
   * @throws CorruptDataException if the stored bytes do not hash to the CID
   */
  Optional<SignedBlock> get(Cid cid);

  /** Returns true if the store contains the block. The bytes of the block are not verified. */
  boolean contains(Cid cid);

  /**
   * Visits the raw records of all blocks in any order, for verification. A block that is committed
   * during the iteration may or may not be visited.
   */
  void forEach(Consumer<? super StoredBlock> visitor);
}
