package dev.pleach.adapter.webrtc;

import dev.pleach.adapter.webrtc.internal.channel.DataConnection;
import dev.pleach.adapter.webrtc.internal.jvm.NativePeerConnection;
import dev.pleach.adapter.webrtc.internal.room.DataChannelTransport;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Benchmarks one connection between two peers in this process. The program measures round trips of
 * 64 bytes and one-way throughput, alternately for the bare native library and for the transport.
 * Results are comparable only within one run.
 */
final class ConnectionBenchmark {
  private static final int ECHOES = Integer.getInteger("echoes", 10_000);
  private static final int MEBIBYTES = Integer.getInteger("mib", 128);

  private ConnectionBenchmark() {}

  /** Runs the measurements three times. The first run is the warm-up. */
  public static void main(String[] arguments) throws Exception {
    try (NativePair bare = new NativePair();
        TransportPair port = new TransportPair()) {
      for (int run = 1; run <= Integer.getInteger("runs", 3); run++) {
        report(run, "bare: echo 64 B, round trips/s", ECHOES, bare::echo);
        report(run, "port: echo 64 B, round trips/s", ECHOES, port::echo);
        report(run, "bare: 16 KiB messages, MiB/s", MEBIBYTES, () -> bare.sendBulk(16_384));
        report(run, "bare: 64 KiB messages, MiB/s", MEBIBYTES, () -> bare.sendBulk(65_536));
        report(run, "port: 64 KiB frames, MiB/s", MEBIBYTES, port::sendBulk);
      }
    }
    System.exit(0);
  }

  private interface Work {
    void run() throws Exception;
  }

  private static void report(int run, String label, int count, Work work) throws Exception {
    long start = System.nanoTime();
    work.run();
    double rate = count * 1e9 / (System.nanoTime() - start);
    System.out.printf(Locale.ROOT, "run %d  %-34s %10.1f%n", run, label, rate);
  }

  /** Two native peer connections whose messages are handled directly on the native thread. */
  private static final class NativePair implements AutoCloseable {
    private final ExecutorService loop = Executors.newSingleThreadExecutor();
    private final Semaphore open = new Semaphore(0);
    private final Semaphore received = new Semaphore(0);
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean echoes = true;
    private final End first = new End(true, message -> received.release());
    private final End second = new End(false, this::onRequest);
    private final NativePeerConnection one = first.peer;
    private final NativePeerConnection other = second.peer;

    NativePair() throws InterruptedException {
      loop.execute(() -> first.offer(second));
      open.acquire(2);
    }

    private void onRequest(byte[] message) {
      bytes.addAndGet(message.length);
      if (echoes) {
        boolean unused = other.send(message);
      }
    }

    void echo() throws InterruptedException {
      echoes = true;
      for (int i = 0; i < ECHOES; i++) {
        boolean unused = one.send(new byte[64]);
        received.acquire();
      }
    }

    void sendBulk(int length) {
      echoes = false;
      bytes.set(0);
      long goal = (long) MEBIBYTES << 20;
      for (long sent = 0; sent < goal; sent += length) {
        while (one.buffered() > 1 << 20) {
          Thread.onSpinWait();
        }
        boolean unused = one.send(new byte[length]);
      }
      while (bytes.get() < goal) {
        Thread.onSpinWait();
      }
    }

    @Override
    public void close() {
      one.close();
      other.close();
      loop.shutdown();
    }

    private final class End extends NativeEndpoint {
      private final Consumer<byte[]> messages;

      End(boolean offers, Consumer<byte[]> messages) {
        super(offers, loop);
        this.messages = messages;
      }

      @Override
      public void channelOpen() {
        open.release();
      }

      @Override
      public void message(byte[] message) {
        messages.accept(message);
      }
    }
  }

  /** Two connected transports. */
  private static final class TransportPair implements AutoCloseable {
    private final FakeSignallingServer hub = new FakeSignallingServer();
    private final Semaphore received = new Semaphore(0);
    private final Semaphore writable = new Semaphore(0);
    private final AtomicLong bytes = new AtomicLong();
    private final DataChannelTransport one = transport(1);
    private final DataChannelTransport other = transport(2);
    private volatile Connection diallerSide;
    private volatile Connection acceptorSide;
    private volatile boolean echoes = true;

    TransportPair() {
      one.start(connection -> listener(diallerSide = connection, this::onEcho));
      other.start(connection -> listener(acceptorSide = connection, this::onRequest));
      one.dial(other.listenAddresses().get(0)).toCompletableFuture().join();
    }

    private DataChannelTransport transport(int number) {
      return RecordingPeer.transport(
          RecordingPeer.key(number),
          WebRtcOptions.defaults().withListen(new PeerAddress("/pleach-room/figures")),
          List.of(hub),
          System.out::println);
    }

    private ConnectionListener listener(Connection connection, Consumer<byte[]> frames) {
      return new ConnectionListener() {
        @Override
        public void frame(byte[] frame) {
          connection.consumed(frame.length);
          frames.accept(frame);
        }

        @Override
        public void writable() {
          writable.release();
        }

        @Override
        public void closed(String reason) {}
      };
    }

    private void onEcho(byte[] frame) {
      received.release();
    }

    private void onRequest(byte[] frame) {
      bytes.addAndGet(frame.length);
      if (echoes) {
        acceptorSide.send(frame);
      }
    }

    void echo() throws InterruptedException {
      echoes = true;
      for (int i = 0; i < ECHOES; i++) {
        diallerSide.send(new byte[64]);
        received.acquire();
      }
    }

    void sendBulk() throws InterruptedException {
      echoes = false;
      bytes.set(0);
      long goal = (long) MEBIBYTES << 20;
      writable.drainPermits();
      for (long sent = 0; sent < goal; sent += DataConnection.FRAME_BYTES_MAX) {
        if (!diallerSide.send(new byte[DataConnection.FRAME_BYTES_MAX])) {
          writable.acquire();
        }
      }
      while (bytes.get() < goal) {
        Thread.onSpinWait();
      }
    }

    @Override
    public void close() {
      one.close();
      other.close();
    }
  }
}
