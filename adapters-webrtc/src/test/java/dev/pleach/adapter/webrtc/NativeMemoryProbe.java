package dev.pleach.adapter.webrtc;

import dev.onvoid.webrtc.RTCConfiguration;
import dev.pleach.adapter.webrtc.internal.jvm.NativeLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/**
 * A program that measures how much memory is retained for each end of a connection that was opened
 * and closed. It measures three cases: {@code unused} is idle peer connections of the native
 * library, {@code bare} is two such connections with an open channel, and {@code port} is two
 * transports. Run it with a fixed, pre-touched heap and in interpreted mode, so that only native
 * memory grows.
 */
final class NativeMemoryProbe {
  private static final int ROUNDS = 50;
  private static final WebRtcOptions SHORT_LINGER =
      WebRtcOptions.defaults().withLimit(WebRtcOptions.Limit.LINGER_MILLIS_MAX, 50);

  private final ExecutorService loop = Executors.newSingleThreadExecutor();
  private final FakeSignallingServer hub = new FakeSignallingServer();

  private NativeMemoryProbe() {}

  /** Prints one line for each case, with its name and the retained KiB. */
  public static void main(String[] arguments) throws Exception {
    NativeMemoryProbe memory = new NativeMemoryProbe();
    memory.report("unused", memory::unused);
    memory.report("bare", memory::bare);
    try (RecordingPeer alice = new RecordingPeer(1, List.of(memory.hub), SHORT_LINGER)) {
      memory.report("port", () -> memory.port(alice));
    }
    System.exit(0);
  }

  private interface Round {
    void run() throws Exception;
  }

  private void report(String name, Round round) throws Exception {
    for (int i = 0; i < ROUNDS; i++) {
      round.run();
    }
    long before = residentKibibytes();
    for (int i = 0; i < ROUNDS; i++) {
      round.run();
    }
    double each = (residentKibibytes() - before) / (2.0 * ROUNDS);
    System.out.println(name + " " + String.format(Locale.ROOT, "%.1f", each));
  }

  private static long residentKibibytes() throws IOException {
    return Files.readAllLines(Path.of("/proc/self/status")).stream()
        .filter(line -> line.startsWith("VmRSS"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .findFirst()
        .orElseThrow();
  }

  private void unused() {
    for (int i = 0; i < 2; i++) {
      NativeLibrary.acquireFactory()
          .createPeerConnection(new RTCConfiguration(), candidate -> {})
          .close();
    }
  }

  private void bare() throws InterruptedException {
    Semaphore open = new Semaphore(0);
    End first = new End(true, open);
    End second = new End(false, open);
    loop.execute(() -> first.offer(second));
    open.acquire(2);
    CompletableFuture.runAsync(first.peer::close, loop).thenRun(second.peer::close).join();
  }

  private void port(RecordingPeer alice) {
    try (RecordingPeer bob = new RecordingPeer(2, List.of(hub), SHORT_LINGER)) {
      bob.connect(alice);
    }
  }

  private final class End extends NativeEndpoint {
    private final Semaphore open;

    End(boolean offers, Semaphore open) {
      super(offers, loop);
      this.open = open;
    }

    @Override
    public void channelOpen() {
      open.release();
    }
  }
}
