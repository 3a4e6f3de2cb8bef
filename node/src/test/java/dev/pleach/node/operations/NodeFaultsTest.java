package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a node process under system faults: termination signals, a full disk, corrupt files and an
 * unwritable directory.
 */
@Tag("integration")
class NodeFaultsTest {
  /** The maximum file size that simulates a full disk. */
  private static final int FILE_BYTES_MAX = 1 << 18;

  @TempDir private Path folder;

  private Path data() {
    return folder.resolve("data");
  }

  private NodeProcess start() {
    return start("auto");
  }

  private NodeProcess start(String store) {
    List<String> options = List.of("--no-p2p", "--metrics", "127.0.0.1:0", "--store", store);
    NodeProcess node = NodeProcess.start(data(), folder.resolve("node.log"), options);
    if (node.client().call("status", Json.node()).path("scopes").asInt() == 0) {
      node.client().call("database/create", Json.node("private", false));
      node.client().call("collection/create", Json.node("collection", "things"));
    }
    return node;
  }

  private static void insert(NodeProcess node, String id, String text) {
    node.client()
        .call(
            "doc/insert",
            Json.node("collection", "things", "document", Json.node("_id", id, "text", text)));
  }

  private static List<String> found(NodeProcess node) {
    List<String> ids = new ArrayList<>();
    node.client().stream(
        "doc/find",
        Json.node("collection", "things"),
        document -> ids.add(document.path("_id").asText()));
    return ids;
  }

  private int verify() {
    return CommandRun.execute("verify", "--data", data().toString());
  }

  @Tag("long")
  @Test
  void sigterm_duringWrites_stopsCleanlyAndKeepsAcknowledgedWrites() throws Exception {
    NodeProcess node = start();
    List<String> acknowledged = new ArrayList<>();
    CountDownLatch inProgress = new CountDownLatch(50);
    Thread writer =
        new Thread(
            () -> {
              try {
                for (int i = 0; ; i++) {
                  insert(node, "d" + i, "small");
                  acknowledged.add("d" + i);
                  inProgress.countDown();
                }
              } catch (RuntimeException nodeStopped) {
                // The node has stopped, as requested.
              }
            });
    writer.start();
    inProgress.await();
    assertThat(node.stop()).contains(0);
    writer.join();
    assertThat(verify()).isZero();
    try (NodeProcess restarted = start()) {
      assertThat(found(restarted)).containsAll(acknowledged);
    }
  }

