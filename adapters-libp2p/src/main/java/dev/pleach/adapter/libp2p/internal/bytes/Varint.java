package dev.pleach.adapter.libp2p.internal.bytes;

import java.nio.ByteBuffer;

/**
 * Reads and writes unsigned varints in the libp2p format: 7 bits per byte, least significant group
 * first, at most 9 bytes, minimal encoding only.
 */
public final class Varint {
  /** The maximum size of a uvarint. 9 × 7 = 63 bits, so every value is a non-negative long. */
  static final int BYTES_MAX = 9;

  /**
   * The result of {@link #tryRead} if the buffer ends inside the varint. The position is then
   * unchanged.
   */
  public static final long INCOMPLETE = -1;

  private Varint() {}

  /** Reads one varint, and throws {@link WireFault} if the varint is incomplete. */
  public static long read(ByteBuffer in) throws WireFault {
    long value = tryRead(in);
    if (value == INCOMPLETE) {
      throw WireFault.malformed("varint is truncated");
    }
    return value;
  }

  /**
   * Reads one varint, or returns {@link #INCOMPLETE} and leaves the position unchanged.
   *
   * @throws WireFault if the varint has more than 9 bytes or is not minimal
   */
  public static long tryRead(ByteBuffer in) throws WireFault {
    long value = 0;
    int start = in.position();
    for (int i = 0; i < BYTES_MAX; i++) {
      if (start + i >= in.limit()) {
        return INCOMPLETE;
      }
      int b = in.get(start + i);
      value |= (long) (b & 0x7f) << (7 * i);
      if (b >= 0) {
        if (b == 0 && i > 0) {
          throw WireFault.malformed("varint is not minimal");
        }
        in.position(start + i + 1);
        return value;
      }
    }
    throw WireFault.malformed("varint has more than " + BYTES_MAX + " bytes");
  }

  public static int size(long value) {
    if (value < 0) {
      throw new IllegalArgumentException("negative: " + value);
    }
    return value == 0 ? 1 : (63 - Long.numberOfLeadingZeros(value)) / 7 + 1;
  }

  /** Writes the minimal encoding. The buffer must have {@link #size} bytes remaining. */
  public static void write(long value, ByteBuffer out) {
    int size = size(value);
    long rest = value;
    for (int i = 1; i < size; i++) {
      out.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    out.put((byte) rest);
  }

  /** Returns {@code LP(body)}: the length of the body as a varint, followed by the body. */
  public static byte[] prefixed(byte[] body) {
    ByteBuffer out = ByteBuffer.allocate(size(body.length) + body.length);
    write(body.length, out);
    return out.put(body).array();
  }
}
