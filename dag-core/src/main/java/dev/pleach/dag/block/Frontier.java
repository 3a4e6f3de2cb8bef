package dev.pleach.dag.block;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All heads of a document, in canonical order (by unsigned CID bytes). Two replicas with equal
 * frontiers have the same set of blocks. Immutable.
 */
public final class Frontier {
  /** The frontier of a document without blocks. */
  public static final Frontier EMPTY = new Frontier(List.of());

  /** The offset of the digest in the CID of a block. */
  private static final int DIGEST_OFFSET = 4;

  private static final int DIGEST_BYTES = 32;

  private final Cid[] heads;

  /**
   * Creates a frontier from a copy of the heads.
   *
   * @throws IllegalArgumentException if a head is not a block CID, or if the heads are not sorted
   *     or contain a duplicate
   */
  public Frontier(List<Cid> heads) {
    this(heads.toArray(new Cid[0]));
    for (int i = 0; i < this.heads.length; i++) {
      Cid head = this.heads[i];
      if (!head.isBlock()) {
        throw new IllegalArgumentException("not the CID of a block: " + head);
      }
      if (i > 0 && this.heads[i - 1].compareTo(head) >= 0) {
        throw new IllegalArgumentException(
            "heads must be sorted and without duplicates, see " + head);
      }
    }
  }

  /** Takes ownership of an array that is already sorted. */
  private Frontier(Cid[] sorted) {
    this.heads = sorted;
  }

  /** Creates a frontier by sorting the heads and removing duplicates. */
  public static Frontier of(Collection<Cid> heads) {
    return new Frontier(
        heads.size() < 2 ? List.copyOf(heads) : heads.stream().sorted().distinct().toList());
  }

  /** Returns the heads as an unmodifiable, sorted list without duplicates. */
  public List<Cid> heads() {
    return Collections.unmodifiableList(Arrays.asList(heads));
  }

  /**
   * Returns the frontier after adding a block. The block must be new, and all its links must be
   * known.
   */
  public Frontier with(Block block) {
    Cid[] next = heads;
    for (Cid link : block.links()) {
      next = without(next, link);
    }
    return new Frontier(including(next, block.cid()));
  }

  /**
   * Returns the frontier after adding several new blocks, which may be in any order. Each link must
   * be known or refer to one of the blocks. The result equals calling {@link #with} for each block,
   * parents first, but costs only one update.
   */
  public Frontier withAll(Collection<Block> blocks) {
    Set<Cid> next = new HashSet<>(heads());
    blocks.forEach(block -> next.add(block.cid()));
    blocks.forEach(block -> block.links().forEach(next::remove));
    Cid[] sorted = next.toArray(new Cid[0]);
    Arrays.sort(sorted);
    return new Frontier(sorted);
  }

  private static Cid[] without(Cid[] sorted, Cid cid) {
    int index = Arrays.binarySearch(sorted, cid);
    if (index < 0) {
      return sorted;
    }
    Cid[] next = Arrays.copyOf(sorted, sorted.length - 1);
    System.arraycopy(sorted, index + 1, next, index, next.length - index);
    return next;
  }

  private static Cid[] including(Cid[] sorted, Cid cid) {
    int index = Arrays.binarySearch(sorted, cid);
    if (index >= 0) {
      return sorted;
    }
    int insertion = -index - 1;
    Cid[] next = new Cid[sorted.length + 1];
    System.arraycopy(sorted, 0, next, 0, insertion);
    next[insertion] = cid;
    System.arraycopy(sorted, insertion, next, insertion + 1, sorted.length - insertion);
    return next;
  }

  /** Returns true if there is no head. */
  public boolean isEmpty() {
    return heads.length == 0;
  }

  /** Returns true if this block is a head. */
  public boolean contains(Cid cid) {
    return Arrays.binarySearch(heads, cid) >= 0;
  }

  /** Returns the concatenation of the sorted 32-byte digests of the heads. */
  public byte[] digests() {
    byte[] joined = new byte[heads.length * DIGEST_BYTES];
    for (int i = 0; i < heads.length; i++) {
      byte[] cid = heads[i].bytes();
      System.arraycopy(cid, DIGEST_OFFSET, joined, i * DIGEST_BYTES, DIGEST_BYTES);
    }
    return joined;
  }

  /**
   * Returns the SHA-256 of {@link #digests()}. Its first 8 bytes, called state8, identify the state
   * of the document in sync messages.
   */
  public Digest stateDigest() {
    return Digest.sha256(digests());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Frontier that && Arrays.equals(heads, that.heads);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(heads);
  }

  @Override
  public String toString() {
    return "Frontier" + heads();
  }
}
