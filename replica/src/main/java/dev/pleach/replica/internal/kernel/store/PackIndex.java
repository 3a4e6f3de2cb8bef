package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.kernel.store.DocumentRows.BlockPosition;
import dev.pleach.replica.internal.kernel.store.PurgeRecord.Heights;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Records which blocks of one document are in which of the document's packs. The index needs only a
 * few bytes per block, so a long history need not be in memory completely. Must be used only on the
 * engine thread.
 */
public final class PackIndex {
  private static final int DOCUMENT_WEIGHT = 256;
  private static final int AUTHOR_WEIGHT = 128;

  /**
   * Loads the data of a pack. Each method throws {@link CorruptDataException} if the pack is needed
   * and unreadable.
   */
  interface Loader {
    Pack pack(PackSummary summary);

    PackLookup lookup(PackSummary summary);
  }

  /**
   * The position and the extent of one pack.
   *
   * @param parts the number of rows that the pack occupies
   * @param bytes the total {@linkplain PackRules#packedSize size} of the blocks
   */
  public record Extent(long firstOrdinal, int blocks, int parts, long bytes, Heights heights) {
    /** Returns the ordinal that follows the last block. */
    public long end() {
      return firstOrdinal + blocks;
    }
  }

  /** The sequence numbers of one author in one pack. */
  private record AuthorRange(long lowest, long highest, PackSummary summary) {}

  private final Loader loader;
  private final boolean isChecked;

  /** The summaries, and the lookups that were needed so far, by first ordinal. */
  private final TreeMap<Long, PackSummary> summaries = new TreeMap<>();

  private final Map<Long, PackLookup> lookups = new HashMap<>();

  /** The packs by author key. The map is built at the first use after a change. */
  private final Map<Integer, List<AuthorRange>> ranges = new HashMap<>();

  private boolean isIntact = true;

  /** Creates an empty index. */
  PackIndex(Loader loader, boolean isChecked) {
    this.loader = loader;
    this.isChecked = isChecked;
  }

  /** Returns true if the index was built by decoding all packs. */
  boolean isChecked() {
    return isChecked;
  }

  void add(PackSummary summary) {
    summaries.put(summary.firstOrdinal(), summary);
    ranges.clear();
  }

  void add(PackStore.NewPack pack) {
    add(pack.summary);
    lookups.put(pack.summary.firstOrdinal(), pack.lookup);
  }

  void remove(long firstOrdinal) {
    summaries.remove(firstOrdinal);
    lookups.remove(firstOrdinal);
    ranges.clear();
  }

  Collection<PackSummary> summaries() {
    return summaries.values();
  }

  PackLookup lookupOf(PackSummary summary) {
    return lookups.computeIfAbsent(summary.firstOrdinal(), _ -> loader.lookup(summary));
  }

  /** Returns the ordinal that follows the last packed block. */
  long end() {
    return summaries.isEmpty() ? 1 : summaries.lastEntry().getValue().extent().end();
  }

  /**
   * Returns the packs in the order of their blocks.
   *
   * @throws CorruptDataException if a pack cannot be read
   */
  public List<Extent> extents() {
    requireIntact();
    return summaries().stream().map(PackSummary::extent).toList();
  }

  /** Returns the blocks of a pack in the order of their arrival. */
  public List<SignedBlock> blocksOf(Extent extent) {
    return loader.pack(Objects.requireNonNull(summaries.get(extent.firstOrdinal()))).blocks();
  }

  /** Records that one of the packs is unreadable. */
  void markUnreadable() {
    isIntact = false;
  }

  /**
   * Returns false if a pack is known to be unreadable. Only {@link PackStore#checkedIndexOf} reads
   * all packs.
   */
  public boolean isIntact() {
    return isIntact;
  }

  /** Returns the estimated memory use in bytes, once all lookups are loaded. */
  int weight() {
    long bytes = DOCUMENT_WEIGHT;
    for (PackSummary summary : summaries()) {
      bytes +=
          Long.BYTES * (long) summary.extent().blocks()
              + AUTHOR_WEIGHT * (long) summary.authors().size();
    }
    return (int) Math.min(Integer.MAX_VALUE, bytes);
  }

  /** Visits all blocks in the order of their arrival. */
  public void forEach(Consumer<SignedBlock> visitor) {
    summaries().forEach(summary -> loader.pack(summary).blocks().forEach(visitor));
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
    for (PackSummary summary : summaries()) {
      if (summary.firstOrdinal() + summary.extent().blocks() > from) {
        List<SignedBlock> blocks = loader.pack(summary).blocks();
        for (int i = (int) Math.max(0, from - summary.firstOrdinal()); i < blocks.size(); i++) {
          if (!visitor.visit(blocks.get(i), summary.firstOrdinal() + i)) {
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
    for (PackSummary summary : summaries()) {
      Pack pack = loader.pack(summary);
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

  /** Returns a block if it is in a readable pack. Searches the newest packs first. */
  public Optional<SignedBlock> findReadable(Cid cid) {
    for (PackSummary summary : summaries.descendingMap().values()) {
      try {
        PackLookup lookup = lookupOf(summary);
        if (lookup.mayContain(cid)) {
          Optional<SignedBlock> found =
              lookup.findCopy(cid).or(() -> loader.pack(summary).get(cid));
          if (found.isPresent()) {
            return found;
          }
        }
      } catch (CorruptDataException _) {
        markUnreadable();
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

    for (AuthorRange range : rangesOf(author)) {
      if (range.lowest() < to && range.highest() >= from) {
        PackSummary summary = range.summary();
        Optional<BlockPosition> last =
            range.highest() == from
                ? lookupOf(summary).lastPositionOf(author, summary.firstOrdinal())
                : Optional.empty();
        last.ifPresentOrElse(
            found::add, () -> found.addAll(loader.pack(summary).positionsOf(author, from, to)));
      }
    }
    return found;
  }

  private List<AuthorRange> rangesOf(AuthorId author) {
    if (ranges.isEmpty()) {
      for (PackSummary summary : summaries()) {
        summary
            .authors()
            .forEach(
                (key, seqs) ->
                    ranges
                        .computeIfAbsent(key, _ -> new ArrayList<>())
                        .add(new AuthorRange(seqs.lowest(), seqs.highest(), summary)));
      }
    }
    return ranges.getOrDefault(PackSummary.keyOf(author), List.of());
  }
}
