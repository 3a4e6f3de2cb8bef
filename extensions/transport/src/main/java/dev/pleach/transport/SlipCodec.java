package dev.pleach.transport;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Delimits messages in a byte stream with SLIP (RFC 1055). Unlike a length prefix, a delimiter lets
 * the decoder find the next message after lost bytes or a restart. Not thread-safe.
 */
final class SlipCodec {
  private static final byte END = (byte) 0xc0;
  private static final byte ESCAPE = (byte) 0xdb;
  private static final byte ESCAPED_END = (byte) 0xdc;
  private static final byte ESCAPED_ESCAPE = (byte) 0xdd;

  private final byte[] message = new byte[Packet.BYTES_MAX + 1];
  private int length;
  private boolean isEscaped;

  static byte[] encode(byte[] message) {
    ByteBuffer out = ByteBuffer.allocate(2 * message.length + 2).put(END);
    for (byte value : message) {
      if (value == END || value == ESCAPE) {
        out.put(ESCAPE).put(value == END ? ESCAPED_END : ESCAPED_ESCAPE);
      } else {
        out.put(value);
      }
    }
    out.put(END);
    return Arrays.copyOf(out.array(), out.position());
  }

  /** Decodes the first {@code count} bytes. Empty and oversized messages are dropped. */
  void decode(byte[] bytes, int count, Consumer<byte[]> messages) {
    for (int i = 0; i < count; i++) {
      byte value = bytes[i];
      if (value == END) {
        if (length > 0 && length <= Packet.BYTES_MAX) {
          messages.accept(Arrays.copyOf(message, length));
        }
        length = 0;
      } else if (value != ESCAPE && length < message.length) {
        message[length++] = isEscaped ? (value == ESCAPED_END ? END : ESCAPE) : value;
      }
      isEscaped = value == ESCAPE;
    }
  }
}
