package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.text.FailureReporter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a process that runs out of memory exits, and prints the cause and a remedy. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("integration")
class OutOfMemoryWatchdogTest {
  private static final String MESSAGE_PATTERN =
      "pleach: out of memory: \\d+ MiB are not enough\\..* PLEACH_OPTS=-Xmx\\d+m .*";

  @TempDir private Path folder;

  @Test
  void isOutOfMemory_clearedAfterLongTimeWithoutGc_isTrueOnlyIfHeapIsFull() {
    long max = 6L << 30;
    assertThat(OutOfMemoryWatchdog.isOutOfMemory(200, 40 << 20, max)).isFalse();
    assertThat(OutOfMemoryWatchdog.isOutOfMemory(200, max - (1 << 20), max)).isTrue();
    assertThat(OutOfMemoryWatchdog.isOutOfMemory(0, 40 << 20, max)).isTrue();
  }

  @Tag("long")
  @Test
  @Tag("extended")
  void sort_largerThanHeap_isRefusedAndLosesNoData() throws IOException {
    Path data = folder.resolve("data");
    Path log = folder.resolve("node.log");
    List<String> stored = new ArrayList<>();
    try (NodeProcess node =
        NodeProcess.start(List.of("-Xmx48m", "-XX:+UseSerialGC"), data, log, List.of("--no-p2p"))) {
      fill(node, stored);
      assertThatThrownBy(() -> sort(node)).hasMessageContaining("memory budget");
      assertThat(node.stop()).contains(0);
    }
    assertThat(Files.readAllLines(log)).noneMatch(line -> line.matches(MESSAGE_PATTERN));
    try (NodeProcess node = NodeProcess.start(data, log, List.of("--no-p2p"))) {
      List<String> found = new ArrayList<>();
      node.client().stream(
          "doc/find",
          Json.node("collection", "things"),
          document -> found.add(document.path("_id").asText()));
      assertThat(found).containsAll(stored);
    }
  }

  /**
   * Inserts documents that need about twice the heap. The inserts succeed because collections are
   * stored on disk.
   */
  private static void fill(NodeProcess node, List<String> stored) {
    String text = "x".repeat(250_000);
    node.client().call("database/create", Json.node("private", false));
    node.client().call("collection/create", Json.node("collection", "things"));
    for (int i = 0; i < 250; i++) {
      node.client()
          .call(
              "doc/insert",
              Json.node(
                  "collection", "things", "document", Json.node("_id", "d" + i, "text", text + i)));
      stored.add("d" + i);
    }
  }

  private static void sort(NodeProcess node) {
    node.client().stream(
        "doc/find",
        Json.node("collection", "things", "sort", Json.node("text", 1)),
        document -> {});
  }

  @Test
  void outOfMemoryError_swallowed_haltsProcess() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx40m",
                "-cp",
                System.getProperty("java.class.path"),
                ErrorSwallowingMain.class.getName())
            .start();
    try {
      String messages = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(messages.lines()).singleElement().asString().matches(MESSAGE_PATTERN);
      assertThat(process.waitFor()).isEqualTo(FailureReporter.OUT_OF_MEMORY);
    } finally {
      process.destroyForcibly();
    }
  }

  /** Causes the error in a pool thread whose result is never read, and then waits forever. */
  static final class ErrorSwallowingMain {
    private ErrorSwallowingMain() {}

    public static void main(String[] args) throws InterruptedException {
      OutOfMemoryWatchdog.start();
      CompletableFuture<byte[]> ignored =
          CompletableFuture.supplyAsync(() -> new byte[Integer.MAX_VALUE / 2]);
      new CountDownLatch(1).await();
      System.out.println(ignored);
    }
  }
}
