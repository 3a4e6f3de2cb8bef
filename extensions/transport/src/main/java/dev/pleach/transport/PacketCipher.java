package dev.pleach.transport;

import dev.pleach.transport.noise.CipherState;
import dev.pleach.transport.noise.NoiseException;
import java.nio.ByteBuffer;

/**
 * Encrypts and decrypts the DATA packets of one connection. The packet number is the nonce, so a
 * retransmitted segment gets a new packet number. Not thread-safe.
 */
final class PacketCipher {
  /** The sequence number of a packet that contains only an acknowledgement. */
  static final long ACK_ONLY = -1;

  /** The sequence number of a packet that closes the connection. */
  static final long CLOSE = -2;

  private static final int FIELDS_BYTES = 5 * Long.BYTES;
  private static final int BODY_BYTES_MIN = Long.BYTES + FIELDS_BYTES + CipherState.TAG_BYTES;
  private static final byte[] NO_ASSOCIATED_DATA = {};

  static final int OVERHEAD_BYTES = Packet.HEADER_BYTES + BODY_BYTES_MIN;

  /** The authenticated content of a DATA packet. */
  record Content(long packetNumber, Acknowledgement ack, long sequence, ByteBuffer segment) {}

  private final long id;
  private final CipherState sending;
  private final CipherState receiving;
  private long nextNumber;

  PacketCipher(long id, CipherState[] keys) {
    this.id = id;
    this.sending = keys[0];
    this.receiving = keys[1];
  }

  long id() {
    return id;
  }

  long nextNumber() {
    return nextNumber;
  }

  Packet encrypt(Acknowledgement ack, long sequence, byte[] segment) {
    ByteBuffer plain = ByteBuffer.allocate(FIELDS_BYTES + segment.length);
    plain.putLong(ack.highestPacket()).putLong(ack.nextSegment()).putLong(ack.bitmap());
    plain.putLong(ack.consumedBytes()).putLong(sequence).put(segment);
    byte[] body =
        ByteBuffer.allocate(BODY_BYTES_MIN + segment.length).putLong(nextNumber++).array();
    sending.encrypt(NO_ASSOCIATED_DATA, plain.array(), 0, plain.capacity(), body, Long.BYTES);
    return new Packet(Packet.DATA, id, body);
  }

  Content decrypt(Packet packet) throws NoiseException {
    byte[] body = packet.body();
    if (body.length < BODY_BYTES_MIN) {
      throw NoiseException.malformed("the packet is too short");
    }
    long number = ByteBuffer.wrap(body).getLong();
    int length = body.length - Long.BYTES;
    ByteBuffer plain = ByteBuffer.allocate(length - CipherState.TAG_BYTES);
    receiving.setNonce(number);
    receiving.decrypt(NO_ASSOCIATED_DATA, body, Long.BYTES, length, plain.array(), 0);
    Acknowledgement ack =
        new Acknowledgement(plain.getLong(), plain.getLong(), plain.getLong(), plain.getLong());
    return new Content(number, ack, plain.getLong(), plain);
  }
}
