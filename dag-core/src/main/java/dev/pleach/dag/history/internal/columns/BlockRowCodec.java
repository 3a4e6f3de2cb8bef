package dev.pleach.dag.history.internal.columns;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.history.internal.columns.ColumnsReader.AuthorState;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the compact body of packs and pushes as a sequence of records, one per block, which omit
 * every field that can be predicted.
 *
 * <p>The layout is {@code uvarint number of authors, 32 bytes each, record*}. A record is a flags
 * byte followed by these fields, in this order:
 *
 * <table> <caption>Record</caption>
 * <tr><td>01</td><td>uvarint index of the author; if absent, the author of the previous record,
 * initially index 0</td></tr>
 * <tr><td>02</td><td>uvarint s, followed by the link b unless s is 1; if absent, b is the author's
 * previous record and s is one greater</td></tr>
 * <tr><td>04</td><td>uvarint count, 1..16, followed by the links p; if absent, there are
 * none</td></tr>
 * <tr><td>08</td><td>uvarint count, 0..16, followed by the digests c; if absent, the same as in the
 * author's previous record, initially none</td></tr>
 * <tr><td>10</td><td>uvarint n; if absent, 1</td></tr>
 * <tr><td>20</td><td>uvarint t; if absent, 0</td></tr>
 * <tr><td>if a linked block is not in the pack</td><td>uvarint h, uvarint l; otherwise both are
 * computed from the links</td></tr>
 * <tr><td>always</td><td>uvarint length of the payload, payload</td></tr>
 * </table>
 *
 * <p>A link is either the uvarint distance back to a record of this pack, or 0 followed by a
 * digest. A pack can therefore be decoded without any other data, regardless of the order in which
 * packs arrive. A distance counts all records, including records that repeat a block.
 */
public final class BlockRowCodec {
  private final Column authors = new Column();
  private final Column records = new Column();
  private final LinkCodec links;
  private final FieldWriter fields;

  public BlockRowCodec() {
    Columns columns = Columns.rowLayout(records);
    links = new LinkCodec(columns, EarlierBlocks.in(new ArrayList<>()));
    fields = new FieldWriter(columns, links);
  }

  /**
   * Returns true if the block can be encoded after the blocks that were already added. This
   * requires that its height and Lamport number match the values computed from its links, which is
   * always the case for a validated block.
   */
  public boolean canEncode(Block block) {
    return fields.hasExternalLink(block) || fields.hasDerivableHeight(block);
  }

  /**
   * Adds a block if the encoding stays within {@code bytesMax} bytes, and returns whether the block
   * was added. The first block is always added.
   */
  public boolean addIfFits(Block block, long bytesMax) {
    records.mark();
    fields.write(block, true);
    boolean isNewAuthor = fields.author(block).isEmpty();
    if (links.size() > 0 && length() + (isNewAuthor ? LinkCodec.DIGEST_BYTES : 0) > bytesMax) {
      records.resetToMark();
      return false;
    }
    if (isNewAuthor) {
      authors.put(block.author().bytes());
    }
    AuthorState author =
        fields.author(block).orElseGet(() -> new AuthorState(block.author(), fields.authorCount()));
    author.latestBlock = block;
    fields.accept(author);
    links.add(block);
    return true;
  }

  /** Returns the length of the encoding, in bytes. */
  public long length() {
    return Column.numberLength(fields.authorCount())
        + (long) authors.remaining()
        + records.remaining();
  }

  public byte[] toBytes() {
    Column row = new Column(new byte[(int) length()], 0, 0);
    if (fields.authorCount() > 0) {
      row.putNumber(fields.authorCount());
      row.put(authors);
      row.put(records);
    }
    return row.toBytes();
  }

  /**
   * Decodes a sequence of one or more blocks.
   *
   * @param blocksMax input with more blocks is rejected
   * @throws MalformedException if the bytes are not a sequence of records of well-formed blocks
   */
  public static List<Block> read(DocumentId document, byte[] bytes, int blocksMax) {
    Column row = new Column(bytes, 0, bytes.length);
    List<Block> blocks = new ArrayList<>();
    ColumnsReader reader = ColumnsReader.forRowLayout(document, Columns.rowLayout(row), blocks);
    int count = row.count(blocksMax);
    if (count == 0) {
      throw new MalformedException("blocks without authors");
    }
    for (int i = 0; i < count; i++) {
      reader.registerAuthor(AuthorId.of(row.take(LinkCodec.DIGEST_BYTES)));
    }
    reader.readAll(blocksMax);
    return blocks;
  }
}
