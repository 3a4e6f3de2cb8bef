package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.internal.kernel.store.PurgeRecord.Heights;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Describes one pack, so that most lookups need not decode the pack.
 *
 * @param checksum the CRC-32 of the pack's bytes
 * @param authors the sequence numbers by {@link #keyOf author key}. Authors with the same key share
 *     one range.
 */
record PackSummary(PackIndex.Extent extent, int checksum, Map<Integer, SeqRange> authors) {
  static final String TABLE = StoreSchema.Tables.PACK_SUMMARIES;

  /** The lowest and the highest sequence number of an author's blocks in a pack. */
  record SeqRange(long lowest, long highest) {
    SeqRange union(SeqRange other) {
      return new SeqRange(Math.min(lowest, other.lowest), Math.max(highest, other.highest));
    }
  }

  static PackSummary of(PackStore.Row row, List<SignedBlock> blocks) {
    Map<Integer, SeqRange> authors = new TreeMap<>();
    long lowest = Long.MAX_VALUE;
    long highest = 0;
    long bytes = 0;
    for (SignedBlock signed : blocks) {
      Block block = signed.block();
      authors.merge(keyOf(block.author()), new SeqRange(block.seq(), block.seq()), SeqRange::union);
      lowest = Math.min(lowest, block.height());
      highest = Math.max(highest, block.height());
      bytes += PackRules.packedSize(signed);
    }
    var extent =
        new PackIndex.Extent(
            row.firstOrdinal(), blocks.size(), row.parts(), bytes, new Heights(lowest, highest));
    return new PackSummary(extent, row.checksum(), authors);
  }

  /** Returns the first 4 bytes of an author id. Whole ids of 4,096 authors would exceed a row. */
  static int keyOf(AuthorId author) {
    return (int) (author.prefix64() >> 32);
  }

  long firstOrdinal() {
    return extent.firstOrdinal();
  }

  IndexRow toRow(byte[] key) {
    RowWriter out = new RowWriter(64).fixed(checksum, 4);
    out.varint(extent.blocks()).varint(extent.parts()).varint(extent.bytes());
    out.varint(extent.heights().lowest()).varint(extent.heights().highest());
    authors.forEach(
        (author, range) -> out.fixed(author, 4).varint(range.lowest).varint(range.highest));
    return out.toCheckedRow(TABLE, key);
  }

  /** Decodes a row, or throws {@link CorruptDataException} if the row is damaged. */
  static PackSummary decode(byte[] key, byte[] value) {
    RowReader in = RowReader.checked(TABLE, key, value);
    int checksum = (int) in.fixed(4);
    var extent =
        new PackIndex.Extent(
            PackStore.firstOrdinalOf(key),
            (int) in.varint(),
            (int) in.varint(),
            in.varint(),
            new Heights(in.varint(), in.varint()));
    Map<Integer, SeqRange> authors = new TreeMap<>();
    while (in.hasMore()) {
      authors.put((int) in.fixed(4), new SeqRange(in.varint(), in.varint()));
    }
    return new PackSummary(extent, checksum, authors);
  }
}
