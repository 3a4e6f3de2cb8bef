package dev.pleach.replica.internal.access;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.replica.MemberRule;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides who may read, write and erase in a scope, and encrypts and decrypts the scope's blocks.
 * Must be used only on the engine thread.
 */
public interface Access {
  /** The rules of a public database: everyone who has the address may read and write. */
  Access OPEN = new Access() {};

  /**
   * Returns false if the block cannot be validated yet. Such a block is received again later.
   *
   * @param from the peer that sent the block
   */
  default boolean canJudge(Block block, PublicKey from) {
    return true;
  }

  /**
   * Returns false if the block's author was not allowed to write the block. The result is permanent
   * and is the same on every replica.
   */
  default boolean isAllowed(Block block) {
    return true;
  }

  /**
   * Records that an allowed block is about to be written, so that later blocks may depend on it.
   */
  default void entered(Block block) {}

  /** Records that the blocks passed to {@link #entered} may not have been written. */
  default void failed() {}

  /**
   * Checks that this device may write now.
   *
   * @throws dev.pleach.replica.NotAllowedException if it may not
   */
  default void requireWrite() {}

  /** Converts a locally created block to the form in which it is stored and sent. */
  default Block sealed(Block clear) {
    return clear;
  }

  /**
   * Converts a locally created block of an erasure list to the form in which it is stored and sent.
   *
   * @throws dev.pleach.replica.NotAllowedException if this device may not erase
   */
  default Block erasure(Block made) {
    return made;
  }

  /**
   * Returns a predicate that tests whether a block of the scope's erasure list currently takes
   * effect.
   *
   * @param history supplies all blocks of the list in causal order; called at most once
   */
  default Predicate<Block> erasing(Supplier<List<Block>> history) {
    return block -> true;
  }

  /** Decrypts a block. Returns the block unchanged if this device cannot decrypt it. */
  default Block opened(Block block) {
    return block;
  }

  /**
   * Returns the blocks of a document that currently have no effect. The blocks must be given in
   * causal order.
   */
  default Set<Cid> uncounted(List<Block> blocks) {
    return Set.of();
  }

  /**
   * Returns the blocks that this device excludes from the document. If this device loses write
   * access, its own blocks remain visible locally, although they have no effect on other devices.
   */
  default Set<Cid> hidden(List<Block> blocks) {
    return uncounted(blocks);
  }

  /**
   * Returns a predicate on tips that finds the documents in which changes of this device have no
   * effect. Returns empty if all changes of this device take effect.
   */
  default Optional<Predicate<Tip>> ownUncounted() {
    return Optional.empty();
  }

  /**
   * Returns true if a block proves that earlier blocks are authorized. Those earlier blocks may
   * already have been merged as unauthorized.
   */
  default boolean changesOthers(Block block) {
    return false;
  }

  /** Sets an application-defined rule that decides which writes take effect. */
  default void rule(MemberRule rule) {
    throw new IllegalArgumentException(
        "a write rule requires members, and a public scope has none");
  }

  /**
   * Returns true if a write rule is set. The visible state of a document then does not depend on
   * its heads alone.
   */
  default boolean isRuled() {
    return false;
  }

  /** Returns true if a peer may learn that this replica has the scope. */
  default boolean isOffered(PublicKey peer) {
    return true;
  }

  /**
   * Returns the entry that must be added to the member log before this device writes anything else.
   */
  default Optional<OwnEntry> due() {
    return Optional.empty();
  }
}
