package dev.pleach.dag.sync.internal.pack;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.RepeatCodec;
import dev.pleach.dag.history.internal.columns.BlockRowCodec;
import dev.pleach.dag.history.internal.columns.ColumnsReader;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackRecord;
import java.util.List;

/**
 * The encoded blocks and signatures of a PACK or PUSH message.
 *
 * @param enc the encoding, from {@link Message#ENC_PLAIN} to {@link Message#ENC_REPEATS}
 * @param rawLength the inflated length of the body; 0 if the body is not deflated
 * @param body the records
 * @param signatures {@code (uvarint record index, 64 bytes)*}, with ascending indexes
 */
@SuppressWarnings("ArrayRecordComponent") // raw bytes, never compared
public record PackBody(long enc, long rawLength, byte[] body, byte[] signatures) {
  public static PackBody of(Message.Pack pack) {
    return new PackBody(pack.enc(), pack.rawLength(), pack.body(), pack.signatures());
  }

  public static PackBody of(Message.Push push) {
    return new PackBody(push.enc(), 0, push.body(), push.signatures());
  }

  /** Returns a deflated copy if that is shorter, and otherwise this body. */
  public PackBody deflated() {
    return Deflation.deflate(body)
        .map(shorter -> new PackBody(enc, body.length, shorter, signatures))
        .orElse(this);
  }

  /** Deflates this columnar body, after replacing any repeated bytes with back-references. */
  PackBody deflatedWithoutRepeats() {
    return RepeatCodec.removeRepeats(body)
        .flatMap(
            shorter ->
                Deflation.deflate(shorter, body.length)
                    .map(
                        bytes ->
                            new PackBody(Message.ENC_REPEATS, shorter.length, bytes, signatures)))
        .orElseGet(this::deflated);
  }

  /**
   * Returns true if this release supports the encoding. An unsupported encoding is not the sender's
   * fault.
   */
  public boolean isSupported() {
    return enc >= Message.ENC_PLAIN && enc <= Message.ENC_REPEATS;
  }

  /**
   * Decodes a body from an untrusted peer. The caller must validate that the records are acceptable
   * blocks of the document.
   *
   * @param document the document that the blocks belong to
   */
  public Decoded<List<PackRecord>> read(DocumentId document) {
    try {
      byte[] raw = inflated();
      return new Decoded.Ok<>(
          enc == Message.ENC_PLAIN
              ? PackContent.readPlain(raw, signatures)
              : PackContent.attachSignatures(blocks(document, raw), signatures));
    } catch (MalformedException e) {
      return new Decoded.Bad<>(String.valueOf(e.getMessage()));
    }
  }

  private byte[] inflated() {
    if (body.length == 0 && rawLength == 0) {
      return body;
    }
    if (enc == Message.ENC_REPEATS) {
      return Deflation.inflateWithRepeats(body, rawLength);
    }
    return rawLength == 0 ? body : Deflation.inflate(body, rawLength);
  }

  private List<Block> blocks(DocumentId document, byte[] raw) {
    if (raw.length == 0) {
      return List.of();
    }
    return enc >= Message.ENC_COLUMNS
        ? ColumnsReader.read(document, raw, PackContent.RECORDS_MAX)
        : BlockRowCodec.read(document, raw, PackContent.RECORDS_MAX);
  }
}
