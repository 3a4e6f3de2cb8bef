package dev.pleach.dag.sync.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines which blocks of a pack are authenticated by their author's signatures.
 *
 * <p>A valid signature on a block authenticates every block on its chain of {@code back} links,
 * because each {@code back} is a hash and each block repeats the author and the document. Only
 * {@code back} links authenticate. Parent links do not, because any author can name any block as a
 * parent. A {@code back} link also authenticates only a block of the same author and document;
 * otherwise an attacker's own signed block could authenticate a forged block of another author.
 */
public final class SegmentSignatures {
  private SegmentSignatures() {}

  /**
   * The result of authenticating the blocks of a pack.
   *
   * @param authenticated the authentic blocks in the given order; a block retains its signature
   *     only if the signature was verified
   * @param unproven the unsigned blocks that no given block authenticates, in the given order; a
   *     later signed block of the chain may still arrive
   * @param refused the blocks that have an invalid signature and that no given block authenticates
   */
  public record Verdict(
      List<SignedBlock> authenticated, List<SignedBlock> unproven, List<SignedBlock> refused) {
    /** Copies the lists. */
    public Verdict {
      authenticated = List.copyOf(authenticated);
      unproven = List.copyOf(unproven);
      refused = List.copyOf(refused);
    }
  }

  /**
   * Authenticates blocks of one document, which must be ordered with ancestors before descendants.
   * Pending blocks of earlier packs may precede them. If a later block already authenticates a
   * block, the signature of that block is not verified and is omitted from the result.
   */
  public static Verdict judge(List<SignedBlock> blocks) {
    Map<Cid, Block> successors = new HashMap<>();
    List<SignedBlock> authenticated = new ArrayList<>();
    List<SignedBlock> unproven = new ArrayList<>();
    List<SignedBlock> refused = new ArrayList<>();
    for (int i = blocks.size() - 1; i >= 0; i--) {
      SignedBlock signed = blocks.get(i);
      Block block = signed.block();
      boolean isCovered =
          isAuthenticatedBy(Optional.ofNullable(successors.get(block.cid())), block);
      if (isCovered || signed.isVerified()) {
        authenticated.add(isCovered ? new SignedBlock(block, Optional.empty()) : signed);
        block.back().ifPresent(back -> successors.put(back, block));
      } else {
        (signed.signature().isPresent() ? refused : unproven).add(signed);
      }
    }
    Collections.reverse(authenticated);
    Collections.reverse(unproven);
    Collections.reverse(refused);
    return new Verdict(authenticated, unproven, refused);
  }

  private static boolean isAuthenticatedBy(Optional<Block> later, Block block) {
    AuthorId author = block.author();
    return later.isPresent()
        && later.get().author().equals(author)
        && later.get().document().equals(block.document());
  }
}
