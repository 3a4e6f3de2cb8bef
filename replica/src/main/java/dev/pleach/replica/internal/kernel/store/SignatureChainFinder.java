package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the blocks that authenticate an unsigned block whose successors in the author's chain are
 * not part of the document. These <i>signature blocks</i> are the successors up to and including
 * the first signed one. They are not part of the document because some of their ancestors are
 * missing. Until the ancestors arrive, signature blocks are stored, sent and archived together with
 * the block that they authenticate.
 */
public final class SignatureChainFinder {
  /**
   * The maximum size in bytes of a chain that one signature authenticates. No peer accepts a longer
   * chain.
   */
  public static final long BYTES_MAX = 8 << 20;

  private final Function<Block, Stream<SignedBlock>> successors;

  /**
   * Creates a finder.
   *
   * @param successors returns the candidates for the next block of a chain, as a stream that reads
   *     each block lazily
   */
  public SignatureChainFinder(Function<Block, Stream<SignedBlock>> successors) {
    this.successors = successors;
  }

  /** Returns a finder that searches the given blocks. */
  public static SignatureChainFinder among(Collection<SignedBlock> blocks) {
    Map<Cid, List<SignedBlock>> successors = new HashMap<>();
    for (SignedBlock signed : blocks) {
      signed
          .block()
          .back()
          .ifPresent(back -> successors.computeIfAbsent(back, _ -> new ArrayList<>()).add(signed));
    }
    return new SignatureChainFinder(
        block -> successors.getOrDefault(block.cid(), List.of()).stream());
  }

  /** Returns a finder that searches the blocks of both this finder and the other one. */
  public SignatureChainFinder and(SignatureChainFinder other) {
    return new SignatureChainFinder(
        block -> Stream.concat(successors.apply(block), other.successors.apply(block)));
  }

  /** Returns a finder whose chains do not contain some blocks. */
  public SignatureChainFinder without(Predicate<Block> isExcluded) {
    return new SignatureChainFinder(
        block -> successors.apply(block).filter(next -> !isExcluded.test(next.block())));
  }

  /**
   * Returns a chain of successors of {@code end} that ends with a signed block, oldest first, or an
   * empty list if there is no such chain. The search is depth-first, because almost every branch
   * leads to a signature, and an author may have forked more often than can be read.
   */
  public List<SignedBlock> findChain(Block end) {
    Set<Cid> seen = new HashSet<>();
    Deque<SignedBlock> path = new ArrayDeque<>();
    Deque<Iterator<SignedBlock>> branches = new ArrayDeque<>(List.of(successorsOf(end)));
    long bytes = 0;
    while (!branches.isEmpty()) {
      if (bytes < BYTES_MAX && branches.getLast().hasNext()) {
        SignedBlock next = branches.getLast().next();
        if (next.signature().isPresent()) {
          path.add(next);
          return List.copyOf(path);
        }
        if (seen.add(next.block().cid())) {
          path.add(next);
          bytes += next.block().length();
          branches.add(successorsOf(next.block()));
        }
      } else {
        branches.removeLast();
        bytes -= path.isEmpty() ? 0 : path.removeLast().block().length();
      }
    }
    return List.of();
  }

  /**
   * Returns true if a block has a successor. Does not check whether the successor leads to a
   * signature.
   */
  public boolean hasSuccessor(Block block) {
    return successorsOf(block).hasNext();
  }

  private Iterator<SignedBlock> successorsOf(Block block) {
    return successors
        .apply(block)
        .filter(next -> next.block().back().equals(Optional.of(block.cid())))
        .filter(next -> next.block().document().equals(block.document()))
        .filter(next -> next.block().author().equals(block.author()))
        .iterator();
  }
}
