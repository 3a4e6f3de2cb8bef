package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code --origin} restricts which web pages may connect to a node. */
@Tag("integration")
class OriginTest {
  @TempDir private Path folder;

  @Test
  void connect_otherOrigin_isRejectedAndLogged() throws IOException {
    Path log = folder.resolve("node.log");
    List<String> options =
        List.of(
            "--listen",
            "/ip4/127.0.0.1/tcp/0/ws",
            "--origin",
            "https://ours.example",
            "--origin",
            "http://localhost:80/todos.html");
    try (NodeProcess node = NodeProcess.start(folder.resolve("node"), log, options)) {
      URI address = URI.create("ws://127.0.0.1:" + node.address().split("/")[4]);
      open(address, "https://ours.example").abort();
      open(address, "http://localhost").abort();
      assertThatThrownBy(() -> open(address, "https://other.example"))
          .hasCauseInstanceOf(WebSocketHandshakeException.class);
    }
    assertThat(Files.readString(log))
        .contains(
            "pages of the origin https://other.example may not come unless --origin names it");
  }

  private static WebSocket open(URI address, String origin) {
    return HttpClient.newHttpClient()
        .newWebSocketBuilder()
        .header("User-Agent", "Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101 Firefox/140.0")
        .header("Origin", origin)
        .buildAsync(address, new WebSocket.Listener() {})
        .join();
  }
}
