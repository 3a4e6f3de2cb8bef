package dev.pleach.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the output of the client for streaming responses. */
@Tag("integration")
class ClientStreamTest {
  private static final String CHANGE = "{\"change\":\"added\"}\n";

  /**
   * Runs {@code watch} against a stub node that sends {@code response}. The connection breaks early
   * if the declared length exceeds the length of the response.
   */
  private static Run watch(String answer, int bytesPromised) throws IOException {
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, bytesPromised);
          exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    node.start();
    try {
      String http = "127.0.0.1:" + node.getAddress().getPort();
      return Run.of("client", "--http", http, "watch", "todos");
    } finally {
      node.stop(0);
    }
  }

  @Test
  void signsOfLife_areNotPrinted() throws IOException {
    String answer = "{}\n" + CHANGE + "{}\n";
    assertThat(watch(answer, answer.length()).output()).isEqualTo(CHANGE);
  }

  @Test
  void endOfTheNode_isSaidInWords() throws IOException {
    Run run = watch(CHANGE, 1_000);
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.output()).isEqualTo(CHANGE);
    assertThat(run.ownLines()).hasSize(1);
    assertThat(run.ownLines().get(0)).contains("has stopped");
  }

  @Test
  void endOfTheNodeBeforeItAnswers_isSaidInWords() throws IOException {
    try (ServerSocket node = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      Thread ending =
          new Thread(
              () -> {
                try {
                  node.accept().close();
                } catch (IOException e) {
                  // The client never connected, which the assertions below detect.
                }
              });
      ending.start();
      Run run = Run.of("client", "--http", "127.0.0.1:" + node.getLocalPort(), "watch", "todos");
      assertThat(run.exitCode()).isEqualTo(1);
      assertThat(run.ownLines()).singleElement().asString().contains("has stopped");
    }
  }
}
