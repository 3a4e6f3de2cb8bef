package dev.pleach.replica.internal.store;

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
import java.util.stream.Stream;

/**
 * Finds the blocks that authenticate an unsigned block whose successors in the author's chain are
 * not part of the document. These <i>signature blocks</i> are the successors up to and including
 * the first signed one. They are not part of the document because some of their ancestors are
 * missing. Until the ancestors arrive, signature blocks are stored, sent and archived together with
 * the block that they authenticate.
 */
public final class Vouchers {
  /**
   * The maximum size in bytes of a chain that one signature authenticates. No peer accepts a longer
   * chain.
   */
  public static final long BYTES_MAX = 8 << 20;

  private final Function<Block, Stream<SignedBlock>> above;

  /**
   * Creates a finder.
   *
   * @param above returns the candidates for the next block of a chain, as a stream that reads each
   *     block lazily
   */
  public Vouchers(Function<Block, Stream<SignedBlock>> above) {
    this.above = above;
  }

  /** Returns a finder that searches the given blocks. */
  public static Vouchers among(Collection<SignedBlock> blocks) {
    Map<Cid, List<SignedBlock>> above = new HashMap<>();
    for (SignedBlock signed : blocks) {
      signed
          .block()
          .back()
          .ifPresent(back -> above.computeIfAbsent(back, a -> new ArrayList<>()).add(signed));
    }
    return new Vouchers(block -> above.getOrDefault(block.cid(), List.of()).stream());
  }

  /** Returns a finder that searches the blocks of both this finder and the other one. */
  public Vouchers and(Vouchers other) {
    return new Vouchers(block -> Stream.concat(above.apply(block), other.above.apply(block)));
  }

  /**
   * Returns a chain of successors of {@code end} that ends with a signed block, oldest first, or an
   * empty list if there is no such chain. The search is depth-first, because almost every branch
   * leads to a signature, and an author may have forked more often than can be read.
   */
  public List<SignedBlock> of(Block end) {
    Set<Cid> seen = new HashSet<>();
    Deque<SignedBlock> path = new ArrayDeque<>();
    Deque<Iterator<SignedBlock>> branches = new ArrayDeque<>(List.of(above(end)));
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
          branches.add(above(next.block()));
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
  public boolean isPointedAt(Block block) {
    return above(block).hasNext();
  }

  private Iterator<SignedBlock> above(Block block) {
    return above
        .apply(block)
        .filter(next -> next.block().back().equals(Optional.of(block.cid())))
        .filter(next -> next.block().author().equals(block.author()))
        .iterator();
  }
}
