package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.adapter.webrtc.internal.jvm.NativeLibrary;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that repeatedly joining and leaving leaks no threads, file descriptors or live connections.
 */
@Timeout(600)
@Tag("integration")
@Tag("extended")
class ResourceLeakTest {
  private static final int ROUNDS = 100;
  private static final List<String> KINDS = List.of("unused", "bare", "port");
  private static final WebRtcOptions SHORT_LINGER =
      WebRtcOptions.defaults().withLimit(WebRtcOptions.Limit.LINGER_MILLIS_MAX, 100);

  @BeforeEach
  void needsWebRtc() {
    WebRtcAssumptions.assumeAvailable();
  }

  @Test
  void hundredJoinsAndLeaves_leakNoThreadsOrDescriptors() {
    Path self = Path.of("/proc/self");
    assumeTrue(Files.exists(self.resolve("fd")), "skipped: no /proc to count in");
    FakeSignallingServer hub = new FakeSignallingServer();
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), SHORT_LINGER)) {
      joinAndLeave(alice, hub, 20);
      int threads = count(self.resolve("task"));
      int descriptors = count(self.resolve("fd"));
      joinAndLeave(alice, hub, ROUNDS);
      alice.await("all connections closed", () -> alice.closed == ROUNDS + 20);
      // The number of pool threads varies. A leak of one thread in ten rounds would still be
      // detected.
      awaitAtMost(threads + ROUNDS / 10, self.resolve("task"));
      awaitAtMost(descriptors + ROUNDS / 10, self.resolve("fd"));
    }
  }

  @Test
  void nativeFactory_acquiredAndReleased_leaksNoThreads() {
    Path self = Path.of("/proc/self");
    assumeTrue(Files.exists(self.resolve("task")), "skipped: no /proc to count in");
    int threads = count(self.resolve("task"));
    for (int i = 0; i < 50; i++) {
      NativeLibrary.acquireFactory();
      NativeLibrary.releaseFactory();
    }
    awaitAtMost(threads + 10, self.resolve("task"));
  }

  private static void joinAndLeave(RecordingPeer alice, FakeSignallingServer hub, int rounds) {
    for (int i = 0; i < rounds; i++) {
      try (RecordingPeer bob = new RecordingPeer(2, List.of(hub), SHORT_LINGER)) {
        bob.connect(alice);
      }
    }
  }

  private static void awaitAtMost(int limit, Path folder) {
    await()
        .untilAsserted(
            () -> assertThat(count(folder)).as(folder.toString()).isLessThanOrEqualTo(limit));
  }

  private static int count(Path folder) {
    try (var entries = Files.list(folder)) {
      return (int) entries.count();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * The native library frees neither a peer connection nor its descriptions before the process
   * ends. That defect of the library is the only leak. Channels, observers and everything that the
   * transport adds are freed.
   */
  @Test
  @Tag("long")
  void closedConnections_keepNoMoreMemoryThanTheBareLibrary() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/self/status")), "skipped: no /proc to look into");
    Process process =
        ChildJvm.start(
            NativeMemoryProbe.class,
            List.of("-Xms64m", "-Xmx64m", "-XX:+AlwaysPreTouch", "-XX:+UseSerialGC", "-Xint"),
            Map.of("MALLOC_ARENA_MAX", "1")); // Otherwise each thread retains its own malloc arena.
    Map<String, Double> kibibytes = new HashMap<>();
    try (BufferedReader out = process.inputReader()) {
      out.lines()
          .map(line -> line.split(" "))
          .filter(parts -> parts.length == 2 && KINDS.contains(parts[0]))
          .forEach(parts -> kibibytes.put(parts[0], Double.parseDouble(parts[1])));
    }
    System.err.println("KiB retained for each end of a closed connection: " + kibibytes);
    assertThat(kibibytes).containsOnlyKeys(KINDS);
    assertThat(kibibytes.get("port")).isLessThan(kibibytes.get("bare") + 15);
  }
}
