package dev.pleach.crdt;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.DocumentUpdates;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that a signature authenticates each block of a sequence, and retains only the blocks
 * that still wait for a signature. A method throws {@link MalformedException} otherwise. Not
 * thread-safe.
 */
final class SignatureVerifier {
  private static final class Waiting {
    final Block block;
    boolean isAuthenticated;

    Waiting(Block block) {
      this.block = block;
    }
  }

  private final Map<Cid, Waiting> waiting = new HashMap<>();

  /**
   * Receives the next block. Each signature is verified, because each may be passed on to a peer.
   */
  void add(SignedBlock signed) {
    DocumentUpdates.requirePlain(signed.block());
    if (signed.signature().isEmpty()) {
      waiting.put(signed.block().cid(), new Waiting(signed.block()));
      return;
    }
    if (!signed.isVerified()) {
      throw unsigned(signed.block());
    }
    List<Waiting> covered = new ArrayList<>();
    Waiting previous = predecessorOf(signed.block());
    while (previous != null && covered.size() < SignedBlock.UNSIGNED_MAX) {
      previous.isAuthenticated = true;
      covered.add(previous);
      previous = predecessorOf(previous.block);
    }
    // Otherwise, a fork of the chain may need these blocks to reach the earlier ones.
    if (previous == null) {
      covered.forEach(one -> waiting.remove(one.block.cid()));
    }
  }

  private @Nullable Waiting predecessorOf(Block block) {
    Waiting back = block.back().isEmpty() ? null : waiting.get(block.back().get());
    return back != null
            && back.block.author().equals(block.author())
            && back.block.seq() == block.seq() - 1
        ? back
        : null;
  }

  /** Must be called after the last block. */
  void finish() {
    for (Waiting one : waiting.values()) {
      if (!one.isAuthenticated) {
        throw unsigned(one.block);
      }
    }
  }

  private static MalformedException unsigned(Block block) {
    return new MalformedException("block " + block.cid() + " has no valid signature");
  }
}
