package dev.pleach.adapter.libp2p.internal.stream;

import dev.pleach.adapter.libp2p.internal.bytes.ByteQueue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;

/**
 * Transfers bytes between two {@link ProtocolStack}s on one thread, without a socket. The bytes are
 * split and merged at random positions that derive from one seed. The clock advances only when the
 * test advances it.
 */
final class FragmentingPipe {
  private final ProtocolStack left;
  private final ProtocolStack right;
  private final Random random;
  private final ByteQueue toRight = new ByteQueue();
  private final ByteQueue toLeft = new ByteQueue();
  private final byte[] scratch = new byte[ProtocolStack.POLL_BYTES_MAX];
  private final int fragmentMax;
  private long millis;
  private long transferredBytes;

  FragmentingPipe(ProtocolStack left, ProtocolStack right, long seed, int fragmentMax) {
    this.left = left;
    this.right = right;
    this.random = new Random(seed);
    this.fragmentMax = fragmentMax;
  }

  /** Returns the number of bytes transferred so far, in both directions together. */
  long transferredBytes() {
    return transferredBytes;
  }

  /** Transfers bytes until neither side has anything to send. Fails instead of looping forever. */
  void runUntilIdle() {
    for (int round = 0; step(); round++) {
      if (round > 10_000_000) {
        throw new AssertionError("the two sides never become idle");
      }
    }
  }

  /** Transfers one fragment in one direction. Returns false if no bytes are in transit. */
  boolean step() {
    poll(left, toRight);
    poll(right, toLeft);
    if (toLeft.isEmpty() && toRight.isEmpty()) {
      return false;
    }
    boolean rightwards = toLeft.isEmpty() || !toRight.isEmpty() && random.nextBoolean();
    deliver(rightwards ? toRight : toLeft, rightwards ? right : left);
    return true;
  }

  private void poll(ProtocolStack from, ByteQueue to) {
    // Like a socket, the pipe has a small buffer and accepts no more bytes when it is full.
    while (to.size() < 256 * 1024) {
      int count = from.poll(scratch);
      if (count == 0) {
        return;
      }
      to.add(ByteBuffer.wrap(Arrays.copyOf(scratch, count)));
    }
  }

  private void deliver(ByteQueue from, ProtocolStack to) {
    int size = (int) Math.min(from.size(), 1 + random.nextInt(fragmentMax));
    transferredBytes += size;
    to.receive(ByteBuffer.wrap(from.take(size)), millis);
  }

  /**
   * Advances the clock in steps of a quarter second, and transfers all pending bytes after each
   * step.
   */
  void advanceTime(long duration) {
    long end = millis + duration;
    while (millis < end) {
      millis = Math.min(end, millis + 250);
      left.tick(millis);
      right.tick(millis);
      runUntilIdle();
    }
  }

  long millis() {
    return millis;
  }
}
