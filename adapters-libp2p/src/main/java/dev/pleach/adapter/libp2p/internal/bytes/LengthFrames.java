package dev.pleach.adapter.libp2p.internal.bytes;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Extracts {@code be16 length ‖ body} frames from a byte stream that arrives in arbitrary
 * fragments. A frame that is entirely contained in the input is not copied. At most one frame is
 * buffered.
 */
public final class LengthFrames {
  private static final int PREFIX_BYTES = 2;
  private static final int FIRST_CAPACITY = 512;

  private static final byte[] NOTHING = {};

  private byte[] held = NOTHING;
  private int heldBytes;

  /**
   * Returns the body of the next frame, which is valid until the next call. Returns an empty
   * optional if more input is needed; in that case all input has been consumed.
   *
   * @throws WireFault if the declared length of the frame exceeds {@code bytesMax}
   */
  public Optional<ByteBuffer> next(ByteBuffer in, int bytesMax) throws WireFault {
    if (heldBytes == 0 && in.remaining() >= PREFIX_BYTES) {
      int size = check(in.getShort(in.position()) & 0xffff, bytesMax);
      if (in.remaining() >= PREFIX_BYTES + size) {
        ByteBuffer body = in.position(in.position() + PREFIX_BYTES).slice().limit(size);
        in.position(in.position() + size);
        if (size < FIRST_CAPACITY) {
          held = NOTHING; // Or each idle connection would retain its largest buffer.
        }
        return Optional.of(body);
      }
    }
    if (!fill(in, PREFIX_BYTES)) {
      return Optional.empty();
    }
    int size = check((held[0] & 0xff) << 8 | held[1] & 0xff, bytesMax);
    if (!fill(in, PREFIX_BYTES + size)) {
      return Optional.empty();
    }
    heldBytes = 0;
    return Optional.of(ByteBuffer.wrap(held, PREFIX_BYTES, size));
  }

  private static int check(int size, int bytesMax) throws WireFault {
    if (size > bytesMax) {
      throw WireFault.tooLarge("noise message", size, bytesMax);
    }
    return size;
  }

  /**
   * Buffers input until {@code wanted} bytes are available. Memory grows with the received bytes,
   * not with the declared length.
   */
  private boolean fill(ByteBuffer in, int wanted) {
    int count = Math.min(in.remaining(), Math.max(0, wanted - heldBytes));
    if (held.length < heldBytes + count) {
      int doubled = Math.max(FIRST_CAPACITY, 2 * held.length);
      held = Arrays.copyOf(held, Math.max(heldBytes + count, Math.min(doubled, wanted)));
    }
    in.get(held, heldBytes, count);
    heldBytes += count;
    return heldBytes >= wanted;
  }
}
