package dev.pleach.crdt;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.DocumentUpdates;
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
   * Unsigned blocks that each continue the chain of the block before. Most blocks of a long history
   * only pass through this list, which needs no lookups. The list is empty unless {@link #waiting}
   * is empty.
   */
  private final List<Block> run = new ArrayList<>();

  /**
   * Receives the next block. Each signature is verified, because each may be passed on to a peer.
   */
  void add(SignedBlock signed) {
    DocumentUpdates.requirePlain(signed.block());
    Block block = signed.block();
    if (!run.isEmpty()
        && (run.size() > SignedBlock.UNSIGNED_MAX || !follows(block, run.get(run.size() - 1)))) {
      endRun();
    }
    if (signed.signature().isPresent()) {
      if (!signed.isVerified()) {
        throw unsigned(block);
      }
      run.clear();
      authenticateBefore(block);
    } else if (waiting.isEmpty()) {
      run.add(block);
    } else {
      waiting.put(block.cid(), new Waiting(block));
    }
  }

  private void endRun() {
    run.forEach(block -> waiting.put(block.cid(), new Waiting(block)));
    run.clear();
  }

  private void authenticateBefore(Block signed) {
    List<Waiting> covered = new ArrayList<>();
    Waiting previous = predecessorOf(signed);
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
    return back != null && follows(block, back.block) ? back : null;
  }

  private static boolean follows(Block block, Block earlier) {
    return earlier.seq() == block.seq() - 1
        && earlier.cid().equals(block.back().orElse(null))
        && earlier.author().equals(block.author());
  }

  /** Must be called after the last block. */
  void finish() {
    endRun();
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
