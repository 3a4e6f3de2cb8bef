package dev.pleach.dag.sync.internal;

import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.sync.internal.wire.MessageReader;
import dev.pleach.dag.sync.internal.wire.MessageWriter;

/**
 * Encodes and decodes messages as canonical DAG-CBOR lists {@code [type, field...]} with positional
 * fields.
 *
 * <p>Decoding is strict: only canonical bytes are accepted, so all peers accept and reject the same
 * inputs. Fields after the known ones are skipped, so that an optional field needs no new protocol
 * level.
 */
public final class MessageCodec {
  private MessageCodec() {}

  /**
   * Encodes a message.
   *
   * @throws IllegalArgumentException if the result exceeds {@link Message#BYTES_MAX} bytes, or if
   *     the message is of a type that can only be received
   */
  public static byte[] encode(Message message) {
    byte[] bytes = CborWriter.write(128, writer -> MessageWriter.write(writer, message));
    if (bytes.length > Message.BYTES_MAX) {
      throw new IllegalArgumentException(
          "the message has " + bytes.length + " bytes; the maximum is " + Message.BYTES_MAX);
    }
    return bytes;
  }

  /**
   * Decodes a message from an untrusted peer. An unknown type of 64 or above results in {@link
   * Message.Skipped}.
   */
  public static Decoded<Message> decode(byte[] bytes) {
    return DagCbor.decodeOpen(
        bytes, Message.BYTES_MAX, MessageReader.NESTING_MAX, MessageReader::read);
  }
}
