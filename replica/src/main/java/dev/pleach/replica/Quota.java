package dev.pleach.replica;

import dev.pleach.dag.block.Block;
import java.util.List;

/**
 * The room that peers may fill in some scopes. It is called on the engine's lane, must not block,
 * and sees blocks as they are stored: sealed, in closed databases.
 */
public interface Quota {
  /**
   * Returns true if there is room for blocks that a peer has sent; some may be here already. If
   * not, the peer keeps them, is not told that they are here, and sends them again later.
   */
  boolean admits(List<Block> blocks);

  /** Told of blocks that have become durable, whoever made them. */
  void added(List<Block> blocks);

  /** Told of blocks that are about to leave the store. */
  void removed(List<Block> blocks);
}
