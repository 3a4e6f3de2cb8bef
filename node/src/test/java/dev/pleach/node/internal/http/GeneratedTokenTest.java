package dev.pleach.node.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.inspector.internal.text.NodeUrl;
import dev.pleach.node.CommandRun;
import dev.pleach.node.Main;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the token that a node generates, and how the client finds the token. */
class GeneratedTokenTest {
  @TempDir private Path folder;

  @Test
  @Tag("integration")
  void start_withoutToken_servesOnlyItsUserAndKeepsTheToken() throws IOException {
    String token;
    try (NodeProcess node = start()) {
      token = Files.readString(folder.resolve("data/http-token")).strip();
      AdminClient withoutToken = new AdminClient(HostPort.parse(node.http()), Optional.empty());
      assertThatThrownBy(() -> withoutToken.call("p2p/info", Json.node()))
          .hasMessageContainingAll("the token is missing", "http-token");
      assertThat(CommandRun.of("client", "--http", node.http(), "p2p", "info").output())
          .contains(node.peerId());

      node.kill();

      assertThat(findToken(node.http())).as("the token for the port of a killed node").isEmpty();
    }
    try (NodeProcess node = start()) {
      AdminClient client = new AdminClient(HostPort.parse(node.http()), Optional.of(token));
      assertThat(client.call("p2p/info", Json.node()).toString()).contains(node.peerId());
    }
    assertThat(folder.resolve("log")).content().contains("http-token").doesNotContain(token);
  }

  @Test
  @Tag("integration")
  void start_wildcardAddressWithoutToken_answers401() throws Exception {
    Process node =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=jdk.httpserver/sun.net.httpserver=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "start",
                "--data=" + folder.resolve("data"),
                "--no-p2p",
                "--http=0.0.0.0:0")
            .redirectError(folder.resolve("log").toFile())
            .start();
    try (HttpClient http = HttpClient.newHttpClient()) {
      String address = Json.parse("the line", node.inputReader().readLine()).path("http").asText();
      URI url = URI.create(address.replaceFirst(".*:", "http://127.0.0.1:") + "/v2/p2p/info");
      HttpRequest.Builder request =
          HttpRequest.newBuilder(url)
              .header("Content-Type", "application/json")
              .POST(BodyPublishers.ofString("{}"));
      assertThat(http.send(request.build(), BodyHandlers.discarding()).statusCode()).isEqualTo(401);

      String token = Files.readString(folder.resolve("data/http-token")).strip();
      request.header("Authorization", "Bearer " + token);
      assertThat(http.send(request.build(), BodyHandlers.discarding()).statusCode()).isEqualTo(200);
    } finally {
      node.destroy();
      node.waitFor();
    }
  }

  @Test
  void readOrGenerate_newOrReadableFile_isOnlyForItsOwner() throws IOException {
    assumeTrue(folder.getFileSystem().supportedFileAttributeViews().contains("posix"));
    TokenFile file = TokenFile.in(folder);
    String token = file.readOrGenerate();
    assertThat(permissions(file)).isEqualTo("rw-------");

    Files.setPosixFilePermissions(file.path(), PosixFilePermissions.fromString("rw-rw-r--"));

    assertThat(file.readOrGenerate()).isEqualTo(token);
    assertThat(permissions(file)).isEqualTo("rw-------");
  }

  @Test
  void readOrGenerate_deletedOrBlankFile_generatesAnotherToken() throws IOException {
    TokenFile file = TokenFile.in(folder);
    String first = file.readOrGenerate();
    Files.delete(file.path());
    String second = file.readOrGenerate();
    Files.writeString(file.path(), "\n");

    assertThat(List.of(first, second, file.readOrGenerate()))
        .doesNotHaveDuplicates()
        .allMatch(token -> token.matches("[0-9a-f]{32}"));
  }

  @Test
  void findToken_registeredAddress_findsOnlyTheTokenOfThatAddress() throws IOException {
    try (Closeable _ = RunningNodes.register(HostPort.parse("127.0.0.1:2"), "one");
        Closeable _ = RunningNodes.register(HostPort.parse("0.0.0.0:3"), "all")) {
      assertThat(findToken("127.0.0.1:2")).contains("one");
      assertThat(findToken("127.0.0.2:2")).isEmpty();
      assertThat(findToken("127.0.0.1:3")).contains("all");
      assertThat(findToken("[::1]:3")).contains("all");
      assertThat(findToken("192.0.2.1:3")).as("the token for another machine").isEmpty();
    }
    assertThat(findToken("127.0.0.1:2")).isEmpty();
  }

  private NodeProcess start() {
    return NodeProcess.start(folder.resolve("data"), folder.resolve("log"), List.of("--no-p2p"));
  }

  private static Optional<String> findToken(String address) {
    return RunningNodes.findToken(NodeUrl.of(HostPort.parse(address)));
  }

  private static String permissions(TokenFile file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file.path()));
  }
}
