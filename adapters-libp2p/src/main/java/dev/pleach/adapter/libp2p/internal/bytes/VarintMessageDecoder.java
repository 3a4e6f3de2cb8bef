package dev.pleach.adapter.libp2p.internal.bytes;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Extracts {@code uvarint length ‖ body} messages from a stream that arrives in fragments. No
 * memory is allocated for a declared length; bytes are buffered as they arrive. A message that is
 * too long is rejected as soon as its prefix has arrived.
 */
public final class VarintMessageDecoder {
  private final String description;
  private final int bytesMax;
  private final ByteQueue received = new ByteQueue();

  /**
   * Creates a decoder.
   *
   * @param bytesMax the maximum size of a message, including its prefix
   */
  public VarintMessageDecoder(String description, int bytesMax) {
    this.description = description;
    this.bytesMax = bytesMax;
  }

  public void add(ByteBuffer bytes) {
    received.add(bytes);
  }

  /** Returns the number of buffered bytes that have not been returned yet. */
  public long size() {
    return received.size();
  }

  /** Removes and returns the remaining buffered bytes, which belong to another protocol. */
  public byte[] takeRemaining() {
    return received.take((int) received.size());
  }

  public void clear() {
    received.clear();
  }

  /**
   * Returns the body of the next message, or an empty optional if the message is incomplete. The
   * caller owns the returned array.
   */
  public Optional<byte[]> next() throws WireFault {
    byte[] start = new byte[(int) Math.min(Varint.BYTES_MAX, received.size())];
    for (int i = 0; i < start.length; i++) {
      start[i] = received.peek(i);
      if (start[i] >= 0) {
        break;
      }
    }
    ByteBuffer prefix = ByteBuffer.wrap(start);
    long length = start.length == 0 ? Varint.INCOMPLETE : Varint.tryRead(prefix);
    if (length == Varint.INCOMPLETE) {
      return Optional.empty();
    }
    long totalSize = prefix.position() + Math.min(length, Long.MAX_VALUE - prefix.position());
    if (totalSize > bytesMax) {
      throw WireFault.tooLarge(description + " size", totalSize, bytesMax);
    }
    if (received.size() < totalSize) {
      return Optional.empty();
    }
    received.take(prefix.position());
    return Optional.of(received.take((int) length));
  }
}
