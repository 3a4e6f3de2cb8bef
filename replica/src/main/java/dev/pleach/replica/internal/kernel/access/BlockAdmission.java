package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.block.Block;
import java.util.List;
import java.util.function.Supplier;

/**
 * Decides whether the valid blocks of one delivery may be stored now. Unlike validity, the result
 * may depend on the sender and on the time. Must be used only on the engine thread.
 */
public interface BlockAdmission {
  /** Admits every block. */
  BlockAdmission ALL = (_, _) -> true;

  /** The kind of place from which blocks arrive. */
  enum Source {
    PEER,
    STORAGE,
    ARCHIVE
  }

  /**
   * Returns false if a valid block must wait in memory, together with its descendants.
   *
   * @param descendants supplies the authenticated descendants that have arrived
   */
  boolean admits(Block block, Supplier<List<Block>> descendants);
}
