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
  private static final Libp2pOptions QUICK =
      Libp2pOptions.defaults().withLimit(Limit.SET_UP_MILLIS_MAX, 1_000);
  private static final Libp2pOptions PATIENT = Libp2pOptions.defaults();
  private static final String ANY = "/ip4/127.0.0.1/tcp/0/ws";

  @Test
  void node_listensOnTcpAndWebSocketAtOnce() throws Exception {
    try (Node alice =
        Node.listening(1, PATIENT, "/ip4/127.0.0.1/tcp/0", ANY, "/ip6/::1/tcp/0/ws")) {
      assertThat(alice.transport.listenAddresses())
          .extracting(address -> address.text().replaceAll("/tcp/[0-9]+", ""))
          .containsExactly(
              "/ip4/127.0.0.1/p2p/" + alice.id(),
              "/ip4/127.0.0.1/ws/p2p/" + alice.id(),
              "/ip6/::1/ws/p2p/" + alice.id());
      int seed = 2;
      for (PeerAddress address : alice.transport.listenAddresses()) {
        try (Node bob = Node.started(seed++)) {
          assertThat(Node.get(bob.transport.dial(address))).isEqualTo(alice.id());
          Node.await(bob.connected).connection.send(new byte[] {7});
          assertThat(Node.await(alice.connected).nextFrame()).containsExactly(7);
        }
      }
    }
  }

  /**
   * T3: sends messages of maximum size in both directions. Each is in a frame that exceeds the
   * default limit of WebSocket libraries.
   */
  @Test
  void t3_fullMessages_pass() throws Exception {
    try (Node alice = Node.listening(1, PATIENT, ANY);
        Node bob = Node.started(2)) {
      Node.Heard atBob = bob.dial(alice);
      Node.Heard atAlice = Node.await(alice.connected);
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
  void browser_isToldWhatThisIs() throws Exception {
    try (Node alice = Node.listening(1, PATIENT, ANY)) {
      String answer = ask(alice, "GET /health HTTP/1.1\r\nHost: x\r\n\r\n");
      assertThat(answer)
          .startsWith("HTTP/1.1 426 Upgrade Required\r\n")
          .endsWith("\r\n\r\na libp2p peer: WebSocket, version 13\n");
      assertEmptied(alice);
      assertThat(alice.faults).isEmpty();
    }
  }

  @Test
  void garbage_andEndlessHeads_areRefused() throws Exception {
    try (Node alice = Node.listening(1, PATIENT, ANY)) {
      assertThat(ask(alice, "\0\1\2\3\r\n\r\n")).startsWith("HTTP/1.1 426");
      assertThat(ask(alice, "GET / HTTP/1.1\r\nA: " + "a".repeat(9_000) + "\r\n\r\n"))
          .startsWith("HTTP/1.1 426");
      assertEmptied(alice);
    }
  }

  @Test
  void silentStranger_isCutOffAtTheSetUpLimit() throws Exception {
    try (Node alice = Node.listening(1, QUICK, ANY)) {
      assertThat(ask(alice, "GET / HTTP/1.1\r\n")).isEmpty();
      assertThat(Node.await(alice.faultQueue))
          .contains("connection set-up took longer than 1000 ms");
      assertEmptied(alice);
    }
  }

  @Test
  void textFrame_isRefused() throws Exception {
    try (Node alice = Node.listening(1, PATIENT, ANY)) {
      Closed closed = new Closed();
      WebSocket stranger = open(alice, "/any/path?at=all", closed);
      Node.get(stranger.sendText("hello", true));
      Node.get(closed.done);
      assertThat(Node.await(alice.faultQueue)).contains("received a WebSocket text frame");
      assertEmptied(alice);
    }
  }

  @Test
  void frames_upTo262144Bytes_areRead() throws Exception {
    try (Node alice = Node.listening(1, PATIENT, ANY)) {
      String header = "\u0082\u00ff\0\0\0\0\0\4\0\1"; // Binary, masked, 262,145 bytes.
      assertThat(ask(alice, opening(""), header)).startsWith("HTTP/1.1 101");
      assertThat(Node.await(alice.faultQueue)).contains("262144");
      assertEmptied(alice);
    }
  }

  // ---- web pages

  private static final String CHROMIUM =
      "User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 Chrome/140.0.0.0\r\n";

  @Test
  void pages_ofNamedOriginsAlone_mayCome() throws Exception {
    Libp2pOptions some =
        PATIENT.withOrigins(
            new WebOrigin("https://Ours.example/todos"), new WebOrigin("http://localhost:5173"));
    try (Node alice = Node.listening(1, some, ANY)) {
      for (String ours : List.of("https://ours.example", "http://localhost:5173")) {
        assertComes(alice, CHROMIUM + "Origin: " + ours + "\r\n");
      }
      for (String other :
          List.of("https://other.example", "http://ours.example", "http://localhost", "null")) {
        String line = "pages of the origin " + other + " may not come unless --origin names it";
        assertThat(ask(alice, opening(CHROMIUM + "Origin: " + other + "\r\n")))
            .startsWith("HTTP/1.1 403 Forbidden\r\n")
            .endsWith("\r\n\r\n" + line + "\n");
        assertThat(Node.await(alice.faultQueue)).startsWith("closed the").endsWith(": " + line);
      }
      assertThat(ask(alice, opening(CHROMIUM))).as("no origin").startsWith("HTTP/1.1 403");
      assertThat(Node.await(alice.faultQueue)).contains("the origin null may not come");
      assertThat(ask(alice, opening(CHROMIUM + "Origin: " + "x".repeat(7_000) + "\r\n")))
          .startsWith("HTTP/1.1 403");
      assertThat(Node.await(alice.faultQueue)).hasSizeLessThan(500);
      assertEmptied(alice);
    }
  }

  /**
   * Java peers send the address that they dial as their origin, and a proxy may have changed the
   * Host header.
   */
  @Test
  void programs_mayCome_whateverTheirOrigin() throws Exception {
    Libp2pOptions some = PATIENT.withOrigins(new WebOrigin("https://ours.example"));
    try (Node alice = Node.listening(1, some, ANY);
        Node bob = Node.started(2)) {
      bob.dial(alice);
      for (String program :
          List.of(
              "",
              "Origin: https://proxy.example\r\n",
              "User-Agent: undici\r\nSec-Fetch-Mode: websocket\r\n",
              "User-Agent: Java-http-client/17\r\nOrigin: null\r\n")) {
        assertComes(alice, program);
      }
    }
  }

  @Test
  void pages_ofAllOrigins_mayComeByDefault() throws Exception {
    try (Node alice = Node.listening(1, PATIENT, ANY)) {
      assertComes(alice, CHROMIUM + "Origin: https://other.example\r\n");
      assertComes(alice, CHROMIUM + "Origin: null\r\n");
    }
  }

  private static void assertComes(Node node, String headers) throws IOException {
    String close = "\u0088\u0080\0\0\0\0";
    assertThat(ask(node, opening(headers), close)).as(headers).startsWith("HTTP/1.1 101");
  }

  private static String opening(String headers) {
    return "GET / HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
        + headers
        + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n";
  }

  /**
   * Sends each part after the response to the previous part has started, and returns all responses.
   */
  private static String ask(Node node, String... parts) throws IOException {
    try (Socket socket = new Socket()) {
      socket.setSoTimeout(30_000);
      socket.connect(new InetSocketAddress("127.0.0.1", port(node)));
      StringBuilder answers = new StringBuilder();
      for (int i = 0; i < parts.length; i++) {
        answers.append(i == 0 ? "" : (char) socket.getInputStream().read());
        socket.getOutputStream().write(parts[i].getBytes(StandardCharsets.ISO_8859_1));
      }
      byte[] rest = socket.getInputStream().readAllBytes();
      return answers + new String(rest, StandardCharsets.ISO_8859_1);
    }
  }

  private static WebSocket open(Node node, String path, Closed closed) throws Exception {
    return Node.get(
        HttpClient.newHttpClient()
            .newWebSocketBuilder()
            .buildAsync(URI.create("ws://127.0.0.1:" + port(node) + path), closed));
  }

  private static int port(Node node) {
    return node.host.listening().get(0).tcpTarget().map(TcpTarget::port).orElseThrow();
  }

  private static void assertEmptied(Node node) {
    await().until(() -> node.host.connections() == 0 && node.host.connectionsBeingSetUp() == 0);
  }

  /** Completes a future when a WebSocket closes. */
  private static final class Closed implements WebSocket.Listener {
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
  void dial_ofAWebServer_saysWhatItAnswered() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        Node alice = Node.started(1)) {
      CompletableFuture<String> asked =
          CompletableFuture.supplyAsync(
              () -> answer(server, "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n"));
      String address = "/ip4/127.0.0.1/tcp/" + server.getLocalPort() + "/ws/http-path/a%20b";
      assertThatThrownBy(() -> Node.get(alice.transport.dial(new PeerAddress(address))))
          .hasMessageContaining(address)
          .hasMessageContaining(
              "the server responded with 404 Not Found and did not open a WebSocket");
      assertThat(Node.get(asked))
          .startsWith("GET /a%20b HTTP/1.1\r\n")
          .containsIgnoringCase("host: 127.0.0.1:" + server.getLocalPort() + "\r\n");
      assertEmptied(alice);
    }
  }

  private static String answer(ServerSocket server, String answer) {
    try (Socket client = server.accept()) {
      byte[] request = new byte[8_192];
      int size = client.getInputStream().read(request);
      client.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
      while (client.getInputStream().read() >= 0) {
        // Read until the client closes the connection.
      }
      return new String(request, 0, size, StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
  }

  @Test
  void dial_ofATcpPeerByWebSocket_fails() throws Exception {
    try (Node alice = Node.started(1);
        Node bob = Node.started(2)) {
      PeerAddress wrong = new PeerAddress(bob.address().text().replace("/p2p/", "/ws/p2p/"));
      assertThatThrownBy(() -> Node.get(alice.transport.dial(wrong)))
          .hasMessageContaining(wrong.text());
      assertEmptied(alice);
    }
  }

  // ---- TLS

  @Test
  void certificate_mustBeTrusted_andOfTheName(@TempDir Path folder) throws Exception {
    Libp2pOptions own = PATIENT.withTls(Certificates.make(folder));
    try (Node alice = Node.listening(1, own, "/ip4/127.0.0.1/tcp/0/wss");
        Node bob = Node.started(2)) {
      assertThatThrownBy(() -> Node.get(bob.transport.dial(alice.address())))
          .hasMessageContaining("the server's certificate is not trusted");
      try (Certificates trust = Certificates.trust(folder);
          Node carol = Node.started(3)) {
        assertThat(trust).isNotNull();
        String address = alice.address().text();
        for (String name : new String[] {"node.test", "other.test"}) {
          PeerAddress named = new PeerAddress(address.replace("/wss", "/tls/sni/" + name + "/ws"));
          CompletionStage<?> dialled = carol.transport.dial(named);
          if (name.equals("node.test")) {
            assertThat(Node.get(dialled)).isEqualTo(alice.id());
            Node.await(carol.connected).connection.close("enough");
            assertEmptied(carol);
          } else {
            assertThatThrownBy(() -> Node.get(dialled)).hasMessageContaining("other.test");
          }
        }
      }
    }
  }

  @Test
  void listen_overTlsWithoutACertificate_saysWhatIsMissing() {
    try (Node alice =
        new Node(1, PATIENT.withListen(new PeerAddress("/ip4/127.0.0.1/tcp/0/wss")))) {
      assertThatThrownBy(() -> alice.transport.start(alice))
          .isInstanceOf(TransportException.class)
          .hasMessageStartingWith("cannot listen on /ip4/127.0.0.1/tcp/0/wss: ")
          .hasMessageContaining("TLS_CERTIFICATE");
    }
  }
}
