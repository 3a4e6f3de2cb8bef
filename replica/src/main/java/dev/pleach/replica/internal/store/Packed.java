package dev.pleach.replica.internal.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.store.DocumentRows.Placed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Records which blocks of one document are in which of the document's packs. The index needs only a
 * few bytes per block, so a long history need not be in memory completely. Must be used only on the
 * engine thread.
 */
public final class Packed {
  private static final int DOCUMENT_WEIGHT = 256;
  private static final int AUTHOR_WEIGHT = 128;

  /** The lowest and the highest sequence number of an author's blocks in a pack. */
  private record Numbers(long lowest, long highest) {
    Numbers and(Numbers other) {
      return new Numbers(Math.min(lowest, other.lowest), Math.max(highest, other.highest));
    }
  }

  /**
   * The summary of one pack.
   *
   * @param first the ordinal of the pack's first block
   * @param names the first 8 bytes of each block's digest, sorted
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Part(long first, long[] names, Map<AuthorId, Numbers> authors) {}

  private final LongFunction<Pack> packs;
  private final List<Part> parts = new ArrayList<>();
  private boolean isWhole = true;

  /**
   * Creates an empty index.
   *
   * @param packs loads a pack by the ordinal of its first block
   */
  Packed(LongFunction<Pack> packs) {
    this.packs = packs;
  }

  void add(long first, Pack pack) {
    Map<AuthorId, Numbers> authors = new HashMap<>();
    for (SignedBlock signed : pack.blocks()) {
      Block block = signed.block();
      authors.merge(block.author(), new Numbers(block.seq(), block.seq()), Numbers::and);
    }
    long[] names =
        pack.blocks().stream()
            .mapToLong(signed -> signed.block().cid().digest().prefix64())
            .sorted()
            .toArray();
    parts.add(new Part(first, names, authors));
  }

  /** Records that one of the packs is unreadable. */
  void lacksSome() {
    isWhole = false;
  }

  /** Returns false if a pack is unreadable. The index omits such a pack. */
  public boolean isWhole() {
    return isWhole;
  }

  /** Returns the estimated memory use in bytes. */
  int weight() {
    long bytes = DOCUMENT_WEIGHT;
    for (Part part : parts) {
      bytes += Long.BYTES * (long) part.names.length + AUTHOR_WEIGHT * (long) part.authors.size();
    }
    return (int) Math.min(Integer.MAX_VALUE, bytes);
  }

  /** Visits all blocks in the order of their arrival. */
  public void forEach(Consumer<SignedBlock> visitor) {
    parts.forEach(part -> packs.apply(part.first).blocks().forEach(visitor));
  }

  /** Receives blocks with their ordinals. */
  interface Visitor {
    /** Receives one block, and returns false to stop the iteration. */
    boolean visit(SignedBlock block, long ord);
  }

  /**
   * Visits the blocks in the order of their arrival, starting at an ordinal.
   *
   * @throws CorruptDataException if a pack cannot be read
   */
  void forEachFrom(long from, Visitor visitor) {
    requireWhole();
    for (Part part : parts) {
      if (part.first + part.names.length > from) {
        List<SignedBlock> blocks = packs.apply(part.first).blocks();
        for (int i = (int) Math.max(0, from - part.first); i < blocks.size(); i++) {
          if (!visitor.visit(blocks.get(i), part.first + i)) {
            return;
          }
        }
      }
    }
  }

  /**
   * Returns the positions of all blocks, in the order of their arrival.
   *
   * @throws CorruptDataException if a pack cannot be read
   */
  List<Placed> places() {
    requireWhole();
    List<Placed> places = new ArrayList<>();
    for (Part part : parts) {
      Pack pack = packs.apply(part.first);
      for (int i = 0; i < pack.blocks().size(); i++) {
        places.add(pack.place(i));
      }
    }
    return places;
  }

  /**
   * Returns a block, or empty if the block is not in any pack.
   *
   * @throws CorruptDataException if the block may be in an unreadable pack, because a stored block
   *     must not be mistaken for a new block
   */
  public Optional<SignedBlock> get(Cid cid) {
    Optional<SignedBlock> found = readable(cid);
    if (found.isEmpty()) {
      requireWhole();
    }
    return found;
  }

  private void requireWhole() {
    if (!isWhole) {
      throw new CorruptDataException("a pack of its blocks cannot be read; run verify");
    }
  }

  /** Returns true if a block is in a readable pack. */
  public boolean has(Cid cid) {
    return readable(cid).isPresent();
  }

  /** Returns a block if it is in a readable pack. */
  Optional<SignedBlock> readable(Cid cid) {
    long name = cid.digest().prefix64();
    return parts.stream()
        .filter(part -> Arrays.binarySearch(part.names, name) >= 0)
        .flatMap(part -> packs.apply(part.first).get(cid).stream())
        .findFirst();
  }

  /**
   * Returns an author's blocks with sequence numbers from {@code from}, inclusive, to {@code to},
   * exclusive.
   *
   * @throws CorruptDataException if a pack cannot be read
   */
  List<Placed> of(AuthorId author, long from, long below) {
    requireWhole();
    List<Placed> found = new ArrayList<>();
    for (Part part : parts) {
      Numbers numbers = part.authors.get(author);
      if (numbers != null && numbers.lowest < below && numbers.highest >= from) {
        found.addAll(packs.apply(part.first).of(author, from, below));
      }
    }
    return found;
  }
}
