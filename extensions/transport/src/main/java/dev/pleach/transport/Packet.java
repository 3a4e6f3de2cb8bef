package dev.pleach.transport;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** One message of the carrier: {@code type(1) ‖ connection id(8) ‖ body}. */
record Packet(byte type, long id, byte[] body) {
  static final byte HELLO = 1;
  static final byte REPLY = 2;
  static final byte CONFIRM = 3;
  static final byte DATA = 4;

  static final int HEADER_BYTES = 9;
  static final int BYTES_MAX = 65_535;

  /** Returns the packet, or an empty optional if the length of the message is invalid. */
  static Optional<Packet> decode(byte[] message) {
    if (message.length < HEADER_BYTES || message.length > BYTES_MAX) {
      return Optional.empty();
    }
    byte[] body = Arrays.copyOfRange(message, HEADER_BYTES, message.length);
    return Optional.of(new Packet(message[0], ByteBuffer.wrap(message).getLong(1), body));
  }

  byte[] encode() {
    return ByteBuffer.allocate(HEADER_BYTES + body.length).put(type).putLong(id).put(body).array();
  }
}
