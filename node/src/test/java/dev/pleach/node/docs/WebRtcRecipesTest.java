package dev.pleach.node.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.adapter.webrtc.WebRtcTransports;
import dev.pleach.build.manual.CodeBlocks;
import dev.pleach.build.manual.Shell;
import dev.pleach.build.manual.ShellJob;
import dev.pleach.node.CommandRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the shell recipes of the WebRTC guide, with free ports and the host name localhost. {@code
 * WebRtcThroughTurnTest} runs the recipes for separate networks.
 */
@Tag("integration")
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the printed commands need a POSIX shell")
@Tag("extended")
class WebRtcRecipesTest {
  private static final String PAGE = "how-to/operate/webrtc.md";
  private static final String FREE_PORT = "127.0.0.1:0";

  @TempDir private Path folder;

  @BeforeEach
  void requireLibrary() {
    assumeTrue(WebRtcTransports.missing().isEmpty(), "the WebRTC library is missing");
  }

  @Test
  void localServer_twoNodes_sync() throws IOException {
    List<String> commands =
        CodeBlocks.lines(PAGE, "On one machine").stream()
            .map(line -> line.replaceAll("(?<= )127\\.0\\.0\\.1:\\d+", FREE_PORT))
            .toList();
    assertThat(commands).hasSize(3);
    try (Shell shell = new Shell(folder)) {
      String url = shell.start(commands.get(0)).awaitField("url");

      assertNodesSync(
          shell.start(commands.get(1).replace("ws://127.0.0.1:7001", url)),
          shell.start(commands.get(2).replace("ws://127.0.0.1:7001", url)));
    }
  }

  /** The setup of earlier releases: the token covers a topic, but not the room of the database. */
  @Test
  void publicServer_twoNodesWithTokenForTopic_sync() throws IOException {
    List<String> commands =
        CodeBlocks.lines(PAGE, "A public signalling server").stream()
            .map(line -> line.replace("signal.example", "localhost"))
            .toList();
    assertThat(commands).hasSize(5);
    try (Shell shell = new Shell(folder)) {
      assumeTrue(shell.has("openssl"), "openssl is missing");
      shell.run(commands.get(0));
      shell.run(commands.get(1));
      String signal = commands.get(3).replace("0.0.0.0:7001", FREE_PORT).replaceAll("--ice.*", "");
      String port = shell.start(signal).awaitMatch(":(\\d+)\"");
      String token =
          shell.start(commands.get(4).replace("--all-rooms", "--topic hedge")).awaitField("token");
      String start =
          "pleach start --topic hedge --signal wss://localhost:%s --http %s"
                  .formatted(port, FREE_PORT)
              + " --transport webrtc,TRUST=server.pem,TOKEN="
              + token;

      assertNodesSync(shell.start(start + " --data erin"), shell.start(start + " --data frank"));
    }
  }

  @Test
  void status_serverRefusesToken_reportsTheRefusal() throws IOException {
    try (Shell shell = new Shell(folder)) {
      shell.run("head -c 32 /dev/urandom > key");
      String url = shell.start("pleach signal --key key --listen " + FREE_PORT).awaitField("url");
      ShellJob node =
          shell.start("pleach start --data erin --signal %s --http %s".formatted(url, FREE_PORT));

      client(node, "database", "create", "--public");

      await().until(() -> client(node, "status", "--json").output().contains("tokenRefused"));
    }
  }

  private static void assertNodesSync(ShellJob first, ShellJob second) throws IOException {
    client(first, "database", "create", "--public");
    client(first, "collection", "create", "todos");
    client(first, "doc", "insert", "todos", "{\"_id\": \"hedge\"}");
    String link = client(first, "database", "share").values().get(0).path("link").asText();

    client(second, "database", "join", link);

    await("the second node has the document")
        .until(() -> client(second, "doc", "find", "todos").output().contains("hedge"));
  }

  private static CommandRun client(ShellJob node, String... arguments) throws IOException {
    Stream<String> prefix = Stream.of("client", "--http", node.awaitField("http"));
    return CommandRun.of(Stream.concat(prefix, Stream.of(arguments)).toArray(String[]::new));
  }
}
