package dev.pleach.replica.internal.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.store.DocumentRows.BlockPosition;
import dev.pleach.replica.internal.store.PurgeRecord.Heights;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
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
public final class PackIndex {
  private static final int DOCUMENT_WEIGHT = 256;
  private static final int AUTHOR_WEIGHT = 128;

  /** The lowest and the highest sequence number of an author's blocks in a pack. */
  private record SeqRange(long lowest, long highest) {
    SeqRange union(SeqRange other) {
      return new SeqRange(Math.min(lowest, other.lowest), Math.max(highest, other.highest));
    }
  }

  /**
   * The summary of one pack.
   *
   * @param firstOrdinal the ordinal of the pack's first block
   * @param digestPrefixes the first 8 bytes of each block's digest, sorted
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record PackSummary(
      long firstOrdinal,
      int parts,
      Heights heights,
      long[] digestPrefixes,
      Map<AuthorId, SeqRange> authors) {}

  /**
   * The position and the extent of one pack.
   *
   * @param parts the number of rows that the pack occupies
   */
  public record Extent(long firstOrdinal, int blocks, int parts, Heights heights) {}

  private final LongFunction<Pack> packLoader;
  private final List<PackSummary> summaries = new ArrayList<>();
  private boolean isIntact = true;

  /**
   * Creates an empty index.
   *
   * @param packLoader loads a pack by the ordinal of its first block
   */
  PackIndex(LongFunction<Pack> packLoader) {
    this.packLoader = packLoader;
  }

  void add(long firstOrdinal, int parts, Pack pack) {
    Map<AuthorId, SeqRange> authors = new HashMap<>();
    for (SignedBlock signed : pack.blocks()) {
      Block block = signed.block();
      authors.merge(block.author(), new SeqRange(block.seq(), block.seq()), SeqRange::union);
    }
    long[] digestPrefixes =
        pack.blocks().stream()
            .mapToLong(signed -> signed.block().cid().digest().prefix64())
            .sorted()
            .toArray();
    long lowest = Long.MAX_VALUE;
    long highest = 0;
    for (SignedBlock signed : pack.blocks()) {
      lowest = Math.min(lowest, signed.block().height());
      highest = Math.max(highest, signed.block().height());
    }
    summaries.add(
        new PackSummary(
            firstOrdinal, parts, new Heights(lowest, highest), digestPrefixes, authors));
    summaries.sort(Comparator.comparingLong(PackSummary::firstOrdinal));
  }

  void remove(long firstOrdinal) {
    summaries.removeIf(summary -> summary.firstOrdinal == firstOrdinal);
  }

  /**
   * Returns the packs in the order of their blocks.
   *
   * @throws CorruptDataException if a pack cannot be read
   */
  public List<Extent> extents() {
    requireIntact();
    return summaries.stream()
        .map(one -> new Extent(one.firstOrdinal, one.digestPrefixes.length, one.parts, one.heights))
        .toList();
  }

  /** Returns the blocks of a pack in the order of their arrival. */
  public List<SignedBlock> blocksOf(Extent extent) {
    return packLoader.apply(extent.firstOrdinal()).blocks();
  }

  /** Records that one of the packs is unreadable. */
  void markUnreadable() {
    isIntact = false;
  }

  /** Returns false if a pack is unreadable. The index omits such a pack. */
  public boolean isIntact() {
    return isIntact;
  }

  /** Returns the estimated memory use in bytes. */
  int weight() {
    long bytes = DOCUMENT_WEIGHT;
    for (PackSummary summary : summaries) {
      bytes +=
          Long.BYTES * (long) summary.digestPrefixes.length
              + AUTHOR_WEIGHT * (long) summary.authors.size();
    }
    return (int) Math.min(Integer.MAX_VALUE, bytes);
  }

  /** Visits all blocks in the order of their arrival. */
  public void forEach(Consumer<SignedBlock> visitor) {
    summaries.forEach(summary -> packLoader.apply(summary.firstOrdinal).blocks().forEach(visitor));
  }

  /** Receives blocks with their ordinals. */
  interface Visitor {
    /** Receives one block, and returns false to stop the iteration. */
    boolean visit(SignedBlock block, long ordinal);
  }

  /**
   * Visits the blocks in the order of their arrival, starting at an ordinal.
   *
   * @throws CorruptDataException if a pack cannot be read
   */
  void forEachFrom(long from, Visitor visitor) {
    requireIntact();
    for (PackSummary summary : summaries) {
      if (summary.firstOrdinal + summary.digestPrefixes.length > from) {
        List<SignedBlock> blocks = packLoader.apply(summary.firstOrdinal).blocks();
        for (int i = (int) Math.max(0, from - summary.firstOrdinal); i < blocks.size(); i++) {
          if (!visitor.visit(blocks.get(i), summary.firstOrdinal + i)) {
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
  List<BlockPosition> positions() {
    requireIntact();
    List<BlockPosition> positions = new ArrayList<>();
    for (PackSummary summary : summaries) {
      Pack pack = packLoader.apply(summary.firstOrdinal);
      for (int i = 0; i < pack.blocks().size(); i++) {
        positions.add(pack.position(i));
      }
    }
    return positions;
  }

  /**
   * Returns a block, or empty if the block is not in any pack.
   *
   * @throws CorruptDataException if the block may be in an unreadable pack, because a stored block
   *     must not be mistaken for a new block
   */
  public Optional<SignedBlock> get(Cid cid) {
    Optional<SignedBlock> found = findReadable(cid);
    if (found.isEmpty()) {
      requireIntact();
    }
    return found;
  }

  private void requireIntact() {
    if (!isIntact) {
      throw new CorruptDataException("a pack of its blocks cannot be read; run verify");
    }
  }

  /** Returns true if a block is in a readable pack. */
  public boolean contains(Cid cid) {
    return findReadable(cid).isPresent();
  }

  /** Returns a block if it is in a readable pack. */
  public Optional<SignedBlock> findReadable(Cid cid) {
    long digestPrefix = cid.digest().prefix64();
    for (PackSummary summary : summaries) {
      if (Arrays.binarySearch(summary.digestPrefixes, digestPrefix) >= 0) {
        Optional<SignedBlock> found = packLoader.apply(summary.firstOrdinal).get(cid);
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns an author's blocks with sequence numbers from {@code from}, inclusive, to {@code to},
   * exclusive.
   *
   * @throws CorruptDataException if a pack cannot be read
   */
  List<BlockPosition> positionsOf(AuthorId author, long from, long to) {
    requireIntact();
    List<BlockPosition> found = new ArrayList<>();
    for (PackSummary summary : summaries) {
      SeqRange range = summary.authors.get(author);
      if (range != null && range.lowest < to && range.highest >= from) {
        found.addAll(packLoader.apply(summary.firstOrdinal).positionsOf(author, from, to));
      }
    }
    return found;
  }
}
