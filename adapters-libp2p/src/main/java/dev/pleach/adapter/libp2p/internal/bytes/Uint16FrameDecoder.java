package dev.pleach.adapter.libp2p.internal.bytes;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Extracts {@code be16 length ‖ body} frames from a byte stream that arrives in arbitrary
 * fragments. A frame that is entirely contained in the input is not copied. At most one frame is
 * buffered.
 */
public final class Uint16FrameDecoder {
  private static final int PREFIX_BYTES = 2;
  private static final int FIRST_CAPACITY = 512;

  private static final byte[] EMPTY = {};

  private byte[] buffer = EMPTY;
  private int bufferedBytes;

  /**
   * Returns the body of the next frame, which is valid until the next call. Returns an empty
   * optional if more input is needed; in that case all input has been consumed.
   *
   * @throws WireFault if the declared length of the frame exceeds {@code bytesMax}
   */
  public Optional<ByteBuffer> next(ByteBuffer in, int bytesMax) throws WireFault {
    if (bufferedBytes == 0 && in.remaining() >= PREFIX_BYTES) {
      int size = checkSize(in.getShort(in.position()) & 0xffff, bytesMax);
      if (in.remaining() >= PREFIX_BYTES + size) {
        ByteBuffer body = in.position(in.position() + PREFIX_BYTES).slice().limit(size);
        in.position(in.position() + size);
        if (size < FIRST_CAPACITY) {
          buffer = EMPTY; // Or each idle connection would retain its largest buffer.
        }
        return Optional.of(body);
      }
    }
    if (!fill(in, PREFIX_BYTES)) {
      return Optional.empty();
    }
    int size = checkSize((buffer[0] & 0xff) << 8 | buffer[1] & 0xff, bytesMax);
    if (!fill(in, PREFIX_BYTES + size)) {
      return Optional.empty();
    }
    bufferedBytes = 0;
    return Optional.of(ByteBuffer.wrap(buffer, PREFIX_BYTES, size));
  }

  private static int checkSize(int size, int bytesMax) throws WireFault {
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
    int count = Math.min(in.remaining(), Math.max(0, wanted - bufferedBytes));
    if (buffer.length < bufferedBytes + count) {
      int doubled = Math.max(FIRST_CAPACITY, 2 * buffer.length);
      buffer = Arrays.copyOf(buffer, Math.max(bufferedBytes + count, Math.min(doubled, wanted)));
    }
    in.get(buffer, bufferedBytes, count);
    bufferedBytes += count;
    return bufferedBytes >= wanted;
  }
}
