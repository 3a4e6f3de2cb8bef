package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.TransportException;
import dev.pleach.port.WebOrigin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the behaviour that is specific to WebSockets. The contract suite covers the behaviour that
 * they share with TCP.
 */
@Timeout(120)
@Tag("integration")
class WebSocketTest {
  private static final Libp2pOptions SHORT_TIMEOUT =
      Libp2pOptions.defaults().withLimit(Limit.SET_UP_MILLIS_MAX, 1_000);
  private static final Libp2pOptions DEFAULTS = Libp2pOptions.defaults();
  private static final String ANY = "/ip4/127.0.0.1/tcp/0/ws";

  @Test
  void node_listensOnTcpAndWebSocketAtOnce() throws Exception {
    try (TestNode alice =
        TestNode.listening(1, DEFAULTS, "/ip4/127.0.0.1/tcp/0", ANY, "/ip6/::1/tcp/0/ws")) {
      assertThat(alice.transport.listenAddresses())
          .extracting(address -> address.text().replaceAll("/tcp/[0-9]+", ""))
          .containsExactly(
              "/ip4/127.0.0.1/p2p/" + alice.id(),
              "/ip4/127.0.0.1/ws/p2p/" + alice.id(),
              "/ip6/::1/ws/p2p/" + alice.id());
      int seed = 2;
      for (PeerAddress address : alice.transport.listenAddresses()) {
        try (TestNode bob = TestNode.started(seed++)) {
          assertThat(TestNode.get(bob.transport.dial(address))).isEqualTo(alice.id());
          TestNode.await(bob.connected).connection.send(new byte[] {7});
          assertThat(TestNode.await(alice.connected).nextFrame()).containsExactly(7);
        }
      }
    }
  }

  /**
   * Sends messages of maximum size in both directions. Each is in a frame that exceeds the default
   * limit of WebSocket libraries.
   */
  @Test
  void maximumSizeMessages_areDelivered() throws Exception {
    try (TestNode alice = TestNode.listening(1, DEFAULTS, ANY);
        TestNode bob = TestNode.started(2)) {
      TestNode.RecordedConnection atBob = bob.dial(alice);
      TestNode.RecordedConnection atAlice = TestNode.await(alice.connected);
      for (int i = 0; i < 64; i++) {
        byte[] frame = new byte[65_533];
        Arrays.fill(frame, (byte) i);
        atBob.connection.send(frame.clone());
        atAlice.connection.send(frame.clone());
        assertThat(atAlice.nextFrame()).isEqualTo(frame);
        assertThat(atBob.nextFrame()).isEqualTo(frame);
      }
    }
  }

  // ---- invalid inbound requests

  @Test
  void plainHttpRequest_receives426WithExplanation() throws Exception {
    try (TestNode alice = TestNode.listening(1, DEFAULTS, ANY)) {
      String response = exchange(alice, "GET /health HTTP/1.1\r\nHost: x\r\n\r\n");
      assertThat(response)
          .startsWith("HTTP/1.1 426 Upgrade Required\r\n")
          .endsWith("\r\n\r\na libp2p peer: WebSocket, version 13\n");
      assertNoConnections(alice);
      assertThat(alice.faults).isEmpty();
    }
  }

  @Test
  void invalidRequestOrOversizedHeaders_areRejected() throws Exception {
    try (TestNode alice = TestNode.listening(1, DEFAULTS, ANY)) {
      assertThat(exchange(alice, "\0\1\2\3\r\n\r\n")).startsWith("HTTP/1.1 426");
      assertThat(exchange(alice, "GET / HTTP/1.1\r\nA: " + "a".repeat(9_000) + "\r\n\r\n"))
          .startsWith("HTTP/1.1 426");
      assertNoConnections(alice);
    }
  }

  @Test
  void incompleteRequest_isClosedAtSetUpTimeout() throws Exception {
    try (TestNode alice = TestNode.listening(1, SHORT_TIMEOUT, ANY)) {
      assertThat(exchange(alice, "GET / HTTP/1.1\r\n")).isEmpty();
      assertThat(TestNode.await(alice.faultQueue))
          .contains("connection set-up took longer than 1000 ms");
      assertNoConnections(alice);
    }
  }

  @Test
  void textFrame_isRefused() throws Exception {
    try (TestNode alice = TestNode.listening(1, DEFAULTS, ANY)) {
      CloseListener closed = new CloseListener();
      WebSocket client = open(alice, "/any/path?at=all", closed);
      TestNode.get(client.sendText("hello", true));
      TestNode.get(closed.done);
      assertThat(TestNode.await(alice.faultQueue)).contains("received a WebSocket text frame");
      assertNoConnections(alice);
    }
  }

