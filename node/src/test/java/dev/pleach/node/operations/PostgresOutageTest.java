package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node whose PostgreSQL server is stopped and restarted. */
@Tag("integration")
@Tag("extended")
class PostgresOutageTest {
  @TempDir private Path folder;
  private int port;

  @BeforeEach
  void choosePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
  }

  private EmbeddedPostgres startServer() {
    try {
      return EmbeddedPostgres.builder()
          .setServerConfig("fsync", "on")
          .setPort(port)
          .setDataDirectory(folder.resolve("server"))
          .setCleanDataDirectory(false)
          .start();
    } catch (IOException | RuntimeException e) {
      return abort("PostgreSQL cannot be started on this machine: " + e);
    }
  }

  private NodeProcess startNode() {
    String url = "jdbc:postgresql://localhost:" + port + "/postgres?user=postgres";
    return NodeProcess.start(
        folder.resolve("data"),
        folder.resolve("node.log"),
        List.of("--no-p2p", "--metrics", "127.0.0.1:0", "--store", "postgres,url=" + url));
  }

  private static void insert(NodeProcess node, String id) {
    JsonNode document = Json.node("_id", id);
    node.client().call("doc/insert", Json.node("collection", "things", "document", document));
  }

  private static CompletableFuture<Void> insertLater(NodeProcess node, String id) {
    return CompletableFuture.runAsync(() -> insert(node, id));
  }

  private static List<String> found(NodeProcess node) {
    List<String> ids = new ArrayList<>();
    node.client().stream(
        "doc/find",
        Json.node("collection", "things"),
        document -> ids.add(document.path("_id").asText()));
    return ids;
  }

  private static JsonNode status(NodeProcess node) {
    return node.client().call("status", Json.node());
  }

  @Tag("long")
  @Test
  void serverStopped_isInStatus_andRequestsResumeOrFailOnNodeStop() throws IOException {
    EmbeddedPostgres server = startServer();
    try (NodeProcess node = startNode()) {
      node.client().call("database/create", Json.node("private", false));
      node.client().call("collection/create", Json.node("collection", "things"));
      insert(node, "before");
      assertThat(status(node).has("writesRefused")).isFalse();
      server.close();
      CompletableFuture<Void> waiting = insertLater(node, "meanwhile");
      assertThat(status(node).path("writesRefused").asText()).contains("unreachable since");
      OperatorClient operatorClient = OperatorClient.fromLog(folder.resolve("node.log"));
      operatorClient.await("/health", "503 store_away: ");
      assertThat(operatorClient.get("/metrics")).contains("{reason=\"store_away\"} 1");
      server = startServer();
      waiting.join();
      operatorClient.await("/health", "200 ok");
      assertThat(found(node)).containsExactlyInAnyOrder("before", "meanwhile");
      assertThat(status(node).has("writesRefused")).isFalse();

      server.close();
      CompletableFuture<Void> lost = insertLater(node, "never");
      await("the node refuses writes").until(() -> status(node).has("writesRefused"));
      assertThat(node.stop()).contains(0);
      assertThatThrownBy(lost::join)
          .isInstanceOf(CompletionException.class)
          .hasCauseInstanceOf(Failures.FailedException.class);
      server = startServer();
    }
    try (NodeProcess restarted = startNode()) {
      assertThat(found(restarted)).containsExactlyInAnyOrder("before", "meanwhile");
    } finally {
      server.close();
    }
  }
}
