package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.inspector.internal.http.AccessPolicy;
import dev.pleach.inspector.internal.http.AdminServer;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commands that take {@code --store}, and a node that has lost its schema. */
@Tag("integration")
@Tag("long")
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
@Tag("extended")
class StoreCommandsTest {
  private static EmbeddedPostgres server;

  @TempDir private Path folder;

  @BeforeAll
  static void startServer() throws IOException {
    server = EmbeddedPostgres.builder().setServerConfig("fsync", "on").start();
  }

  @AfterAll
  static void stopServer() throws IOException {
    server.close();
  }

  /** Returns a value of {@code --store}. The URL of PostgreSQL has two hosts. */
  private static String store(String name, String schema) {
    String host = "127.0.0.1:" + server.getPort();
    return name.equals("postgres")
        ? "postgres,url=jdbc:postgresql://%s,%s/postgres?user=postgres,standby=true,schema=%s"
            .formatted(host, host, schema)
        : name;
  }

  private static NodeRuntime open(Path data, String store) {
    return NodeRuntime.open(
        data,
        new NodeAdapters(NodeAdapters.AdapterSpec.parse("--store", store), List.of(), List.of()),
        List.of());
  }

  private static String run(int exitCode, Object... arguments) {
    CommandRun run =
        CommandRun.of(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
    assertThat(run.exitCode()).as(run.messages()).isEqualTo(exitCode);
    return run.messages();
  }

  private static void execute(String sql) throws SQLException {
    try (Connection connection = server.getPostgresDatabase().getConnection();
        Statement statement = connection.createStatement()) {
      boolean _ = statement.execute(sql);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"sqlite", "postgres"})
  void export_runningNode_importsAndVerifies(String name) throws IOException {
    Path archive = folder.resolve("backup.car");
    Files.writeString(
        folder.resolve("pleach.properties"), "no-p2p = true\nstore = " + store(name, "source"));
    try (NodeProcess node = NodeProcess.start(folder, folder.resolve("node.log"), List.of())) {
      run(
          0,
          "client",
          "--http",
          node.http(),
          "database",
          "create",
          "shop",
          "--private",
          "--name",
          "Office");
      run(0, "client", "--http", node.http(), "collection", "create", "orders");
      run(0, "client", "--http", node.http(), "doc", "insert", "orders", "{}");
      run(0, "export", "--data", folder, "-o", archive);
      run(0, "client", "--http", node.http(), "doc", "insert", "orders", "{}");
    }
    Path target = folder.resolve("target");
    Path config =
        Files.writeString(folder.resolve("target.conf"), "store = " + store(name, "target"));

    run(0, "import", "--data", target, "--store", store(name, "target"), "-i", archive);
    run(0, "verify", "--data", target, "--config", config);

    assertThat(target.resolve("store")).doesNotExist();
    try (NodeRuntime node = open(target, store(name, "target"))) {
      assertThat(
              node.pleach()
                  .findDatabase("shop")
                  .orElseThrow()
                  .collection("orders")
                  .countDocuments())
          .isOne();
    }
  }

  @Test
  void export_wrongStore_failsAndCreatesNothing() throws SQLException {
    open(folder, store("postgres", "present")).close();
    open(folder.resolve("other"), store("postgres", "other")).close();

    assertThat(run(1, "export", "--data", folder, "--store", store("postgres", "absent")))
        .contains("missing or empty");
    assertThat(run(1, "export", "--data", folder, "--store", store("postgres", "other")))
        .contains("belongs to the peer 12D3");
    assertThat(run(2, "export", "--data", folder, "--store", "sqlite")).contains("--store");
    assertThat(run(2, "export", "--data", folder, "--store", "memory")).contains("--store");

    assertThat(folder.resolve("pleach.db")).doesNotExist();
    execute("CREATE SCHEMA absent"); // fails if the export has created the schema
  }

  @Test
  void request_nodeHasLostItsSchema_getsStatus503() throws Exception {
    try (NodeRuntime node = open(folder, store("postgres", "lost"));
        AdminServer http =
            AdminServer.start(
                HostPort.parse("127.0.0.1:0"), node, new AccessPolicy("secret", List.of()))) {
      node.createDatabase("orders");
      execute(
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
              + " WHERE application_name = 'pleach active lost'");
      await().until(node.storeReleased().toCompletableFuture()::isDone);

      HttpRequest insert =
          HttpRequest.newBuilder(URI.create("http://" + http.address() + "/v1/doc/insert"))
              .header("Content-Type", "application/json")
              .header("Authorization", "Bearer secret")
              .POST(
                  HttpRequest.BodyPublishers.ofString(
                      Json.object("collection", "orders", "document", Json.node())))
              .build();
      HttpResponse<String> response =
          HttpClient.newHttpClient().send(insert, HttpResponse.BodyHandlers.ofString());

      assertThat(response.statusCode()).as(response.body()).isEqualTo(503);
    }
  }
}
