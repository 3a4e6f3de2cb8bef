package dev.pleach.adapter.webrtc.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.webrtc.RecordingPeer;
import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.internal.eventloop.TransportLoop;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.TransportListener;
import dev.pleach.port.support.Lane;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import org.junit.jupiter.api.Test;

/** Tests the framing and flow control of {@link DataConnection} without a real data channel. */
class DataConnectionTest implements DataConnection.Owner, TransportLoop, TransportListener {
  private final List<byte[]> sent = new ArrayList<>();
  private final List<byte[]> received = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();
  private final List<Runnable> pendingTasks = new ArrayList<>();
  private final List<String> closeReasons = new CopyOnWriteArrayList<>();
  private long buffered;
  private final DataConnection connection =
      new DataConnection(
          RecordingPeer.id(2),
          true,
          this,
          new Lane(Runnable::run, e -> faults.add(String.valueOf(e))),
          WebRtcOptions.defaults());

  private void authenticate() {
    connection.message(new byte[] {DataConnection.PROOF});
    connection.report(this, () -> {});
  }

  private static byte[] lastFragment(int bytes) {
    byte[] message = new byte[bytes + 1];
    message[0] = DataConnection.LAST;
    return message;
  }

  @Test
  void frameBeforeTheProof_isRefused() {
    connection.message(lastFragment(1));
    assertThat(faults).containsExactly("a message before the proof");
    connection.message(new byte[] {DataConnection.PROOF});
    assertThat(faults).hasSize(1);
    assertThat(received).isEmpty();
  }

  @Test
  void rx9125_closedMessageSet() {
    for (byte[] bad :
        List.of(
            new byte[] {DataConnection.PROOF},
            new byte[0],
            new byte[] {77},
            new byte[] {DataConnection.LAST},
            new byte[] {DataConnection.PART},
            new byte[] {DataConnection.CREDIT, 0, 0, 1},
            new byte[] {DataConnection.CREDIT, -1, 0, 0, 0})) {
      DataConnectionTest fresh = new DataConnectionTest();
      fresh.authenticate();
      fresh.connection.message(bad);
      assertThat(fresh.faults).as(ByteBuffer.wrap(bad).toString()).hasSize(1);
    }
  }

  @Test
  void rx_chunkCountCapped() {
    authenticate();
    byte[] part = lastFragment(16_383);
    part[0] = DataConnection.PART;
    for (int i = 0; i < 4; i++) {
      connection.message(part.clone());
    }
    assertThat(faults).isEmpty();
    connection.message(new byte[] {DataConnection.LAST, 1});
    assertThat(faults).containsExactly("a frame that is empty or too long");
  }

  @Test
  void frameOfTinyFragments_allocatesLinearMemory() {
    authenticate();
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getThreadAllocatedBytes(Thread.currentThread().getId());
    byte[] part = {DataConnection.PART, 7};
    for (int i = 1; i < DataConnection.FRAME_BYTES_MAX; i++) {
      connection.message(part);
    }
    connection.message(new byte[] {DataConnection.LAST, 8});
    assertThat(received).hasSize(1);
    assertThat(received.get(0)).hasSize(DataConnection.FRAME_BYTES_MAX).startsWith(7).endsWith(8);
    assertThat(threads.getThreadAllocatedBytes(Thread.currentThread().getId()) - before)
        .isLessThan(20L * DataConnection.FRAME_BYTES_MAX);
  }

  @Test
  void floodOfCredits_schedulesOneTask() {
    authenticate();
    pendingTasks.clear();
    for (int i = 0; i < 1_000; i++) {
      connection.message(new byte[] {DataConnection.CREDIT, 0, 0, 0, 0});
    }
    assertThat(pendingTasks).hasSize(1);
    runPendingTasks();
    connection.message(new byte[] {DataConnection.CREDIT, 0, 0, 0, 1});
    assertThat(pendingTasks).hasSize(1);
    assertThat(faults).isEmpty();
  }

  @Test
  void framesBeyondTheWindow_areRefused() {
    authenticate();
    int window = WebRtcOptions.Limit.UNCONSUMED_BYTES_MAX.preset();
    int fits = window / (65_000 + 64);
    for (int i = 0; i < fits; i++) {
      connection.message(lastFragment(65_000));
    }
    assertThat(faults).isEmpty();
    connection.message(lastFragment(65_000));
    assertThat(faults).hasSize(1);
    assertThat(received).hasSize(fits);
  }

  @Test
  void consumed_grantsCreditInBatches() {
    authenticate();
    for (int i = 0; i < 20; i++) {
      connection.message(lastFragment(60_000));
      connection.consumed(30_000);
      connection.consumed(30_000);
    }
    long granted =
        sent.stream()
            .filter(message -> message[0] == DataConnection.CREDIT)
            .mapToLong(message -> ByteBuffer.wrap(message).getInt(1))
            .sum();
    assertThat(granted)
        .isEqualTo(18 * 60_064L); // The first batch that exceeds a quarter of the window.
  }

