package dev.pleach.adapter.libp2p;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.StreamHandler;
import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.port.PeerId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Benchmarks one connection on loopback, with the measurements of the design's table. The program
 * measures echo round trips of 64 bytes, throughput to a sink that acknowledges each MiB, streams
 * that are opened, echoed and closed, and the frames of the transport port. Results are comparable
 * only within one run.
 */
final class LoopbackBenchmark {
  private static final int ECHOES = 20_000;
  private static final int STREAMS = 3_000;
  private static final int SINK_MIB = 256;
  private static final int IN_FLIGHT_MIB = 4;
  private static final String SINK = "/pleach/test/sink/1";

  private LoopbackBenchmark() {}

  /** Runs the measurements three times. The first run is the warm-up. */
  public static void main(String[] arguments) throws Exception {
    try (TestNode alice = new TestNode(1, Libp2pOptions.defaults());
        TestNode bob = TestNode.started(2)) {
      bob.host.registerProtocol(link -> new StreamProtocol(Echo.ID, 9, 0, Echo::new));
      bob.host.registerProtocol(link -> new StreamProtocol(SINK, 9, 0, Sink::new));
      alice.transport.start(alice);
      TestNode.RecordedConnection toBob = alice.dial(bob);
      TestNode.RecordedConnection atBob = TestNode.await(bob.connected);
      Link link = alice.host.link(bob.id()).orElseThrow();
      for (int run = 1; run <= Integer.getInteger("runs", 3); run++) {
        report(
            run, "echo 64 B, round trips/s", ECHOES, () -> onStream(link, Echo.ID, PingPong::new));
        report(run, "sink, MiB/s", SINK_MIB, () -> onStream(link, SINK, BulkSender::new));
        report(run, "open+echo+close, streams/s", STREAMS, () -> open(link, STREAMS));
        report(run, "port: echo 64 B, round trips/s", ECHOES, () -> portEcho(toBob, atBob));
        report(run, "port: 64 KiB frames, MiB/s", SINK_MIB, () -> portSink(toBob, atBob));
      }
      if (arguments.length > 0) {
        measureAgainstJs(bob);
      }
    }
  }

  private interface Work {
    void run() throws Exception;
  }

  private static void report(int run, String label, int count, Work work) throws Exception {
    long start = System.nanoTime();
    work.run();
    double rate = count * 1e9 / (System.nanoTime() - start);
    System.out.printf(Locale.ROOT, "run %d  %-34s %10.0f%n", run, label, rate);
  }

  private interface HandlerFactory {
    StreamHandler create(MuxedStream stream, CompletableFuture<Boolean> done);
  }

  private static void onStream(Link link, String protocol, HandlerFactory factory)
      throws Exception {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    link.execute(() -> link.open(List.of(protocol), true, stream -> factory.create(stream, done)));
    done.get();
  }

