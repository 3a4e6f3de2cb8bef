package dev.pleach.adapter.libp2p.internal.bytes;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A FIFO queue of bytes that are stored in a few large arrays. Small buffers are copied into a
 * shared array, so a peer that sends one byte at a time cannot make the queue retain one object per
 * byte. Not thread-safe.
 */
public final class ByteQueue {
  private static final int CHUNK_BYTES = 4_096;

  /** Buffers of at least this size are stored without copying. Smaller buffers are copied. */
  private static final int COPY_BELOW_BYTES = 2_048;

  /**
   * The maximum capacity that an empty queue retains. Each of thousands of idle connections has
   * several queues.
   */
  private static final int RETAINED_BYTES_MAX = 512;

  private final Deque<ByteBuffer> chunks = new ArrayDeque<>();
  private byte[] tail = new byte[0];
  private int tailFrom;
  private int tailTo;
  private long size;

  public long size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  /**
   * Appends the bytes. A buffer that fills most of its array is stored without copying, so the
   * caller must not change the array afterwards.
   */
  public void add(ByteBuffer buffer) {
    int count = buffer.remaining();
    size += count;
    if (count >= COPY_BELOW_BYTES && fillsItsArray(buffer)) {
      closeTail();
      chunks.add(buffer.slice());
      buffer.position(buffer.limit());
      return;
    }
    while (buffer.hasRemaining()) {
      if (tailTo == tail.length) {
        closeTail();
        // The capacity grows with the queue size, so a few small buffers use little memory.
        tail = new byte[(int) Math.min(CHUNK_BYTES, Math.max(size, 64))];
        tailFrom = 0;
        tailTo = 0;
      }
      int step = Math.min(buffer.remaining(), tail.length - tailTo);
      buffer.get(tail, tailTo, step);
      tailTo += step;
    }
  }

  /** Returns whether storing the buffer retains at most twice its size in memory. */
  @SuppressWarnings("ByteBufferBackingArray") // Only the length of the array is read.
  private static boolean fillsItsArray(ByteBuffer buffer) {
    return buffer.hasArray() && 2 * buffer.remaining() >= buffer.array().length;
  }

  private void closeTail() {
    if (tailTo > tailFrom) {
      chunks.add(ByteBuffer.wrap(tail, tailFrom, tailTo - tailFrom).slice());
    }
    tail = new byte[0];
    tailFrom = 0;
    tailTo = 0;
  }

  /** Removes the first {@code count} bytes from the queue and copies them into {@code out}. */
  public void take(byte[] out, int offset, int count) {
    if (count > size) {
      throw new IllegalArgumentException(
          count + " bytes were requested, but the queue has only " + size);
    }
    size -= count;
    int to = offset + count;
    int from = offset;
    while (from < to) {
      ByteBuffer head = chunks.peek();
      if (head == null) {
        System.arraycopy(tail, tailFrom, out, from, to - from);
        tailFrom += to - from;
        break;
      }
      int step = Math.min(head.remaining(), to - from);
      head.get(out, from, step);
      from += step;
      if (!head.hasRemaining()) {
        chunks.remove();
      }
    }
    if (size == 0 && tail.length > RETAINED_BYTES_MAX) {
      clear();
    } else if (size == 0) { // The tail array is not shared, so it can be reused.
      tailFrom = 0;
      tailTo = 0;
    }
  }

  /** Returns the byte at {@code index} without removing it. */
  public byte peek(int index) {
    int rest = index;
    for (ByteBuffer buffer : chunks) {
      if (rest < buffer.remaining()) {
        return buffer.get(buffer.position() + rest);
      }
      rest -= buffer.remaining();
    }
    if (rest >= tailTo - tailFrom) {
      throw new IndexOutOfBoundsException("index " + index);
    }
    return tail[tailFrom + rest];
  }

  public byte[] take(int count) {
    byte[] out = new byte[count];
    take(out, 0, count);
    return out;
  }

  public void clear() {
    chunks.clear();
    tail = new byte[0];
    tailFrom = 0;
    tailTo = 0;
    size = 0;
  }
}