  @Test
  void send_pausesAtWindowAndBufferLimits() {
    authenticate();
    byte[] frame = new byte[60_000];
    for (int i = 0; i < 10; i++) {
      connection.send(frame.clone());
    }
    long first = bytesSent();
    assertThat(first).isBetween(200_000L, DataConnectionTest.WINDOW);
    buffered = 2 << 20;
    credit(10 << 20);
    runPendingTasks();
    assertThat(bytesSent() - first).as("until the buffered amount is checked").isLessThan(400_000);
    buffered = 0;
    runPendingTasks();
    runPendingTasks();
    assertThat(bytesSent()).isGreaterThan(600_000);
  }

  @Test
  void send_usesArrayOfExactLength() {
    authenticate();
    credit(1 << 20);
    connection.send(new byte[] {1, 2, 3});
    assertThat(sent.get(sent.size() - 1)).containsExactly(DataConnection.LAST, 1, 2, 3);
  }

  @Test
  void closeMessage_laterFramesAreIgnored() {
    authenticate();
    connection.message(new byte[] {DataConnection.CLOSE});
    connection.message(lastFragment(3));
    runPendingTasks();
    connection.close("again");
    assertThat(closeReasons).containsExactly("closed by the other end");
    assertThat(received).isEmpty();
  }

  /**
   * The other end has finished the handshake and sends data, while this end is still in the
   * handshake.
   */
  @Test
  void rx9125_requestBeforeHandshake() {
    connection.message(new byte[] {DataConnection.PROOF});
    connection.message(new byte[] {DataConnection.LAST, 1});
    connection.message(new byte[] {DataConnection.PART, 2});
    assertThat(received).isEmpty();
    connection.report(this, () -> received.add(new byte[] {9}));
    connection.message(new byte[] {DataConnection.LAST, 3});
    assertThat(received).containsExactly(new byte[] {9}, new byte[] {1}, new byte[] {2, 3});
  }

  /** The thread that has just closed the old connection goes on to report its replacement. */
  @Test
  void close_onTwoThreads_notificationIsQueuedWhenEitherReturns() throws Exception {
    for (int i = 0; i < 20; i++) {
      DataConnectionTest fresh = new DataConnectionTest();
      fresh.authenticate();
      for (int frame = 0; frame < 50_000; frame++) {
        fresh.connection.send(
            new byte[1]); // Most frames stay queued, so discarding them takes a while.
      }
      CyclicBarrier start = new CyclicBarrier(2);
      Thread other =
          new Thread(
              () -> {
                awaitBarrier(start);
                fresh.connection.finish("closed by the other end", false);
              });
      other.start();
      awaitBarrier(start);
      fresh.connection.close("replaced");
      int closeCount = fresh.closeReasons.size();
      other.join();
      assertThat(closeCount).as("round " + i).isEqualTo(1);
    }
  }

  private static void awaitBarrier(CyclicBarrier barrier) {
    try {
      barrier.await();
    } catch (InterruptedException | BrokenBarrierException e) {
      throw new AssertionError(e);
    }
  }

  private static final long WINDOW = 300_000;

  private void credit(int bytes) {
    connection.message(
        ByteBuffer.allocate(5).put((byte) DataConnection.CREDIT).putInt(bytes).array());
    runPendingTasks();
  }

  private void runPendingTasks() {
    List<Runnable> due = List.copyOf(pendingTasks);
    pendingTasks.clear();
    due.forEach(Runnable::run);
  }

  private long bytesSent() {
    return sent.stream().mapToLong(message -> message.length).sum();
  }

  @Override
  public int verifyProof(byte[] proof) {
    return (int) WINDOW;
  }

  @Override
  public void onAuthenticated() {}

  @Override
  public boolean send(byte[] message) {
    sent.add(message);
    return true;
  }

  @Override
  public long buffered() {
    return buffered;
  }

  @Override
  public TransportLoop loop() {
    return this;
  }

  @Override
  public void execute(Runnable task) {
    pendingTasks.add(task);
  }

  @Override
  public void after(int millis, Runnable task) {
    pendingTasks.add(task);
  }

  @Override
  public void onEnded(boolean sendClose) {}

  @Override
  public void fault(String reason) {
    faults.add(reason);
  }

  @Override
  public ConnectionListener connected(Connection established) {
    return new ConnectionListener() {
      @Override
      public void frame(byte[] frame) {
        received.add(frame);
      }

      @Override
      public void writable() {}

      @Override
      public void closed(String reason) {
        closeReasons.add(reason);
      }
    };
  }
}
