package dev.pleach.replica.internal;

import dev.pleach.dag.block.Block;
import java.util.List;

/**
 * Limits the disk space that peers may fill in one or more scopes. The methods are called on the
 * engine thread and must not block. They receive blocks in their stored form, which is encrypted in
 * private databases.
 */
public interface Quota {
  /**
   * Returns true if the quota has space for blocks that a peer has sent. Some of the blocks may
   * already be stored. If the result is false, the blocks are not acknowledged, and the peer sends
   * them again later.
   */
  boolean admits(List<Block> blocks);

  /**
   * Returns true if the quota has space for blocks that a purge needs before the purge can free
   * space. These are the blocks of a document whose purge record has arrived before them, and the
   * missing parts of the transactions that such a document waits for. An implementation should
   * admit them although the quota is full, or else the space is never freed.
   *
   * @param bytesToBeFreed the total {@link Block#length} of the stored blocks that the purge will
   *     replace with stubs, and of the purge records that the purge may supersede
   */
  default boolean admitsBeforePurge(List<Block> blocks, long bytesToBeFreed) {
    return admits(blocks);
  }

  /** Called after local or remote blocks have become durable. */
  void added(List<Block> blocks);

  /** Called before blocks are removed from the store. */
  void removed(List<Block> blocks);
}