  /** The node waits for a database server that accepts the connection and never responds. */
  @Tag("long")
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no SIGTERM")
  void sigterm_whileOpening_exitsWith143() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      server.setSoTimeout(120_000);
      String store =
          "postgres,url=jdbc:postgresql://127.0.0.1:" + server.getLocalPort() + "/pleach";
      Path log = folder.resolve("node.log");
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(List.of("-cp", System.getProperty("java.class.path"), "dev.pleach.node.Main"));
      command.addAll(List.of("start", "--no-p2p", "--data", data().toString(), "--store", store));
      Process node = new ProcessBuilder(command).redirectError(log.toFile()).start();
      try (Socket connection = server.accept()) {
        assertThat(connection.getInputStream().read()).isNotNegative();
        node.toHandle().destroy();
        assertThat(node.waitFor(2, TimeUnit.MINUTES)).isTrue();
        assertThat(node.exitValue()).isEqualTo(143);
        assertThat(log).content().contains("stopped by a signal before the node was up");
      } finally {
        node.destroyForcibly();
      }
    }
  }

  /**
   * A client that gets no response repeats its request. If the node had executed the first request,
   * the increment would be applied twice.
   */
  @Test
  @Tag("long")
  void sigterm_duringConcurrentIncrements_acknowledgesEveryExecutedRequest() throws Exception {
    NodeProcess node = start();
    insert(node, "counter", "");
    ObjectNode increment =
        Json.node(
            "collection",
            "things",
            "filter",
            Json.node("_id", "counter"),
            "update",
            Json.node("$inc", Json.node("times", 1)));
    AtomicInteger answered = new AtomicInteger();
    CountDownLatch inProgress = new CountDownLatch(200);
    Runnable counting =
        () -> {
          try {
            while (node.client().call("doc/update", increment).path("modifiedCount").asInt() == 1) {
              answered.incrementAndGet();
              inProgress.countDown();
            }
          } catch (RuntimeException nodeStopped) {
            // The request was not executed.
          }
        };
    List<Thread> clients = Stream.generate(() -> new Thread(counting)).limit(32).toList();
    clients.forEach(Thread::start);
    inProgress.await();
    assertThat(node.stop()).contains(0);
    for (Thread client : clients) {
      client.join();
    }
    try (NodeProcess restarted = start()) {
      JsonNode counter =
          restarted.client().call("doc/find", Json.node("collection", "things")).path("times");
      assertThat(counter.asInt()).isEqualTo(answered.get());
    }
  }

  /** A limit on the file size simulates a full disk and needs no root privileges. */
  @Test
  void fullDisk_isReported_keepsAcknowledgedWrites_andRecoversOnRestart() throws Exception {
    List<String> acknowledged = new ArrayList<>();
    try (NodeProcess node = start("rocksdb")) {
      limitFiles(node);
      String text = "x".repeat(20_000);
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 1_000; i++) {
                  insert(node, "d" + i, text);
                  acknowledged.add("d" + i);
                }
              })
          .isInstanceOf(Failures.FailedException.class)
          .hasMessageContaining("File too large");
      assertThat(acknowledged).isNotEmpty();
      assertThatThrownBy(() -> insert(node, "afterwards", "small"))
          .as("what failed once is never acknowledged later")
          .isInstanceOf(Failures.FailedException.class);
      assertThat(found(node)).as("the node still serves reads").containsAll(acknowledged);
      assertThat(node.stop()).isPresent();
    }
    assertThat(verify()).isZero();
    try (NodeProcess restarted = start()) {
      assertThat(found(restarted)).containsAll(acknowledged);
      insert(restarted, "afterwards", "small");
      assertThat(found(restarted)).contains("afterwards");
    }
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"sqlite, is full", "rocksdb, File too large"})
  void fullDisk_isInStatus_andWritesResumeWhenSpaceIsFree(String store, String reason)
      throws Exception {
    try (NodeProcess node = start(store)) {
      assertThat(status(node).has("writesRefused")).isFalse();
      limitFiles(node);
      String text = "x".repeat(20_000);
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 1_000; i++) {
                  insert(node, "d" + i, text);
                }
              })
          .isInstanceOf(Failures.FailedException.class);
      assertThat(status(node).path("writesRefused").asText()).contains(reason);
      OperatorClient operatorClient = OperatorClient.fromLog(folder.resolve("node.log"));
      assertThat(operatorClient.get("/health")).startsWith("503 writes_refused: ");
      List<String> before = found(node);
      limitFiles(node, "unlimited:");
      awaitInsert(node);
      operatorClient.await("/health", "200 ok");
      assertThat(operatorClient.get("/metrics"))
          .containsPattern("\npleach_write_errors_total [1-9]");
      assertThat(found(node)).containsAll(before).contains("afterwards");
      assertThat(status(node).has("writesRefused")).isFalse();
    }
    assertThat(verify()).isZero();
  }

  private static JsonNode status(NodeProcess node) {
    return node.client().call("status", Json.node());
  }

  private static void awaitInsert(NodeProcess node) {
    await("the node accepts a write")
        .untilAsserted(
            () ->
                assertThatCode(() -> insert(node, "afterwards", "small"))
                    .doesNotThrowAnyException());
  }

  private static void limitFiles(NodeProcess node) throws Exception {
    limitFiles(node, FILE_BYTES_MAX + ":"); // the soft limit, which any user may raise
  }

  private static void limitFiles(NodeProcess node, String bytes) throws Exception {
    String pid = Long.toString(node.pid());
    String limit = "--fsize=" + bytes;
    try {
      int exit = new ProcessBuilder("prlimit", "--pid", pid, limit).inheritIO().start().waitFor();
      assertThat(exit).isZero();
    } catch (IOException e) {
      abort("skipped: no prlimit (util-linux), so no limit on the length of files");
    }
  }

  @Tag("long")
  @Test
  void memoryStore_afterRestart_isEmpty() {
    List<String> options = List.of("--no-p2p", "--store", "memory");
    for (int i = 0; i < 2; i++) {
      try (NodeProcess node = NodeProcess.start(data(), folder.resolve("node.log"), options)) {
        JsonNode status = node.client().call("status", Json.node());
        assertThat(status.path("scopes").asInt()).isZero();
        node.client().call("database/create", Json.node("private", false));
      }
    }
  }

  @Test
  void start_unwritableDirectory_reportsPath() {
    Path nowhere = Path.of("/proc/pleach");
    assumeTrue(Files.isDirectory(Path.of("/proc/self")), "skipped: no /proc to fail to write to");
    CommandRun run = CommandRun.of("start", "--data", nowhere.toString());
    assertThat(run.commandMessages()).hasSize(1);
    assertThat(run.commandMessages().get(0)).contains(nowhere.toString());
    assertThat(run.exitCode()).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void verify_corruptByteInStore_failsWithOneLine() throws IOException {
    try (NodeProcess node = start("rocksdb")) {
      for (int i = 0; i < 20; i++) {
        insert(node, "d" + i, "text " + i);
      }
    }
    flipInTheMiddle(largestFile());
    CommandRun run = CommandRun.of("verify", "--data", data().toString());
    assertThat(run.exitCode()).as(run.messages()).isEqualTo(1);
    assertThat(run.commandMessages()).as(run.messages()).hasSizeLessThanOrEqualTo(1);
  }

  private Path largestFile() throws IOException {
    try (Stream<Path> files = Files.walk(data().resolve("store"))) {
      Optional<Path> largest =
          files
              .filter(
                  file ->
                      file.toString().endsWith(".log")
                          || file.toString().endsWith(".sst")
                          || file.toString().endsWith(".blob"))
              .max(Comparator.comparingLong(file -> file.toFile().length()));
      return largest.orElseThrow();
    }
  }

  private static void flipInTheMiddle(Path file) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      long middle = bytes.length() / 3;
      bytes.seek(middle);
      int old = bytes.read();
      bytes.seek(middle);
      bytes.write(old ^ 0x10);
    }
  }
}
