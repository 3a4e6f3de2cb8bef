package dev.pleach.simulator.internal.wire;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.WireMeter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decodes the body of a pack or push message for {@link WireMeter}. This is an independent
 * implementation that follows only docs/spec/wire.md, and that does not validate its input.
 *
 * @param document the 32-byte document id, or an empty array if no message has identified the
 *     document
 * @param encoding 0 for plain, 1 for compact, 2 for columns
 * @param rawLength the inflated length, or 0 if the body is not deflated
 * @param body the body as received
 */
@SuppressWarnings("ArrayRecordComponent")
public // instances are never compared
record PackBodyDecoder(byte[] document, long encoding, long rawLength, byte[] body) {
  /** Returns the canonical bytes of the blocks. */
  public List<byte[]> blocks() {
    ByteBuffer in = ByteBuffer.wrap(rawLength == 0 ? body : inflated());
    if (encoding == 0) {
      return plain(in);
    }
    return ColumnDecoder.decodeBlocks(DocumentId.of(document), in, encoding == 1).stream()
        .map(Block::bytes)
        .toList();
  }

  private byte[] inflated() {
    Inflater inflater = new Inflater(true);
    try {
      inflater.setInput(body);
      byte[] raw = new byte[(int) rawLength];
      int length = 0;
      while (length < raw.length) {
        length += inflater.inflate(raw, length, raw.length - length);
      }
      return raw;
    } catch (DataFormatException e) {
      throw new IllegalStateException("cannot inflate the pack body", e);
    } finally {
      inflater.end();
    }
  }

  private static List<byte[]> plain(ByteBuffer in) {
    List<byte[]> blocks = new ArrayList<>();
    while (in.hasRemaining()) {
      blocks.add(ColumnDecoder.readBytes(in, ApiBridge.uvarint(in)));
    }
    return blocks;
  }
}
