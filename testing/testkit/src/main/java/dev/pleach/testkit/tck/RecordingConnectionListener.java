package dev.pleach.testkit.tck;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the events of one connection and reports every violation of the rules for listener calls
 * (T3). All state is guarded by the lock of the contract monitor.
 */
final class RecordingConnectionListener implements ConnectionListener {
  private static final String SERIAL_RULE = "T3: Calls to one listener are serial: ";
  private static final String CLOSED_RULE =
      "T3: closed is called exactly once at each end, and no call follows it: ";

  private final ContractMonitor monitor;
  private final Connection connection;
  private final List<byte[]> frames = new ArrayList<>();
  private final List<String> runningCalls = new ArrayList<>();
  private boolean isConsuming = true;
  private boolean isOpen = true;
  private int unconsumedBytes;
  private long writableCount;
  private Runnable frameAction = () -> {};

  RecordingConnectionListener(ContractMonitor monitor, Connection connection) {
    this.monitor = monitor;
    this.connection = connection;
  }

  Connection connection() {
    return connection;
  }

  /** Sets an action that runs inside every later call of {@code frame}. */
  void setFrameAction(Runnable action) {
    synchronized (monitor) {
      frameAction = action;
    }
  }

  @Override
  public void frame(byte[] frame) {
    enter("frame");
    boolean consumes;
    Runnable action;
    synchronized (monitor) {
      frames.add(frame);
      unconsumedBytes += frame.length;
      consumes = isConsuming;
      action = frameAction;
      monitor.recordEvent();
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
    synchronized (monitor) {
      writableCount++;
      monitor.recordEvent();
    }
    leave("writable");
  }

  @Override
  public void closed(String reason) {
    enter("closed");
    synchronized (monitor) {
      isOpen = false;
      monitor.recordEvent();
    }
    leave("closed");
  }

  private void enter(String call) {
    synchronized (monitor) {
      if (!isOpen) {
        monitor.recordViolation(CLOSED_RULE + call + " was called after closed");
      }
      if (!runningCalls.isEmpty()) {
        monitor.recordViolation(
            SERIAL_RULE + call + " was called while " + runningCalls.get(0) + " was running");
      }
      runningCalls.add(call);
    }
  }

  private void leave(String call) {
    synchronized (monitor) {
      runningCalls.remove(call);
    }
  }

  /** Stops calling {@code consumed}. */
  void stopConsuming() {
    synchronized (monitor) {
      isConsuming = false;
    }
  }

  /** Calls {@code consumed} for all frames that have been received, and for all future frames. */
  void consumeAll() {
    synchronized (monitor) {
      isConsuming = true;
    }
    consumeBacklog();
  }

  private void consumeBacklog() {
    int bytes;
    synchronized (monitor) {
      bytes = unconsumedBytes;
      unconsumedBytes = 0;
    }
    if (bytes > 0) {
      connection.consumed(bytes);
    }
  }

  boolean isOpen() {
    synchronized (monitor) {
      return isOpen;
    }
  }

  byte[] frame(int index) {
    synchronized (monitor) {
      return frames.get(index);
    }
  }

  int frameCount() {
    synchronized (monitor) {
      return frames.size();
    }
  }

  long writableCount() {
    synchronized (monitor) {
      return writableCount;
    }
  }

  /** Sends the frames one by one, and waits whenever the connection is blocked. */
  void sendAll(List<byte[]> all) {
    for (byte[] frame : all) {
      long before = writableCount();
      if (!connection.send(frame.clone())) {
        monitor.await(
            "call of writable for the sender, though its frames are consumed",
            () -> writableCount() > before || !isOpen());
        ContractAssertions.assertTrue(isOpen(), "the connection ended while frames were sent");
      }
    }
  }

  /**
   * Waits for the sent frames to arrive, starting at the given index of the received frames, and
   * compares each frame on arrival.
   */
  void awaitFrames(List<byte[]> sent, int from) {
    int[] matched = new int[1];
    monitor.await(
        () -> "frame after " + matched[0] + " of " + sent.size(),
        () -> {
          while (matched[0] < sent.size() && from + matched[0] < frames.size()) {
            FrameAssertions.assertNextFrame(sent, matched[0], frames.get(from + matched[0]));
            matched[0]++;
          }
          ContractAssertions.assertTrue(
              isOpen || matched[0] == sent.size(),
              "the connection ended after " + matched[0] + " of " + sent.size() + " frames");
          return matched[0] == sent.size();
        });
  }
}
