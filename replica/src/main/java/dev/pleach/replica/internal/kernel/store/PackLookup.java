package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.IndexRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Answers lookups by CID for one pack. Contains 4 bytes of each block's digest, and copies of the
 * authors' last blocks, to which new blocks usually link. Immutable.
 */
final class PackLookup {
  static final String TABLE = StoreSchema.Tables.PACK_LOOKUPS;

  /**
   * The copies take at most this many bytes per block of the pack. A short pack is decoded quickly.
   */
  private static final int COPIED_BYTES_PER_BLOCK = 2;

  private final int[] sortedPrefixes;

  /** The copied blocks by their index in the pack. */
  private final Map<Integer, SignedBlock> lastBlocks;

  private PackLookup(int[] sortedPrefixes, Map<Integer, SignedBlock> lastBlocks) {
    this.sortedPrefixes = sortedPrefixes;
    this.lastBlocks = lastBlocks;
  }

  static PackLookup of(PackSummary summary, List<SignedBlock> blocks) {
    int[] prefixes = new int[blocks.size()];
    Map<Integer, List<Integer>> lastByAuthor = new LinkedHashMap<>();
    for (int i = blocks.size() - 1; i >= 0; i--) {
      Block block = blocks.get(i).block();
      prefixes[i] = prefixOf(block.cid());
      int author = PackSummary.keyOf(block.author());
      if (block.seq() == Objects.requireNonNull(summary.authors().get(author)).highest()) {
        lastByAuthor.computeIfAbsent(author, _ -> new ArrayList<>()).add(i);
      }
    }
    Arrays.sort(prefixes);
    Map<Integer, SignedBlock> lastBlocks = new TreeMap<>();
    int capacity = COPIED_BYTES_PER_BLOCK * blocks.size();
    for (List<Integer> indexes : lastByAuthor.values()) {
      SignedBlock last = blocks.get(indexes.get(0));
      if (indexes.size() == 1 && last.block().length() <= capacity) {
        lastBlocks.put(indexes.get(0), last);
        capacity -= last.block().length();
      }
    }
    return new PackLookup(prefixes, lastBlocks);
  }

  private static int prefixOf(Cid cid) {
    return (int) (cid.digest().prefix64() >> 32);
  }

  /** Returns false if the pack does not contain a block. */
  boolean mayContain(Cid cid) {
    return Arrays.binarySearch(sortedPrefixes, prefixOf(cid)) >= 0;
  }

  Optional<SignedBlock> findCopy(Cid cid) {
    return lastBlocks.values().stream().filter(last -> last.block().cid().equals(cid)).findFirst();
  }

  /** Returns an author's only block with the highest sequence number, if the block was copied. */
  Optional<DocumentRows.BlockPosition> lastPositionOf(AuthorId author, long firstOrdinal) {
    return lastBlocks.entrySet().stream()
        .filter(last -> last.getValue().block().author().equals(author))
        .map(
            last ->
                new DocumentRows.BlockPosition(
                    last.getValue().block().tip(), firstOrdinal + last.getKey()))
        .findFirst();
  }

  IndexRow toRow(byte[] key) {
    ByteBuffer prefixes = ByteBuffer.allocate(Integer.BYTES * sortedPrefixes.length);
    for (int prefix : sortedPrefixes) {
      prefixes.putInt(prefix);
    }
    RowWriter out = new RowWriter(prefixes.capacity()).sized(prefixes.array());
    lastBlocks.forEach(
        (index, last) ->
            out.varint(index)
                .sized(last.block().bytes())
                .sized(last.signature().map(Signature::bytes).orElse(new byte[0])));
    return out.toCheckedRow(TABLE, key);
  }

  /** Decodes a row, or throws {@link CorruptDataException} if the row is damaged. */
  static PackLookup decode(byte[] key, byte[] value) {
    RowReader in = RowReader.checked(TABLE, key, value);
    ByteBuffer bytes = ByteBuffer.wrap(in.sized());
    int[] prefixes = new int[bytes.remaining() / Integer.BYTES];
    for (int i = 0; i < prefixes.length; i++) {
      prefixes[i] = bytes.getInt();
    }
    Map<Integer, SignedBlock> lastBlocks = new TreeMap<>();
    while (in.hasMore()) {
      int index = (int) in.varint();
      Block block = Block.decode(in.sized()).orThrow().resolveStub();
      Optional<Signature> signature =
          Optional.of(in.sized()).filter(stored -> stored.length > 0).map(Signature::of);
      lastBlocks.put(index, new SignedBlock(block, signature));
    }
    return new PackLookup(prefixes, lastBlocks);
  }
}
