package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.dag.PublicKey;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.runtime.HostTokens;
import dev.pleach.port.PeerId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests hosting with {@code --host-for} from the command line. */
@Tag("integration")
class HostingTest {
  private static final String SECRET = "0123456789abcdef0123456789abcdef";
  private static final PeerId PEER = new PeerId(PublicKey.of(new byte[32]));
  private static final JsonNode ON = Json.node("enabled", true);
  private static final JsonNode OFF = Json.node("enabled", false);

  @TempDir Path folder;

  private static CommandRun run(NodeProcess node, String... arguments) {
    return CommandRun.of(
        Stream.concat(Stream.of("client", "--http", node.http()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  @Test
  void user_tokenOfAnySecret_returnsUser() {
    HostTokens tokens = new HostTokens(List.of("a later secret of the node", " " + SECRET + "\n"));
    String token = new HostTokens(List.of(SECRET)).issue("jörg@example.org");

    assertThat(token)
        .isEqualTo(
            "jörg@example.org.8525ac17ba1f1d35d7c587922265ace006ea74c3549eea97027f112ddd59c349");
    assertThat(tokens.user(PEER, token)).contains("jörg@example.org");
    assertThat(tokens.user(PEER, SECRET)).contains(PEER.toString());
    assertThat(List.of("", ".", "x" + token, token + "0", SECRET + "0"))
        .allMatch(wrong -> tokens.user(PEER, wrong).isEmpty());
  }

  @Test
  void start_shortSecret_failsBeforeCreatingDataDirectory() {
    CommandRun start =
        CommandRun.of("start", "--data", folder.resolve("data").toString(), "--host-for", "short");

    assertThat(start.exitCode()).isEqualTo(2);
    assertThat(start.messages()).contains("5 characters", "openssl rand");
    assertThat(folder.resolve("data")).doesNotExist();
  }

  @Test
  void host_validToken_hostsDatabase() {
    String token = CommandRun.of("host-token", "alice", "--host-for", SECRET).output().strip();
    List<String> hosting =
        List.of("--listen", "/ip4/127.0.0.1/tcp/0", "--host-for", SECRET, "--host-quota", "5MB");
    try (NodeProcess host =
            NodeProcess.start(folder.resolve("host"), folder.resolve("host.log"), hosting);
        NodeProcess alice =
            NodeProcess.start(folder.resolve("alice"), folder.resolve("alice.log"), List.of())) {
      assertThat(run(alice, "database", "create", "--public").exitCode()).isZero();
      assertThat(run(alice, "database", "host", host.address(), "bob.00").messages())
          .contains("does not know the token");

      assertThat(run(alice, "database", "host", host.address(), token).output())
          .contains("\"bytesMax\":5000000");

      ObjectNode database = (ObjectNode) run(alice, "database", "list").values().get(0);
      assertThat(run(host, "database", "list").values())
          .containsExactly(database.put("user", "alice"));
      assertThat(run(host, "database", "users").values())
          .extracting(one -> one.path("user").asText())
          .containsExactly("alice");

      String address = run(alice, "database", "address").values().get(0).path("address").asText();
      assertThat(run(host, "--database", address, "database", "delete", "--yes").messages())
          .contains("--discard-unsent");
      assertThat(run(alice, "database", "stop-hosting", host.address(), token).exitCode()).isZero();
      assertThat(run(host, "database", "list").values()).isEmpty();
      assertThat(run(alice, "database", "host", host.address(), token).exitCode()).isZero();
      assertThat(run(host, "database", "leave").output()).contains("left");
      assertThat(run(host, "database", "list").values()).isEmpty();
      assertThat(run(host, "database", "users").values()).isEmpty();
      assertThat(
              run(host, "--database", address, "database", "delete", "--discard-unsent", "--yes")
                  .output())
          .contains("\"deleted\":true");
    }
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void subscriber_besideAPrivateHost_isCurrentOnlyWithScans() {
    List<String> hosting = List.of("--listen", "/ip4/127.0.0.1/tcp/0", "--host-for", SECRET);
    try (NodeProcess host =
            NodeProcess.start(folder.resolve("host"), folder.resolve("host.log"), hosting);
        NodeProcess alice =
            NodeProcess.start(folder.resolve("alice"), folder.resolve("alice.log"), List.of())) {
      alice.client().call("database/create", Json.node("recoverable", true, "name", "Alice"));
      run(alice, "collection", "create", "jobs");
      run(alice, "doc", "insert", "jobs", "{\"n\": 1}");
      assertThat(run(alice, "database", "host", host.address(), SECRET).exitCode()).isZero();
      assertThat(run(alice, "sync").output()).contains("\"delivered\":true", "\"current\":true");
      assertThat(run(alice, "status", "--text").output()).doesNotContain("out of date");

      assertThat(run(alice, "subscription", "scan-hosts").values()).containsExactly(ON);
      assertThat(run(alice, "subscription", "scan-hosts", "off").values()).containsExactly(OFF);
      assertThat(run(alice, "subscription", "scan-hosts", "of").exitCode()).isEqualTo(2);
      assertThatThrownBy(
              () -> alice.client().call("subscription/scan-hosts", Json.node("enabled", "on")))
          .hasMessageContaining("'enabled' must be boolean");
      assertThat(run(alice, "subscription", "scan-hosts").values()).containsExactly(OFF);
      alice
          .client()
          .call(
              "subscription/add",
              Json.node("collection", "jobs", "name", "first", "filter", Json.node("n", 1)));

      assertThat(run(alice, "sync").output()).contains("\"delivered\":true", "\"current\":false");
      assertThat(run(alice, "database", "sync-state", "--json").output())
          .contains("\"saved\":true", "\"current\":false");
      assertThat(run(alice, "status", "--text").output()).contains("may be out of date");
      assertThat(run(alice, "subscription", "list", "jobs").output())
          .contains("peer_cannot_filter", "scan-hosts on");

      assertThat(run(alice, "subscription", "scan-hosts", "on").values()).containsExactly(ON);

      assertThat(run(alice, "sync").output()).contains("\"delivered\":true", "\"current\":true");
      assertThat(run(alice, "status", "--text").output()).doesNotContain("out of date");
    }
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void subscriber_withoutAFullMember_reportsTheScanAndGetsTheMatches() {
    List<String> hosting = List.of("--listen", "/ip4/127.0.0.1/tcp/0", "--host-for", SECRET);
    try (NodeProcess host =
            NodeProcess.start(folder.resolve("host"), folder.resolve("host.log"), hosting);
        NodeProcess phone =
            NodeProcess.join(
                folder.resolve("phone"),
                folder.resolve("phone.log"),
                uploadJobs(host, 1_000),
                List.of("--collection", "none"))) {
      run(phone, "subscription", "add", "jobs", "mine", "{\"crew\": 0}");

      JsonNode scan =
          await()
              .pollInterval(Duration.ofMillis(10))
              .until(
                  () -> phone.client().call("subscription/list", Json.node("collection", "jobs")),
                  answer -> answer.path("scan").path("checked").asLong() > 0)
              .path("scan");

      assertThat(scan.path("total").asLong()).isEqualTo(1_000);
      assertThat(run(phone, "subscription", "list", "jobs", "--wait", "60").output())
          .contains("\"complete\":true")
          .doesNotContain("scan");
      assertThat(run(phone, "doc", "find", "jobs", "--partial").values())
          .containsExactlyInAnyOrder(job(0), job(400), job(800));
    }
  }

  /** Stores jobs at a host from a node that then stops, and returns an invite. */
  private String uploadJobs(NodeProcess host, int count) {
    try (NodeProcess office =
        NodeProcess.start(folder.resolve("office"), folder.resolve("office.log"), List.of())) {
      office.client().call("database/create", Json.node("recoverable", true, "name", "Office"));
      run(office, "collection", "create", "jobs");
      List<JsonNode> jobs = IntStream.range(0, count).mapToObj(HostingTest::job).toList();
      office.client().call("doc/insert", Json.node("collection", "jobs", "document", jobs));
      assertThat(run(office, "database", "host", host.address(), SECRET).exitCode()).isZero();
      JsonNode invite = office.client().call("database/invite", Json.node("role", "write"));
      assertThat(run(office, "sync").output()).contains("\"delivered\":true");
      return invite.path("link").asText();
    }
  }

  private static JsonNode job(int id) {
    return Json.node("_id", id, "crew", id % 400);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void server_printedAddress_relaysAndHostsAfterRestart() {
    List<String> options =
        List.of("--server", "127.0.0.1", "--listen", "/ip4/127.0.0.1/tcp/0", "--host-quota", "5MB");
    String first;
    try (NodeProcess server =
        NodeProcess.start(folder.resolve("server"), folder.resolve("server.log"), options)) {
      first = server.server();
    }
    String port = String.valueOf(freePort());
    List<String> reachable =
        List.of("--server", "127.0.0.1:" + port, "--listen", "/ip4/127.0.0.1/tcp/" + port);
    try (NodeProcess server =
            NodeProcess.start(folder.resolve("server"), folder.resolve("server.log"), reachable);
        NodeProcess alice =
            NodeProcess.start(
                folder.resolve("alice"),
                folder.resolve("alice.log"),
                List.of("--use-relay", server.server()))) {
      assertThat(server.server()).isEqualTo(first.replace("/4001/", "/" + port + "/"));
      assertThat(alice.address()).startsWith(server.address() + "/p2p-circuit/");
      assertThat(run(alice, "database", "create", "--public").exitCode()).isZero();
      assertThat(run(alice, "database", "host", server.address()).messages()).contains("hostToken");
      assertThat(run(alice, "database", "host", server.server()).output())
          .contains("\"user\":\"default\"");
      assertThat(folder.resolve("server.log")).content().doesNotContain("-token/");
    }
  }

  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--server 0.0.0.0, 0.0.0.0",
    "--server wss://localhost, --listen",
    "--server localhost --no-p2p, --server",
    "--server localhost --relay-token short, openssl rand",
    "--relay-token 0123456789abcdef0123, needs --relay",
    "--use-relay localhost, /dns/NAME"
  })
  void start_invalidRelayOptions_failsBeforeCreatingDataDirectory(String options, String message) {
    CommandRun start =
        CommandRun.of(
            Stream.concat(
                    Stream.of("start", "--data", folder.resolve("data").toString()),
                    Stream.of(options.split(" ")))
                .toArray(String[]::new));

    assertThat(start.exitCode()).isEqualTo(2);
    assertThat(start.messages()).contains(message);
    assertThat(folder.resolve("data")).doesNotExist();
  }
}