  @Test
  void frame_above262144Bytes_isRejected() throws Exception {
    try (TestNode alice = TestNode.listening(1, DEFAULTS, ANY)) {
      String header = "\u0082\u00ff\0\0\0\0\0\4\0\1"; // Binary, masked, 262,145 bytes.
      assertThat(exchange(alice, upgradeRequest(""), header)).startsWith("HTTP/1.1 101");
      assertThat(TestNode.await(alice.faultQueue)).contains("262144");
      assertNoConnections(alice);
    }
  }

  // ---- web pages

  private static final String CHROMIUM =
      "User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 Chrome/140.0.0.0\r\n";

  @Test
  void browser_originsConfigured_onlyListedOriginsConnect() throws Exception {
    Libp2pOptions restricted =
        DEFAULTS.withOrigins(
            new WebOrigin("https://Ours.example/todos"), new WebOrigin("http://localhost:5173"));
    try (TestNode alice = TestNode.listening(1, restricted, ANY)) {
      for (String allowed : List.of("https://ours.example", "http://localhost:5173")) {
        assertAccepted(alice, CHROMIUM + "Origin: " + allowed + "\r\n");
      }
      for (String other :
          List.of("https://other.example", "http://ours.example", "http://localhost", "null")) {
        String line = "pages of the origin " + other + " may not come unless --origin names it";
        assertThat(exchange(alice, upgradeRequest(CHROMIUM + "Origin: " + other + "\r\n")))
            .startsWith("HTTP/1.1 403 Forbidden\r\n")
            .endsWith("\r\n\r\n" + line + "\n");
        assertThat(TestNode.await(alice.faultQueue)).startsWith("closed the").endsWith(": " + line);
      }
      assertThat(exchange(alice, upgradeRequest(CHROMIUM)))
          .as("no origin")
          .startsWith("HTTP/1.1 403");
      assertThat(TestNode.await(alice.faultQueue)).contains("the origin null may not come");
      assertThat(
              exchange(alice, upgradeRequest(CHROMIUM + "Origin: " + "x".repeat(7_000) + "\r\n")))
          .startsWith("HTTP/1.1 403");
      assertThat(TestNode.await(alice.faultQueue)).hasSizeLessThan(500);
      assertNoConnections(alice);
    }
  }

  /**
   * Java peers send the address that they dial as their origin, and a proxy may have changed the
   * Host header.
   */
  @Test
  void nonBrowserClient_anyOrigin_connects() throws Exception {
    Libp2pOptions restricted = DEFAULTS.withOrigins(new WebOrigin("https://ours.example"));
    try (TestNode alice = TestNode.listening(1, restricted, ANY);
        TestNode bob = TestNode.started(2)) {
      bob.dial(alice);
      for (String program :
          List.of(
              "",
              "Origin: https://proxy.example\r\n",
              "User-Agent: undici\r\nSec-Fetch-Mode: websocket\r\n",
              "User-Agent: Java-http-client/17\r\nOrigin: null\r\n")) {
        assertAccepted(alice, program);
      }
    }
  }

  @Test
  void browser_noOriginsConfigured_anyOriginConnects() throws Exception {
    try (TestNode alice = TestNode.listening(1, DEFAULTS, ANY)) {
      assertAccepted(alice, CHROMIUM + "Origin: https://other.example\r\n");
      assertAccepted(alice, CHROMIUM + "Origin: null\r\n");
    }
  }

  private static void assertAccepted(TestNode node, String headers) throws IOException {
    String close = "\u0088\u0080\0\0\0\0";
    assertThat(exchange(node, upgradeRequest(headers), close))
        .as(headers)
        .startsWith("HTTP/1.1 101");
  }

  private static String upgradeRequest(String headers) {
    return "GET / HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
        + headers
        + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n";
  }

  /**
   * Sends each part after the response to the previous part has started, and returns all responses.
   */
  private static String exchange(TestNode node, String... parts) throws IOException {
    try (Socket socket = new Socket()) {
      socket.setSoTimeout(30_000);
      socket.connect(new InetSocketAddress("127.0.0.1", port(node)));
      StringBuilder responses = new StringBuilder();
      for (int i = 0; i < parts.length; i++) {
        responses.append(i == 0 ? "" : (char) socket.getInputStream().read());
        socket.getOutputStream().write(parts[i].getBytes(StandardCharsets.ISO_8859_1));
      }
      byte[] rest = socket.getInputStream().readAllBytes();
      return responses + new String(rest, StandardCharsets.ISO_8859_1);
    }
  }

