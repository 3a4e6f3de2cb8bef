package dev.pleach.inspector.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.inspector.internal.http.AdminServer.Handler;
import dev.pleach.inspector.internal.http.AdminServer.WaitingHandler;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a short request gets its response while other requests never block. There are as many
 * such requests as carrier threads, and they end only after the response has arrived.
 */
@Tag("integration")
class StarvationTest {
  private static final int CARRIERS = Runtime.getRuntime().availableProcessors();
  private static final int TIMEOUT_MILLIS = 30_000;

  private final CountDownLatch started = new CountDownLatch(CARRIERS);
  private volatile boolean isAnswered;

  @Test
  void shortRequest_besideComputingQueries_isAnswered() throws Exception {
    assertAnswersBeside((_, _) -> compute());
  }

  @Test
  void shortRequest_besideStreamsThatScanTheStore_isAnswered() throws Exception {
    assertAnswersBeside((WaitingHandler) (_, out) -> out.runOnPlatformThread(this::compute));
  }

  @Test
  void shortRequest_besideStreamsThatNeverWait_isAnswered() throws Exception {
    assertAnswersBeside(
        (WaitingHandler)
            (_, out) -> {
              out.markEndless();
              started.countDown();
              while (!isAnswered) {
                out.sendEncoded(List.of()); // No bytes are sent, so no full socket blocks the loop.
              }
            });
  }

  @Test
  void waitingHandler_runsOnAVirtualThread() throws IOException {
    WaitingHandler handler =
        (_, out) -> out.send(Json.node("virtual", Thread.currentThread().isVirtual()));
    try (AdminServer server = start(handler);
        Socket client = request(server, "long")) {
      assertThat(client.getInputStream()).asString(UTF_8).contains("{\"virtual\":true}");
    }
  }

  private void compute() {
    started.countDown();
    while (!isAnswered) {
      Thread.onSpinWait();
    }
  }

  private void assertAnswersBeside(Handler busyHandler) throws Exception {
    List<Socket> clients = new ArrayList<>();
    try (AdminServer server = start(busyHandler)) {
      try {
        for (int i = 0; i < CARRIERS; i++) {
          clients.add(request(server, "long"));
        }
        assertThat(started.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();

        clients.add(request(server, "short"));

        assertThat(clients.getLast().getInputStream()).asString(UTF_8).startsWith("HTTP/1.1 200");
      } finally {
        isAnswered = true;
        for (Socket client : clients) {
          client.close();
        }
      }
    }
  }

  private static AdminServer start(Handler longHandler) {
    return AdminServer.start(
        HostPort.parse("127.0.0.1:0"),
        Map.of("long", longHandler, "short", (in, out) -> out.send(in)),
        Map.of(),
        new AccessPolicy("secret", List.of()),
        new RequestMetrics() {},
        () -> false);
  }

  private static Socket request(AdminServer server, String route) throws IOException {
    String request =
        "POST /v1/"
            + route
            + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n"
            + "Authorization: Bearer secret\r\n"
            + "Content-Type: application/json\r\nContent-Length: 2\r\n\r\n{}";
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.address().port());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.getOutputStream().write(request.getBytes(UTF_8));
    return socket;
  }
}
