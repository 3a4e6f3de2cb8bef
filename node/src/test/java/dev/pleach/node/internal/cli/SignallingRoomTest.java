package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.adapter.webrtc.WebRtcTransports;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.SignalProcess;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.process.Pause;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests node processes that discover each other in a room of a {@code pleach signal} process and
 * replicate over WebRTC.
 */
@Timeout(900)
@Tag("integration")
class SignallingRoomTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final String TOPIC = "the hedge behind the house";
  private static final String THINGS = "things";
  private static final int LONG_CHARS = 250_000;
  private static final int WINDOWS_MAX = 24;
  private static final long WINDOW_MILLIS = 3_000;

  @TempDir private Path folder;
  private final List<AutoCloseable> resources = new ArrayList<>();

  @BeforeEach
  void needsWebRtc() {
    Optional<String> missing = WebRtcTransports.missing();
    assumeTrue(missing.isEmpty(), () -> "WebRTC skipped: " + missing.orElse(""));
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private SignalProcess startSignal(String... options) throws IOException {
    SignalProcess signal = new SignalProcess(folder.resolve("signal.log"), options);
    resources.add(signal);
    return signal;
  }

  private NodeProcess node(String name, String... options) {
    NodeProcess node =
        NodeProcess.start(folder.resolve(name), folder.resolve(name + ".log"), List.of(options));
    resources.add(node);
    return node;
  }

  private NodeProcess inRoom(String name, String... servers) {
    List<String> options = new ArrayList<>(List.of("--topic", TOPIC));
    for (String server : servers) {
      options.addAll(List.of("--signal", server));
    }
    return node(name, options.toArray(new String[0]));
  }

  private static JsonNode status(NodeProcess node) {
    return node.client().call("status", Json.node());
  }

  private static int connected(NodeProcess node) {
    return status(node).path("pools").path(0).path("connected").asInt();
  }

  private static void awaitEqual(NodeProcess... nodes) {
    for (NodeProcess node : nodes) {
      await("all in sync").atMost(TIMEOUT).until(() -> root(node).equals(root(nodes[0])));
    }
  }

  private static String root(NodeProcess node) {
    return status(node).path("stateRoot").asText();
  }

  private static String create(NodeProcess node) {
    String address =
        node.client().call("database/create", Json.node("private", false)).path("address").asText();
    node.client().call("collection/create", Json.node("collection", THINGS));
    return address;
  }

  private static void insert(NodeProcess node, String id, String text) {
    node.client()
        .call(
            "doc/insert",
            Json.node("collection", THINGS, "document", Json.node("_id", id, "text", text)));
  }

  private static List<String> ids(NodeProcess node) {
    List<String> ids = new ArrayList<>();
    node.client().stream(
        "doc/find",
        Json.node("collection", THINGS, "filter", Json.node()),
        document -> ids.add(document.path("_id").asText()));
    return ids;
  }

  private void join(String address, NodeProcess... nodes) {
    for (NodeProcess node : nodes) {
      node.client().call("database/join", Json.node("address", address));
    }
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void joinRoom_requiredTokenMissing_isLogged() throws Exception {
    Path key = Files.write(folder.resolve("signal.key"), new byte[32]);
    SignalProcess signal = startSignal("--key", key.toString());
    inRoom("alice", signal.url());
    await("the token error is logged")
        .atMost(TIMEOUT)
        .until(() -> log("alice").matches("(?s).*of --topic no. 1: [^\\n]*token.*"));
    assertThat(log("alice")).doesNotContain(TOPIC);
  }

  @Test
  void metrics_urlInFirstLine_servesMetrics() throws Exception {
    SignalProcess signal = startSignal("--metrics", "127.0.0.1:0");
    String counters = signal.firstLine().path("metrics").asText();
    try (InputStream text = URI.create(counters).toURL().openStream()) {
      assertThat(new String(text.readAllBytes(), StandardCharsets.UTF_8))
          .contains("pleach_signal_connections 0");
    }
    assertThat(signal.stop()).isZero();
  }

  private String log(String node) {
    try {
      return Files.readString(folder.resolve(node + ".log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The nodes converge and become idle. The nodes keep syncing after the server is killed. One node
   * leaves, edits offline, and returns after the server has restarted. That node then finds the
   * other nodes, which have reconnected automatically.
   */
  @Tag("long")
  @Test
  @Tag("extended")
  void threeNodes_convergeBecomeIdleAndSurviveServerRestart() throws Exception {
    SignalProcess first = startSignal();
    NodeProcess alice = inRoom("alice", first.url());
    NodeProcess bob = inRoom("bob", first.url());
    NodeProcess carol = inRoom("carol", first.url());
    join(create(alice), bob, carol);
    await("a full mesh").atMost(TIMEOUT).until(() -> connected(alice) == 2 && connected(bob) == 2);
    insert(alice, "a", "short");
    insert(alice, "long", "x".repeat(LONG_CHARS));
    awaitEqual(alice, bob, carol);
    for (NodeProcess node : List.of(alice, bob, carol)) {
      assertIdle(node);
    }

    first.kill();
    insert(bob, "without a server", "b");
    awaitEqual(alice, bob, carol);

    assertThat(carol.stop()).hasValue(0);
    NodeProcess alone = node("carol", "--no-p2p");
    insert(alone, "offline", "c");
    assertThat(alone.stop()).hasValue(0);
    insert(alice, "meanwhile", "a");

    SignalProcess second = startSignal("--listen", "127.0.0.1:" + first.port());
    NodeProcess back = inRoom("carol", second.url());
    await("carol has found both again").atMost(TIMEOUT).until(() -> connected(back) == 2);
    awaitEqual(alice, bob, back);
    for (NodeProcess node : List.of(alice, bob, back)) {
      assertThat(ids(node))
          .containsExactlyInAnyOrder("a", "long", "without a server", "offline", "meanwhile");
    }
    assertThat(second.stop()).as("exit code after SIGTERM").isZero();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void ywebrtc43_severalSignallingServers_anyOneIsEnough() throws Exception {
    SignalProcess dead = startSignal();
    dead.kill();
    SignalProcess alive = startSignal();
    NodeProcess alice = inRoom("alice", dead.url(), alive.url());
    NodeProcess bob = inRoom("bob", alive.url(), dead.url());
    join(create(alice), bob);
    insert(alice, "a", "short");
    awaitEqual(alice, bob);
  }

  /**
   * Asserts that a node is idle. Uses the minimum CPU usage of several time windows, because load
   * on the machine does not affect all windows.
   */
  private static void assertIdle(NodeProcess node) {
    double minimum = 1;
    for (int i = 0; i < WINDOWS_MAX && minimum >= 0.01; i++) {
      long cpu = node.cpuMillis();
      long from = System.nanoTime();
      Pause.millis(WINDOW_MILLIS);
      double millis = (System.nanoTime() - from) / 1e6;
      minimum = Math.min(minimum, (node.cpuMillis() - cpu) / millis);
    }
    System.err.printf("a node in sync: %.2f %% of a core%n", 100 * minimum);
    assertThat(minimum).as("fraction of a core while in sync").isLessThan(0.01);
  }
}
