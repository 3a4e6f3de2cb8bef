package dev.pleach.testkit.tck;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the events of one connection and reports every violation of the rules for listener calls
 * (T3). All state is guarded by the lock of the contract monitor.
 */
final class Ear implements ConnectionListener {
  private static final String SERIAL = "T3: Calls to one listener are serial: ";
  private static final String LATE =
      "T3: closed is called exactly once at each end, and no call follows it: ";

  private final Witness witness;
  private final Connection connection;
  private final List<byte[]> frames = new ArrayList<>();
  private final List<String> running = new ArrayList<>();
  private boolean isConsuming = true;
  private boolean isOpen = true;
  private int unconsumedBytes;
  private long writables;
  private Runnable whileInFrame = () -> {};

  Ear(Witness witness, Connection connection) {
    this.witness = witness;
    this.connection = connection;
  }

  Connection connection() {
    return connection;
  }

  /** Sets an action that runs inside every later call of {@code frame}. */
  void whileInFrame(Runnable action) {
    synchronized (witness) {
      whileInFrame = action;
    }
  }

  @Override
  public void frame(byte[] frame) {
    enter("frame");
    boolean consumes;
    Runnable action;
    synchronized (witness) {
      frames.add(frame);
      unconsumedBytes += frame.length;
      consumes = isConsuming;
      action = whileInFrame;
      witness.hear();
    }
    action.run();
    if (consumes) {
      consumeBacklog();
    }
    leave("frame");
  }

  @Override
  public void writable() {
    enter("writable");
    synchronized (witness) {
      writables++;
      witness.hear();
    }
    leave("writable");
  }

  @Override
  public void closed(String reason) {
    enter("closed");
    synchronized (witness) {
      isOpen = false;
      witness.hear();
    }
    leave("closed");
  }

  private void enter(String call) {
    synchronized (witness) {
      if (!isOpen) {
        witness.breach(LATE + call + " was called after closed");
      }
      if (!running.isEmpty()) {
        witness.breach(SERIAL + call + " was called while " + running.get(0) + " was running");
      }
      running.add(call);
    }
  }

  private void leave(String call) {
    synchronized (witness) {
      running.remove(call);
    }
  }

  /** Stops calling {@code consumed}. */
  void stopConsuming() {
    synchronized (witness) {
      isConsuming = false;
    }
  }

  /** Calls {@code consumed} for all frames that have been received, and for all future frames. */
  void consumeAll() {
    synchronized (witness) {
      isConsuming = true;
    }
    consumeBacklog();
  }

  private void consumeBacklog() {
    int bytes;
    synchronized (witness) {
      bytes = unconsumedBytes;
      unconsumedBytes = 0;
    }
    if (bytes > 0) {
      connection.consumed(bytes);
    }
  }

  boolean isOpen() {
    synchronized (witness) {
      return isOpen;
    }
  }

  byte[] frame(int index) {
    synchronized (witness) {
      return frames.get(index);
    }
  }

  int frameCount() {
    synchronized (witness) {
      return frames.size();
    }
  }

  long writables() {
    synchronized (witness) {
      return writables;
    }
  }

  /** Sends the frames one by one, and waits whenever the connection is blocked. */
  void sendAll(List<byte[]> all) {
    for (byte[] frame : all) {
      long before = writables();
      if (!connection.send(frame.clone())) {
        witness.await(
            "call of writable for the sender, though its frames are consumed",
            () -> writables() > before || !isOpen());
        Check.that(isOpen(), "the connection ended while frames were sent");
      }
    }
  }

  /**
   * Waits for the sent frames to arrive, starting at the given index of the received frames, and
   * compares each frame on arrival.
   */
  void expect(List<byte[]> sent, int from) {
    int[] right = new int[1];
    witness.await(
        () -> "frame after " + right[0] + " of " + sent.size(),
        () -> {
          while (right[0] < sent.size() && from + right[0] < frames.size()) {
            Frames.compare(sent, right[0], frames.get(from + right[0]));
            right[0]++;
          }
          Check.that(
              isOpen || right[0] == sent.size(),
              "the connection ended after " + right[0] + " of " + sent.size() + " frames");
          return right[0] == sent.size();
        });
  }
}
