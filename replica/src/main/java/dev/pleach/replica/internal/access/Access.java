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

/** What the members of a scope may do there. For the engine's lane alone. */
public interface Access {
  /** Whoever holds the address reads and writes. */
  Access OPEN = new Access() {};

  /**
   * Returns false while nobody can say what a block is worth: it is taken another time.
   *
   * @param from the peer that sends it
   */
  default boolean canJudge(Block block, PublicKey from) {
    return true;
  }

  /** Returns false if the block's author had no right to write it: for good, and everywhere. */
  default boolean isAllowed(Block block) {
    return true;
  }

  /** A block that was allowed is about to be written: later ones may stand on it. */
  default void entered(Block block) {}

  /** What has entered may not have been written. */
  default void failed() {}

  /**
   * Checks that this device may write now.
   *
   * @throws dev.pleach.replica.NotAllowedException if it may not
   */
  default void requireWrite() {}

  /** Returns a block that was made here as it is stored and sent. */
  default Block sealed(Block clear) {
    return clear;
  }

  /**
   * Returns a block of an erasure list that was made here as it is stored and sent.
   *
   * @throws dev.pleach.replica.NotAllowedException if this device may not erase
   */
  default Block erasure(Block made) {
    return made;
  }

  /**
   * Returns what says whether a block of the scope's erasure list is obeyed now.
   *
   * @param history all blocks of the list, in causal order; asked for once at most
   */
  default Predicate<Block> erasing(Supplier<List<Block>> history) {
    return block -> true;
  }

  /** Returns a block as its readers see it, or as it is if this device cannot read it. */
  default Block opened(Block block) {
    return block;
  }

  /** Returns those blocks of a document, given in causal order, that do not count now. */
  default Set<Cid> uncounted(List<Block> blocks) {
    return Set.of();
  }

  /**
   * Returns those that this device does not show. What it has written itself it goes on showing,
   * also where it counts for nobody else.
   */
  default Set<Cid> hidden(List<Block> blocks) {
    return uncounted(blocks);
  }

  /**
   * Returns what finds documents with changes of this device that do not count, by their tips;
   * empty if all of them count.
   */
  default Optional<Predicate<Tip>> ownUncounted() {
    return Optional.empty();
  }

  /**
   * Returns true if a block says that others before it count, which may have been merged as if they
   * did not.
   */
  default boolean changesOthers(Block block) {
    return false;
  }

  /** Sets a rule of the program about which writes count. */
  default void rule(MemberRule rule) {
    throw new IllegalArgumentException("an open scope has no members to make a rule about");
  }

  /** Returns true if there is such a rule: what documents show is no function of heads alone. */
  default boolean isRuled() {
    return false;
  }

  /** Returns true if a peer may know that the scope is here. */
  default boolean isOffered(PublicKey peer) {
    return true;
  }

  /** Returns what has to stand in the member log before this device writes anything else. */
  default Optional<OwnEntry> due() {
    return Optional.empty();
  }
}