  /**
   * Opens streams sequentially. Each stream is opened after both sides have closed the previous
   * one.
   */
  private static void open(Link link, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      StreamRecorder recorder = new StreamRecorder();
      CompletableFuture<Boolean> closed = new CompletableFuture<>();
      link.execute(
          () ->
              link.open(
                  List.of(Echo.ID),
                  true,
                  s -> new CloseNotifier(recorder.sendAndClose(s, new byte[64]), closed)));
      closed.get();
    }
  }

  private static void portEcho(
      TestNode.RecordedConnection senderEnd, TestNode.RecordedConnection receiverEnd)
      throws Exception {
    Thread echo =
        new Thread(
            () -> {
              try {
                for (int i = 0; i < ECHOES; i++) {
                  receiverEnd.connection.send(receiverEnd.nextFrame());
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    echo.start();
    for (int i = 0; i < ECHOES; i++) {
      senderEnd.connection.send(new byte[64]);
      senderEnd.nextFrame();
    }
    echo.join();
  }

  private static void portSink(
      TestNode.RecordedConnection senderEnd, TestNode.RecordedConnection receiverEnd)
      throws Exception {
    Thread sender =
        new Thread(
            () -> {
              try {
                for (int i = 0; i < SINK_MIB * 16; i++) {
                  if (!senderEnd.connection.send(new byte[65_533])) {
                    TestNode.await(senderEnd.writable);
                  }
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    sender.start();
    for (int i = 0; i < SINK_MIB * 16; i++) {
      receiverEnd.nextFrame();
    }
    sender.join();
    senderEnd.writable.clear();
  }

  /** Measures both directions against a js-libp2p peer. */
  private static void measureAgainstJs(TestNode ours) throws Exception {
    try (JsPeer js = JsPeer.start()) {
      Multiaddr address = Multiaddr.parse(js.address());
      Optional<PeerId> id = Optional.of(PeerId.parse(js.id()));
      Link link = TestNode.get(ours.host.dial(address, id));
      TestNode.await(js.events);
      for (int run = 1; run <= 2; run++) {
        report(
            run,
            "ours -> js: echo 64 B",
            5_000,
            () -> onStream(link, Echo.ID, LoopbackBenchmark::shortPingPong));
        report(run, "js -> ours: echo 64 B", 5_000, () -> jsEchoes(js, ours));
        report(
            run,
            "js -> ours -> js: echoed MiB/s",
            64,
            () ->
                js.run(
                    "echo",
                    "peer",
                    JsPeer.quoted(ours.id()),
                    "size",
                    "67108864",
                    "piece",
                    "65536"));
      }
    }
  }

  private static StreamHandler shortPingPong(MuxedStream stream, CompletableFuture<Boolean> done) {
    return new PingPong(stream, done, 5_000);
  }

  private static void jsEchoes(JsPeer js, TestNode ours) throws Exception {
    js.run("pingPong", "peer", JsPeer.quoted(ours.id()), "count", "5000");
  }

  /** Repeatedly sends 64 bytes and waits for their echo. */
  private static final class PingPong extends BaseHandler {
    private int remaining;
    private int missing;

    PingPong(MuxedStream stream, CompletableFuture<Boolean> done) {
      this(stream, done, ECHOES);
    }

    PingPong(MuxedStream stream, CompletableFuture<Boolean> done, int count) {
      super(stream, done);
      this.remaining = count;
    }

    @Override
    public void opened() {
      missing = 64;
      stream.write(ByteBuffer.wrap(new byte[64]));
    }

    @Override
    public void data(ByteBuffer bytes) {
      missing -= bytes.remaining();
      stream.consumed(bytes.remaining());
      if (missing == 0 && --remaining > 0) {
        opened();
      } else if (missing == 0) {
        stream.closeWrite();
        done.complete(true);
      }
    }
  }

  /** Sends messages of 64 KiB, with at most four MiB unacknowledged. */
  private static final class BulkSender extends BaseHandler {
    private int sent;
    private int acknowledgedMib;

    BulkSender(MuxedStream stream, CompletableFuture<Boolean> done) {
      super(stream, done);
    }

    @Override
    public void opened() {
      while (sent < SINK_MIB * 16 && sent < (acknowledgedMib + IN_FLIGHT_MIB) * 16) {
        sent++;
        stream.write(ByteBuffer.wrap(new byte[65_536]));
      }
    }

    @Override
    public void data(ByteBuffer bytes) {
      acknowledgedMib += bytes.remaining();
      stream.consumed(bytes.remaining());
      opened();
      if (acknowledgedMib == SINK_MIB) {
        stream.closeWrite();
        done.complete(true);
      }
    }
  }

  /** Discards all received bytes and responds with one byte per MiB. */
  private static final class Sink extends BaseHandler {
    private int received;

    Sink(MuxedStream stream) {
      super(stream, new CompletableFuture<>());
    }

    @Override
    public void data(ByteBuffer bytes) {
      int before = received >> 20;
      received += bytes.remaining();
      stream.consumed(bytes.remaining());
      if (received >> 20 > before) {
        stream.write(ByteBuffer.wrap(new byte[(received >> 20) - before]));
      }
    }
  }

  private static class BaseHandler implements StreamHandler {
    final MuxedStream stream;
    final CompletableFuture<Boolean> done;

    BaseHandler(MuxedStream stream, CompletableFuture<Boolean> done) {
      this.stream = stream;
      this.done = done;
    }

    @Override
    public void opened() {}

    @Override
    public void data(ByteBuffer bytes) {
      stream.consumed(bytes.remaining());
    }

    @Override
    public void remoteClosed() {
      stream.closeWrite();
    }

    @Override
    public void ended(String reason) {
      done.completeExceptionally(new IllegalStateException(reason));
    }
  }

  /** Completes a future when the other side has closed the stream. */
  private record CloseNotifier(StreamHandler handler, CompletableFuture<Boolean> closed)
      implements StreamHandler {
    @Override
    public void opened() throws WireFault {
      handler.opened();
    }

    @Override
    public void data(ByteBuffer bytes) throws WireFault {
      handler.data(bytes);
    }

    @Override
    public void remoteClosed() throws WireFault {
      handler.remoteClosed();
      closed.complete(true);
    }

    @Override
    public void ended(String reason) {
      handler.ended(reason);
      closed.completeExceptionally(new IllegalStateException(reason));
    }
  }
}