  private static WebSocket open(TestNode node, String path, CloseListener closed) throws Exception {
    return TestNode.get(
        HttpClient.newHttpClient()
            .newWebSocketBuilder()
            .buildAsync(URI.create("ws://127.0.0.1:" + port(node) + path), closed));
  }

  private static int port(TestNode node) {
    return node.host.listening().get(0).tcpTarget().map(TcpTarget::port).orElseThrow();
  }

  private static void assertNoConnections(TestNode node) {
    await().until(() -> node.host.connections() == 0 && node.host.connectionsBeingSetUp() == 0);
  }

  /** Completes a future when a WebSocket closes. */
  private static final class CloseListener implements WebSocket.Listener {
    private final CompletableFuture<String> done = new CompletableFuture<>();

    @Override
    public CompletionStage<?> onClose(WebSocket from, int code, String reason) {
      done.complete(reason);
      return done;
    }

    @Override
    public void onError(WebSocket from, Throwable error) {
      done.complete(String.valueOf(error));
    }
  }

  // ---- servers that are not libp2p WebSocket servers

  @Test
  void dial_plainWebServer_failsWithHttpStatus() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        TestNode alice = TestNode.started(1)) {
      CompletableFuture<String> receivedRequest =
          CompletableFuture.supplyAsync(
              () -> respond(server, "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n"));
      String address = "/ip4/127.0.0.1/tcp/" + server.getLocalPort() + "/ws/http-path/a%20b";
      assertThatThrownBy(() -> TestNode.get(alice.transport.dial(new PeerAddress(address))))
          .hasMessageContaining(address)
          .hasMessageContaining(
              "the server responded with 404 Not Found and did not open a WebSocket");
      assertThat(TestNode.get(receivedRequest))
          .startsWith("GET /a%20b HTTP/1.1\r\n")
          .containsIgnoringCase("host: 127.0.0.1:" + server.getLocalPort() + "\r\n");
      assertNoConnections(alice);
    }
  }

  private static String respond(ServerSocket server, String response) {
    try (Socket client = server.accept()) {
      byte[] request = new byte[8_192];
      int size = client.getInputStream().read(request);
      client.getOutputStream().write(response.getBytes(StandardCharsets.UTF_8));
      while (client.getInputStream().read() >= 0) {
        // Read until the client closes the connection.
      }
      return new String(request, 0, size, StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
  }

  @Test
  void dial_tcpPeerAsWebSocket_fails() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2)) {
      PeerAddress wrong = new PeerAddress(bob.address().text().replace("/p2p/", "/ws/p2p/"));
      assertThatThrownBy(() -> TestNode.get(alice.transport.dial(wrong)))
          .hasMessageContaining(wrong.text());
      assertNoConnections(alice);
    }
  }

  // ---- TLS

  @Test
  void certificate_mustBeTrustedAndMatchHostName(@TempDir Path folder) throws Exception {
    Libp2pOptions own = DEFAULTS.withTls(TestCertificates.generate(folder));
    try (TestNode alice = TestNode.listening(1, own, "/ip4/127.0.0.1/tcp/0/wss");
        TestNode bob = TestNode.started(2)) {
      assertThatThrownBy(() -> TestNode.get(bob.transport.dial(alice.address())))
          .hasMessageContaining("the server's certificate is not trusted");
      try (TestCertificates trust = TestCertificates.trust(folder);
          TestNode carol = TestNode.started(3)) {
        assertThat(trust).isNotNull();
        String address = alice.address().text();
        for (String name : new String[] {"node.test", "other.test"}) {
          PeerAddress named = new PeerAddress(address.replace("/wss", "/tls/sni/" + name + "/ws"));
          CompletionStage<?> dialled = carol.transport.dial(named);
          if (name.equals("node.test")) {
            assertThat(TestNode.get(dialled)).isEqualTo(alice.id());
            TestNode.await(carol.connected).connection.close("enough");
            assertNoConnections(carol);
          } else {
            assertThatThrownBy(() -> TestNode.get(dialled)).hasMessageContaining("other.test");
          }
        }
      }
    }
  }

  @Test
  void listen_tlsWithoutCertificate_failsWithMissingSetting() {
    try (TestNode alice =
        new TestNode(1, DEFAULTS.withListen(new PeerAddress("/ip4/127.0.0.1/tcp/0/wss")))) {
      assertThatThrownBy(() -> alice.transport.start(alice))
          .isInstanceOf(TransportException.class)
          .hasMessageStartingWith("cannot listen on /ip4/127.0.0.1/tcp/0/wss: ")
          .hasMessageContaining("TLS_CERTIFICATE");
    }
  }
}
