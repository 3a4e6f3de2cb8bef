package dev.pleach.node.signal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcTransports;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the signalling server with real sockets, and the WebRTC transport that uses the server. */
@Timeout(120)
@Tag("integration")
class SignalServerTest {
  private static final InetSocketAddress ANY = new InetSocketAddress("127.0.0.1", 0);
  private static final SignalOptions WITH_METRICS = SignalOptions.on(ANY).withMetrics(ANY);
  private static final TokenKey KEY = TokenKey.of(new byte[32]);
  private static final PeerAddress ROOM = new PeerAddress("/pleach-room/the-room");

  private static SignalServer start(SignalOptions options) {
    return SignalServer.start(
        options, new SecureRandom()::nextBytes, () -> Instant.now().getEpochSecond());
  }

  private static final class RecordingListener implements WebSocket.Listener {
    final BlockingQueue<String> texts = new LinkedBlockingQueue<>();
    final CompletableFuture<Integer> closed = new CompletableFuture<>();

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
      texts.add(text.toString());
      socket.request(1);
      return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
      closed.complete(code);
      return CompletableFuture.completedStage(null);
    }

    String next() throws InterruptedException {
      return String.valueOf(texts.poll(30, TimeUnit.SECONDS));
    }
  }

  private static WebSocket open(
      SignalServer server, RecordingListener listener, String... headers) {
    var builder = HttpClient.newHttpClient().newWebSocketBuilder();
    for (int i = 0; i < headers.length; i += 2) {
      builder.header(headers[i], headers[i + 1]);
    }
    return builder.buildAsync(URI.create(server.url()), listener).join();
  }

  @Test
  void invalidMessage_disconnectsOnlyItsSender() throws Exception {
    try (SignalServer server = start(SignalOptions.on(ANY))) {
      RecordingListener alice = new RecordingListener();
      WebSocket socket = open(server, alice);
      assertThat(alice.next()).contains("welcome");
      RecordingListener mallory = new RecordingListener();
      open(server, mallory).sendText("{\"type\":[]}", true).join();
      assertThat(mallory.next()).contains("welcome");
      assertThat(mallory.next()).contains("bad-message");
      assertThat(mallory.closed.get(30, TimeUnit.SECONDS)).isEqualTo(4400);
      RecordingListener binary = new RecordingListener();
      open(server, binary).sendBinary(java.nio.ByteBuffer.allocate(9), true).join();
      assertThat(binary.closed.get(30, TimeUnit.SECONDS)).isEqualTo(4400);
      RecordingListener tooLong = new RecordingListener();
      open(server, tooLong).sendText("x".repeat(20_000), true).join();
      assertThat(tooLong.closed.get(30, TimeUnit.SECONDS)).isEqualTo(1009);
      socket.sendText("{\"type\":\"ping\"}", true).join();
      assertThat(alice.next()).contains("pong");
    }
  }

  /** Pages of earlier releases leave the token in the URL. */
  @Test
  void join_tokenInUrl_isAdmitted() throws InterruptedException {
    String token = KEY.issue(TokenKey.ALL_ROOMS, Instant.now().getEpochSecond() + 3_600, 1, "all");
    try (SignalServer server = start(SignalOptions.on(ANY, KEY))) {
      RecordingListener page = new RecordingListener();
      URI url = URI.create(server.url() + "/?token=" + token);
      WebSocket socket =
          HttpClient.newHttpClient().newWebSocketBuilder().buildAsync(url, page).join();

      socket.sendText("{\"type\":\"join\",\"room\":\"the-room\"}", true).join();

      assertThat(page.next()).contains("welcome");
      assertThat(page.next()).contains("joined");
    }
  }

  /**
   * Otherwise any page in a local browser could use up all connections that the loopback address is
   * allowed.
   */
  @Test
  void connect_serverWithoutKey_allowsOnlyLocalOrigins() throws IOException, InterruptedException {
    try (SignalServer server = start(WITH_METRICS)) {
      open(server, new RecordingListener(), "Origin", "http://127.0.0.1:8080");
      open(server, new RecordingListener(), "Origin", "http://localhost");
      for (String foreign : java.util.List.of("https://other.example", "null")) {
        assertThatThrownBy(() -> open(server, new RecordingListener(), "Origin", foreign))
            .isInstanceOf(CompletionException.class);
      }
    }
    try (SignalServer server = start(WITH_METRICS.withOrigins(java.util.List.of("*")))) {
      open(server, new RecordingListener(), "Origin", "https://other.example");
    }
  }

  @Test
  void connect_otherOrigin_isRejected() throws IOException, InterruptedException {
    SignalOptions options = WITH_METRICS.withOrigins(java.util.List.of("https://ours.example"));
    try (SignalServer server = start(options)) {
      open(server, new RecordingListener(), "Origin", "https://ours.example");
      assertThatThrownBy(
              () -> open(server, new RecordingListener(), "Origin", "https://other.example"))
          .isInstanceOf(CompletionException.class);
      assertThat(metrics(server))
          .contains(
              "pleach_signal_connections 1", "pleach_signal_refused_total{reason=\"origin\"} 1");
    }
  }

  @Test
  void socketsBeforeHandshake_areLimited() throws IOException, InterruptedException {
    SignalOptions options = WITH_METRICS.withLimit(SignalOptions.Limit.UPGRADING_MAX, 2);
    byte[] request =
        "GET /other HTTP/1.1\r\nHost: here\r\n\r\n"
            .getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    try (SignalServer server = start(options);
        Socket first = socket(server);
        Socket second = socket(server);
        Socket third = socket(server)) {
      assertThat(third.getInputStream().read()).as("the socket over the limit").isEqualTo(-1);
      assertThat(metrics(server)).as("elsewhere").contains("pleach_signal_connections 0\n");
      for (Socket one : java.util.List.of(first, second)) {
        one.getOutputStream().write(request);
        assertThat(
                new String(
                    one.getInputStream().readNBytes(12),
                    java.nio.charset.StandardCharsets.US_ASCII))
            .isEqualTo("HTTP/1.1 404");
      }
    }
  }

  /** Opens a raw WebSocket that reads nothing after the handshake response. */
  private static Socket openNonReadingSocket(SignalServer server) throws IOException {
    Socket socket = socket(server);
    socket
        .getOutputStream()
        .write(
            ("GET / HTTP/1.1\r\nHost: here\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                    + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13\r\n\r\n")
                .getBytes(java.nio.charset.StandardCharsets.US_ASCII));
    StringBuilder answer = new StringBuilder();
    while (answer.indexOf("\r\n\r\n") < 0) {
      answer.append((char) socket.getInputStream().read());
    }
    return socket;
  }

  private static void sendFrame(Socket socket, int opcode, String text) throws IOException {
    socket.getOutputStream().write(frame(opcode, text));
  }

  private static byte[] frame(int opcode, String text) {
    byte[] bytes = text.getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    byte[] frame = new byte[6 + bytes.length]; // the masking key is all zeros
    frame[0] = (byte) (0x80 | opcode);
    frame[1] = (byte) (0x80 | bytes.length);
    System.arraycopy(bytes, 0, frame, 6, bytes.length);
    return frame;
  }

  private static String metrics(SignalServer server) throws IOException, InterruptedException {
    return get(server.metricsUrl().orElseThrow()).body();
  }

  private static HttpResponse<String> get(String url) throws IOException, InterruptedException {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void metrics_areServedOnlyOnMetricsAddress() throws Exception {
    try (SignalServer server = start(WITH_METRICS)) {
      String counters = server.metricsUrl().orElseThrow();
      assertThat(get(counters).body()).contains("pleach_signal_connections 0\n");
      assertThat(get(counters + "?x").statusCode()).isEqualTo(200);
      assertThat(get(counters.replace("/metrics", "/")).statusCode()).isEqualTo(404);
      HttpResponse<String> onClientAddress =
          get(server.url().replace("ws://", "http://") + "/metrics");
      assertThat(onClientAddress.statusCode()).isEqualTo(404);
      assertThat(onClientAddress.body()).doesNotContain("pleach_signal_");
      URI socket = URI.create(counters.replace("http://", "ws://").replace("/metrics", "/"));
      var builder = HttpClient.newHttpClient().newWebSocketBuilder();
      assertThatThrownBy(() -> builder.buildAsync(socket, new RecordingListener()).join())
          .isInstanceOf(CompletionException.class);
    }
  }

  @Test
  void metrics_notConfigured_areNotServed() throws Exception {
    try (SignalServer server = start(SignalOptions.on(ANY))) {
      assertThat(server.metricsUrl()).isEmpty();
      assertThat(get(server.url().replace("ws://", "http://") + "/metrics").statusCode())
          .isEqualTo(404);
    }
  }

  @Test
  void metrics_afterClose_areNotServed() throws Exception {
    SignalServer server = start(WITH_METRICS);
    String counters = server.metricsUrl().orElseThrow();
    server.close();
    assertThatThrownBy(() -> get(counters)).isInstanceOf(IOException.class);
  }

  @Test
  void slowClient_neverReads_isDisconnectedWithoutCloseFrame() throws Exception {
    try (SignalServer server = start(withSlowClosedIn(100));
        Socket nonReading = openNonReadingSocket(server)) {
      makeSlow(server, nonReading);
      await("the slow client is disconnected")
          .untilAsserted(
              () -> assertThat(metrics(server)).contains("pleach_signal_connections 1\n"));
      assertThat(readUntilClosed(nonReading)).doesNotEndWith("slow");
    }
  }

  @Test
  void slowClient_readsLate_receivesReasonAndIsCountedUntilThen() throws Exception {
    try (SignalServer server = start(withSlowClosedIn(60_000));
        Socket nonReading = openNonReadingSocket(server)) {
      makeSlow(server, nonReading);
      assertThat(metrics(server)).contains("pleach_signal_connections 2\n");
      assertThat(readUntilClosed(nonReading)).endsWith("slow");
    }
  }

  private static SignalOptions withSlowClosedIn(int millis) {
    return WITH_METRICS
        .withLimit(SignalOptions.Limit.UNSENT_BYTES_MAX, 32_768)
        .withLimit(SignalOptions.Limit.MESSAGES_PER_SECOND_MAX, 1 << 20)
        .withLimit(SignalOptions.Limit.FRAMES_PER_SECOND_MAX, 1 << 20)
        .withLimit(SignalOptions.Limit.BYTES_PER_MINUTE_MAX, 1 << 30)
        .withLimit(SignalOptions.Limit.CLOSE_MILLIS_MAX, millis);
  }

  private static void makeSlow(SignalServer server, Socket nonReading) throws Exception {
    RecordingListener alice = new RecordingListener();
    WebSocket socket = open(server, alice);
    String join = "{\"type\":\"join\",\"room\":\"the-room\"}";
    socket.sendText(join, true).join();
    alice.next();
    alice.next();
    sendFrame(nonReading, 1, join);
    String id = alice.next().replaceAll(".*\"id\":\"([a-z2-7]+)\".*", "$1");
    String signal =
        "{\"type\":\"signal\",\"room\":\"the-room\",\"to\":\""
            + id
            + "\",\"connection\":\"c\",\"data\":{\"x\":\""
            + "x".repeat(16_000)
            + "\"}}";
    while (alice.texts.isEmpty()) {
      socket.sendText(signal, true).join();
    }
    assertThat(alice.next()).contains("peer-left", id);
  }

  /** Reads a socket to its end, and returns all data that arrived. */
  private static String readUntilClosed(Socket socket) throws IOException {
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    try {
      socket.getInputStream().transferTo(received);
    } catch (java.net.SocketException reset) {
      assertThat(reset).isNotNull();
    }
    return received.toString(java.nio.charset.StandardCharsets.US_ASCII);
  }

  /** Netty answers pings automatically, so pings never reach the message limit. */
  @Test
  void pingFlood_disconnectsClient() throws Exception {
    SignalOptions options =
        SignalOptions.on(ANY).withLimit(SignalOptions.Limit.FRAMES_PER_SECOND_MAX, 100);
    try (SignalServer server = start(options);
        Socket nonReading = openNonReadingSocket(server)) {
      // One write, because a second write fails if the server has already disconnected.
      ByteArrayOutputStream pings = new ByteArrayOutputStream();
      for (int i = 0; i < 2_000; i++) {
        pings.writeBytes(frame(9, "ping"));
      }
      pings.writeTo(nonReading.getOutputStream());
      // The close reason may be lost, because closing a socket with unread input resets it.
      assertThat(readUntilClosed(nonReading).split("ping", -1)).hasSizeLessThan(2_000);
      RecordingListener alice = new RecordingListener();
      WebSocket socket = open(server, alice);
      for (int i = 0; i < 50; i++) {
        socket.sendPing(java.nio.ByteBuffer.allocate(9)).join();
      }
      socket.sendText("{\"type\":\"ping\"}", true).join();
      assertThat(alice.next()).contains("welcome");
      assertThat(alice.next()).contains("pong");
    }
  }

  private static Socket socket(SignalServer server) throws IOException {
    return new Socket(server.address().getAddress(), server.address().getPort());
  }

  @Test
  void start_portInUse_reportsPort() {
    try (SignalServer server = start(SignalOptions.on(ANY))) {
      assertThatThrownBy(() -> start(SignalOptions.on(server.address())))
          .isInstanceOf(TransportException.class)
          .hasMessageContaining(String.valueOf(server.address().getPort()));
      assertThatThrownBy(() -> start(SignalOptions.on(ANY).withMetrics(server.address())))
          .isInstanceOf(TransportException.class)
          .hasMessageContaining(String.valueOf(server.address().getPort()));
    }
  }

  @Test
  void start_missingCertificate_reportsFile() {
    SignalOptions.TlsFiles files =
        new SignalOptions.TlsFiles(
            java.nio.file.Path.of("no-certificate.pem"), java.nio.file.Path.of("no-key.pem"));
    assertThatThrownBy(() -> start(SignalOptions.on(ANY).withTls(files)))
        .hasMessageContaining("no-certificate.pem");
  }

  // ---- the WebRTC transport

  private static Transport peer(int number, WebRtcOptions options) {
    byte[] seed = new byte[32];
    Arrays.fill(seed, (byte) number);
    Transport transport =
        WebRtcTransports.create(
            SigningKey.ofSeed(seed),
            options
                .withListen(ROOM)
                .withLimit(WebRtcOptions.Limit.SIGNAL_REDIAL_MILLIS_FIRST, 50)
                .withLimit(WebRtcOptions.Limit.SIGNAL_REDIAL_MILLIS_MAX, 500),
            new SecureRandom()::nextBytes,
            System::nanoTime);
    transport.start(SignalServerTest::connected);
    return transport;
  }

  private static ConnectionListener connected(Connection connection) {
    return new ConnectionListener() {
      @Override
      public void frame(byte[] frame) {
        connection.consumed(frame.length);
      }

      @Override
      public void writable() {}

      @Override
      public void closed(String reason) {}
    };
  }

  private static void needsWebRtc() {
    Optional<String> missing = WebRtcTransports.missing();
    assumeTrue(missing.isEmpty(), () -> "WebRTC skipped: " + missing.orElse(""));
  }

  /**
   * Dials until the dial succeeds, because a lost connection to the server must recover
   * automatically.
   */
  private static PeerId dial(Transport from, Transport to) {
    return await("the dial succeeds")
        .ignoreExceptionsInstanceOf(CompletionException.class)
        .until(
            () -> from.dial(to.listenAddresses().get(0)).toCompletableFuture().join(),
            peer -> true);
  }

  @Test
  void peers_connectThroughServer_andReconnectAfterItsRestart() {
    needsWebRtc();
    SignalServer first =
        start(SignalOptions.on(ANY, KEY).withLimit(SignalOptions.Limit.RECONNECT_MILLIS_MAX, 500));
    String token = KEY.issue("the-room", Instant.now().getEpochSecond() + 600, 8, "all");
    WebRtcOptions options =
        WebRtcOptions.defaults().withServers(URI.create(first.url())).withTokens(token);
    try (Transport alice = peer(1, options);
        Transport bob = peer(2, options)) {
      assertThat(dial(alice, bob)).isEqualTo(bob.self());
      first.close();
      try (SignalServer second = start(SignalOptions.on(first.address(), KEY));
          Transport carol = peer(3, options)) {
        assertThat(dial(carol, alice)).isEqualTo(alice.self());
        assertThat(dial(bob, carol)).isEqualTo(carol.self());
        assertThat(second.url()).isEqualTo(first.url());
      }
    }
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void selfSignedCertificate_isAcceptedOnlyByPeersThatTrustIt(@TempDir Path folder)
      throws Exception {
    needsWebRtc();
    SelfSignedCertificate certificate = SelfSignedCertificate.generate(folder);
    try (SignalServer server = start(SignalOptions.on(ANY).withTls(certificate.files()))) {
      assertThat(server.url()).startsWith("wss://");
      WebRtcOptions options = WebRtcOptions.defaults().withServers(URI.create(server.url()));
      try (Transport alice = peer(1, options.withTrusted(certificate.certificate()));
          Transport bob = peer(2, options.withTrusted(certificate.certificate()));
          Transport mallory = peer(3, options)) {
        assertThat(dial(alice, bob)).isEqualTo(bob.self());
        assertThatThrownBy(
                () -> mallory.dial(bob.listenAddresses().get(0)).toCompletableFuture().join())
            .hasMessageContaining("certification path");
      }
    }
  }

  /** The peer has more join messages than the server accepts per second. */
  @Test
  @Tag("long")
  @Tag("extended")
  void peer_joinsManyRooms_isNotRateLimited() throws Exception {
    needsWebRtc();
    try (SignalServer server = start(WITH_METRICS)) {
      WebRtcOptions options = WebRtcOptions.defaults().withServers(URI.create(server.url()));
      try (Transport alice = peer(1, options)) {
        CountDownLatch reached = new CountDownLatch(60);
        for (int i = 0; i < 60; i++) {
          var _ = alice.discovery().orElseThrow().join(new Topic("topic " + i), counting(reached));
        }
        assertThat(reached.await(60, TimeUnit.SECONDS)).isTrue();
        assertThat(metrics(server))
            .contains("pleach_signal_arrivals_total 1\n", "pleach_signal_rooms 61\n")
            .doesNotContain("too-many-messages");
      }
    }
  }

  private static PeerDiscovery.Listener counting(CountDownLatch reached) {
    return new PeerDiscovery.Listener() {
      @Override
      public void found(PeerId peer, PeerAddress address) {}

      @Override
      public void lost(PeerId peer) {}

      @Override
      public void reachable(boolean isReachable, String reason) {
        if (isReachable) {
          reached.countDown();
        }
      }
    };
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void dial_withoutToken_reportsReason() {
    needsWebRtc();
    try (SignalServer server = start(SignalOptions.on(ANY, KEY));
        Transport alice = peer(1, WebRtcOptions.defaults().withServers(URI.create(server.url())));
        Transport bob = peer(2, WebRtcOptions.defaults().withServers(URI.create(server.url())))) {
      assertThatThrownBy(
              () -> alice.dial(bob.listenAddresses().get(0)).toCompletableFuture().join())
          .hasMessageContaining("token-wrong");
    }
  }
}
