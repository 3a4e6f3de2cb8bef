package dev.pleach.dag.history.internal.columns;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes blocks into columns. Each block is decoded again immediately, and a payload that does not
 * survive this round trip is stored verbatim instead.
 */
public final class ColumnsWriter {
  private final DocumentId document;
  private final Columns columns;
  private final LinkCodec links;
  private final PayloadColumns payloads;
  private final ColumnsReader reader;
  private final FieldWriter fields;

  private ColumnsWriter(DocumentId document, Columns columns) {
    this.document = document;
    this.columns = columns;
    links = new LinkCodec(columns, EarlierBlocks.in(new ArrayList<>()));
    payloads = new PayloadColumns(columns, links);
    reader = new ColumnsReader(document, columns, links, payloads);
    fields = new FieldWriter(columns, links);
  }

  /**
   * Encodes blocks without deflating them.
   *
   * @param blocks blocks of one document, each after the blocks in the list that it depends on
   * @throws IllegalArgumentException if the blocks belong to several documents
   */
  public static byte[] write(List<Block> blocks) {
    Columns columns = new Columns();
    if (!blocks.isEmpty()) {
      ColumnsWriter writer = new ColumnsWriter(blocks.get(0).document(), columns);
      blocks.forEach(writer::add);
    }
    return columns.toBytes();
  }

  private void add(Block block) {
    if (!block.document().equals(document)) {
      throw new IllegalArgumentException(block + " does not belong to " + document);
    }
    columns.mark();
    if (block.payloadType() != Block.TYPE_OPS || !writeAndVerify(block, false)) {
      columns.resetToMark();
      links.undo();
      if (!writeAndVerify(block, true)) {
        throw new IllegalStateException(block + " cannot be restored from its columns");
      }
    }
  }

  private boolean writeAndVerify(Block block, boolean isVerbatim) {
    try {
      fields.write(block, isVerbatim);
      if (!isVerbatim) {
        payloads.write(
            block.payload(), fields.author(block).map(author -> author.position).orElse(0L));
      }
      Block decoded = reader.read(block);
      boolean isSame = decoded.equals(block) && columns.isFullyRead();
      if (isSame) {
        fields.accept(reader.accept(decoded));
      }
      return isSame;
    } catch (MalformedException e) {
      return false; // untrusted peers can write any payload
    }
  }
}
