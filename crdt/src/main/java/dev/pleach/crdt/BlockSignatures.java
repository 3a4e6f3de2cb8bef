package dev.pleach.crdt;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Retains the last signature of each chain of events, and those that the limits of {@link
 * SignedBlock} require. Not thread-safe.
 */
final class BlockSignatures {

  /**
   * An event, with the number and size of the blocks of its chain up to and including the event.
   */
  private record Position(int event, int blocks, long bytes) {
    static final Position START = new Position(-1, 0, 0);

    Position transfer(StateCodec codec) {
      return new Position(codec.transfer(event), codec.transfer(blocks), codec.transfer(bytes));
    }

    Position plus(int next, Block block) {
      return new Position(next, blocks + 1, bytes + block.length());
    }

    boolean isTooFarFrom(Position earlier) {
      return blocks - earlier.blocks > SignedBlock.UNSIGNED_MAX
          || bytes - earlier.bytes > SignedBlock.UNSIGNED_BYTES_MAX;
    }
  }

  /**
   * The signature at {@code lastSigned} may still be replaced by a later signature, unlike the one
   * at {@code lastKept}.
   */
  private record Chain(Position end, Position lastSigned, Position lastKept) {
    static final Chain NEW = new Chain(Position.START, Position.START, Position.START);

    /**
     * The first signature of a fork is kept, because the signature may authenticate blocks before
     * the fork.
     */
    static final Chain FORK =
        new Chain(new Position(-1, SignedBlock.UNSIGNED_MAX, 0), Position.START, Position.START);
  }

  private final Map<Integer, Signature> signatures = new HashMap<>();
  private final List<Chain> chains = new ArrayList<>();

  BlockSignatures copy() {
    BlockSignatures copy = new BlockSignatures();
    copy.signatures.putAll(signatures);
    copy.chains.addAll(chains);
    return copy;
  }

  void addBlock(int chain, int event, Block block) {
    if (chain == chains.size()) {
      chains.add(block.back().isEmpty() ? Chain.NEW : Chain.FORK);
    }
    Chain old = chains.get(chain);
    chains.set(chain, new Chain(old.end.plus(event, block), old.lastSigned, old.lastKept));
  }

  /** Adds the signature of the last block of a chain. */
  void addSignature(int chain, Signature signature) {
    Chain old = chains.get(chain);
    boolean keepsPrevious = old.end.isTooFarFrom(old.lastKept);
    if (!keepsPrevious) {
      signatures.remove(old.lastSigned.event);
    }
    signatures.put(old.end.event, signature);
    chains.set(chain, new Chain(old.end, old.end, keepsPrevious ? old.lastSigned : old.lastKept));
  }

  /** Returns true if the last block of a chain must be signed before another block follows. */
  boolean isNeededBefore(int chain, Block next) {
    return chains.get(chain).end.plus(-1, next).isTooFarFrom(chains.get(chain).lastSigned);
  }

  Optional<Signature> of(int event) {
    return Optional.ofNullable(signatures.get(event));
  }

  /** Returns the retained signatures by their events, as a modifiable view. */
  Map<Integer, Signature> byEvent() {
    return signatures;
  }

  /** Transfers the positions, but not the signatures, which belong to the history. */
  void transfer(StateCodec codec) {
    codec.each(
        chains,
        () -> Chain.NEW,
        chain ->
            new Chain(
                chain.end.transfer(codec),
                chain.lastSigned.transfer(codec),
                chain.lastKept.transfer(codec)));
  }
}
