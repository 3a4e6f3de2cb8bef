package dev.pleach.transport;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Queues outgoing frames, splits the frames into segments, and applies flow control. The sender is
 * blocked by the bytes that the peer has not consumed, wherever those bytes are. Thread-safe.
 */
final class SendBuffer {
  /** The maximum length of the frames that a receiver has received but not consumed. */
  static final int UNCONSUMED_BYTES_MAX = 1 << 20;

  private static final int BACKLOG_BYTES_MAX = 4 << 20;

  private int segmentBytes;
  private int highWaterBytes;
  private final Queue<byte[]> frames = new ArrayDeque<>();
  private byte[] current = {};
  private int offset;
  private long acceptedBytes;
  private long sentBytes;
  private long consumedBytes;
  private boolean isBlocked;

  SendBuffer(int segmentBytes) {
    setSegmentBytes(segmentBytes);
  }

  synchronized void setSegmentBytes(int segmentBytes) {
    this.segmentBytes = segmentBytes;
    // A medium with short messages is usually slow, and a long queue would delay urgent frames.
    this.highWaterBytes = Math.min(UNCONSUMED_BYTES_MAX, SendWindow.SEGMENTS_MAX * segmentBytes);
  }

  /** Queues a frame, and returns false if the sender must wait. */
  synchronized boolean add(byte[] frame) {
    frames.add(frame);
    acceptedBytes += frame.length;
    isBlocked |= acceptedBytes - consumedBytes >= highWaterBytes;
    return !isBlocked;
  }

  synchronized boolean isBlocked() {
    return isBlocked;
  }

  synchronized boolean isOverLimit() {
    return acceptedBytes - consumedBytes > BACKLOG_BYTES_MAX;
  }

  /** Records the total that the peer has consumed, and returns true if the sender is unblocked. */
  synchronized boolean recordConsumed(long total) {
    consumedBytes = Math.max(consumedBytes, Math.min(total, sentBytes));
    boolean wasBlocked = isBlocked;
    isBlocked &= acceptedBytes - consumedBytes > highWaterBytes / 2;
    return wasBlocked && !isBlocked;
  }

  synchronized boolean hasSegment() {
    byte[] next = frames.peek();
    return offset < current.length
        || (next != null && sentBytes + next.length - consumedBytes <= UNCONSUMED_BYTES_MAX);
  }

  /** Returns the next segment, which is also no longer than {@code bytesMax}. */
  synchronized byte[] nextSegment(int bytesMax) {
    int limit = Math.min(segmentBytes, bytesMax);
    ByteArrayOutputStream segment = new ByteArrayOutputStream();
    while (segment.size() < limit && hasSegment()) {
      if (offset == current.length) {
        byte[] frame = frames.remove();
        sentBytes += frame.length;
        current =
            ByteBuffer.allocate(Character.BYTES + frame.length)
                .putChar((char) frame.length)
                .put(frame)
                .array();
        offset = 0;
      }
      int length = Math.min(current.length - offset, limit - segment.size());
      segment.write(current, offset, length);
      offset += length;
    }
    return segment.toByteArray();
  }
}
