package dev.pleach.port.support;

import dev.pleach.port.Connection;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Buffers the frames that a connection has accepted but not yet sent, and implements the flow
 * control of {@link Connection#send}. At the high-water mark, the sender is asked to wait. If the
 * sender continues and exceeds the maximum, the connection is closed. Any thread may add frames,
 * but only one thread at a time may remove them.
 */
public final class SendQueue {
  private final Connection connection;
  private final int frameCost;
  private final int bytesHigh;
  private final int bytesMax;
  private final Queue<byte[]> frames = new ConcurrentLinkedQueue<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicBoolean isBlocked = new AtomicBoolean();
  private volatile boolean hasEnded;

  /**
   * Creates the queue of a connection.
   *
   * @param connection the connection, which defines the maximum frame length and is closed if the
   *     queue exceeds {@code bytesMax}
   * @param frameCost the overhead, in bytes, that is counted for each frame in addition to its
   *     length
   * @param bytesHigh the high-water mark; the sender may continue once the queue has shrunk to half
   *     of it
   * @param bytesMax the maximum size of the queue
   */
  public SendQueue(Connection connection, int frameCost, int bytesHigh, int bytesMax) {
    this.connection = connection;
    this.frameCost = frameCost;
    this.bytesHigh = bytesHigh;
    this.bytesMax = bytesMax;
  }

  /**
   * Queues a frame according to the contract of {@link Connection#send}.
   *
   * @param sending runs after the frame is queued, and sends the frames that can be sent or
   *     triggers another thread to do so
   */
  public boolean send(byte[] frame, Runnable sending) {
    if (frame.length == 0 || frame.length > connection.frameBytesMax()) {
      throw new IllegalArgumentException(
          "a frame has 1 to " + connection.frameBytesMax() + " bytes, got " + frame.length);
    }
    if (hasEnded) {
      return true;
    }
    long waiting = bytes.addAndGet(cost(frame));
    if (waiting > bytesMax) {
      connection.close("the sender did not wait for the connection to become writable");
      return false;
    }
    frames.add(frame);
    if (waiting >= bytesHigh) {
      isBlocked.set(true);
    }
    boolean isWritable = !isBlocked.get();
    sending.run();
    return isWritable;
  }

  private long cost(byte[] frame) {
    return (long) frame.length + frameCost;
  }

  /**
   * Removes and returns the next frame. Returns an empty optional if the queue is empty or the cost
   * of the frame exceeds {@code costMax}.
   */
  public Optional<byte[]> next(long costMax) {
    byte[] frame = frames.peek();
    if (frame == null || cost(frame) > costMax) {
      return Optional.empty();
    }
    frames.poll();
    bytes.addAndGet(-cost(frame));
    return Optional.of(frame);
  }

  /**
   * Returns true if the sender was blocked and may now continue. The caller must then call {@link
   * dev.pleach.port.ConnectionListener#writable}. The method returns true only once each time the
   * sender was blocked.
   */
  public boolean isWritableAgain() {
    return bytes.get() <= bytesHigh / 2 && isBlocked.compareAndSet(true, false);
  }

  /** Discards all queued frames and all frames that are added later. */
  public void end() {
    hasEnded = true;
    frames.clear();
  }
}
