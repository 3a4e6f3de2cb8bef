package dev.pleach.inspector.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.BulkWriteResult;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.PeerTimeoutException;
import dev.pleach.docdb.QueryMemoryException;
import dev.pleach.files.Existing;
import dev.pleach.files.ImportResult;
import dev.pleach.files.ImportTarget;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.inspector.internal.text.NodeUrl;
import dev.pleach.port.StoreReleasedException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the HTTP server with raw requests, including the rejection of requests that do not come
 * from a local program.
 */
@Tag("integration")
class AdminServerTest {
  private static final String TYPE = "Content-Type: application/json\r\n";
  private static final String HOST = "Host: 127.0.0.1\r\n";
  private static final String TOKEN = "Authorization: Bearer secret\r\n";

  private static final AccessPolicy POLICY = new AccessPolicy("secret", List.of());
  private static final Duration LONG_TIMEOUT = Duration.ofDays(1);

  /** On JDK 25 the default executor is the common pool, which has one thread on two cores. */
  private static final Executor NEW_THREAD = task -> new Thread(task).start();

  private AdminServer server = start();

  private static AdminServer start() {
    return start(POLICY, new RequestMetrics() {});
  }

  private static AdminServer start(AccessPolicy gate, RequestMetrics counters) {
    return AdminServer.start(
        HostPort.parse("127.0.0.1:0"),
        Map.of(
            "echo",
            (in, out) -> out.send(in),
            "page/echo",
            (in, out) -> out.send(in),
            "twice",
            (in, out) -> {
              out.send(in);
              throw new IllegalStateException("broken in the middle");
            },
            "broken",
            (in, out) -> {
              throw new IllegalStateException("broken at once");
            },
            "unanswered",
            (in, out) -> {
              throw new PeerTimeoutException("jobs", Value.of("remote"));
            },
            "released",
            (in, out) -> {
              throw new StoreReleasedException("the schema is lost", new IOException());
            },
            "bulk",
            (in, out) -> {
              List<Cid> commits = List.of(Cid.ofDagCbor(new byte[1]));
              throw ApiBridge.newBulkWriteException(
                  new BulkWriteResult(1, 1, 0, new TreeMap<>(), new TreeMap<>(), commits),
                  new TreeMap<>(Map.of(1, new QueryMemoryException("no memory", true))));
            },
            "import",
            (in, out) -> {
              JsonNode documents = Json.MAPPER.createArrayNode().add(in);
              out.send(ImportEndpoint.importBatch(new UnansweredTarget(), "skip", documents, out));
            },
            "cut",
            (in, out) -> {
              out.bytes("a\r\nSet-Cookie: a/b", 10).write(new byte[4]);
              throw new IllegalStateException("broken in the middle");
            }),
        Map.of(
            "bytes",
            (type, body, out) ->
                out.send(Json.node("type", type, "length", body.readAllBytes().length))),
        gate,
        counters,
        () -> false);
  }

  /** Fails like a partial collection, which may have stored some of the documents by then. */
  private record UnansweredTarget() implements ImportTarget {
    @Override
    public ImportResult take(List<Document> documents, Existing existing) {
      throw new PeerTimeoutException("jobs", Value.of("remote"));
    }

    @Override
    public Optional<Document> findById(Value id) {
      return Optional.empty();
    }

    @Override
    public Attachment attach(byte[] bytes, String mediaType) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] read(Attachment attachment) {
      throw new UnsupportedOperationException();
    }
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void close_whileClientsConnect_closesEveryConnection() throws IOException {
    for (int round = 0; round < 300; round++) {
      List<Socket> clients = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        clients.add(new Socket(InetAddress.getLoopbackAddress(), server.address().port()));
      }
      server.close();
      for (Socket client : clients) {
        try (client) {
          client.setSoTimeout(20_000);
          client.getOutputStream().write('P');
          assertThat(client.getInputStream().read()).isEqualTo(-1);
        } catch (SocketException reset) {
          // A reset also ends the connection. A timeout is not a SocketException.
        }
      }
      server = start();
    }
  }

  private String send(String request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.address().port())) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      socket.shutdownOutput();
      InputStream in = socket.getInputStream();
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String post(String path, String headers, String body) throws IOException {
    return postWithoutToken(path, TOKEN + headers, body);
  }

  private String postWithoutToken(String path, String headers, String body) throws IOException {
    int length = body.getBytes(StandardCharsets.UTF_8).length;
    return send(
        "POST /v1/"
            + path
            + " HTTP/1.1\r\nConnection: close\r\nContent-Length: "
            + length
            + "\r\n"
            + headers
            + "\r\n"
            + body);
  }

  private static void assertStatus(String response, int status) {
    assertThat(response).startsWith("HTTP/1.1 " + status + " ");
  }

  @Test
  void request_declaredCharset_isUsedForDecoding() throws IOException {
    String text = "{\"a\":\"Zo\u00c3\u00ab\"}"; // the two UTF-8 bytes of an e with diaeresis
    String latin = HOST + "Content-Type: application/json; Charset=\"iso-8859-1\"\r\n";
    assertThat(post("echo", latin, "{\"a\":\"Zo\u00eb\"}")).contains(text);
    String unknown = HOST + "Content-Type: application/json;charset=nonsense\r\n";
    assertStatus(post("echo", unknown, "{}"), 400);
    String ascii = HOST + "Content-Type: application/json; charset=us-ascii\r\n";
    String refused = post("echo", ascii, "{\"a\":\"Zo\u00eb\"}");
    assertStatus(refused, 400);
    assertThat(refused).contains("is not US-ASCII at byte 9");
  }

  @Test
  void request_valid_returns200() throws IOException {
    String response = post("echo", HOST + TYPE, "{\"a\": \"\u00e9\"}");
    assertStatus(response, 200);
    assertThat(response).contains("{\"a\":\"\u00e9\"}\n");
  }

  @Test
  void request_numbers_arePreservedAsWritten() throws IOException {
    String response = post("echo", HOST + TYPE, "{\"a\": 1.0, \"b\": 1, \"c\": 9007199254740993}");
    assertThat(response).contains("{\"a\":1.0,\"b\":1,\"c\":9007199254740993}\n");
  }

  @Test
  void request_peerDoesNotAnswer_returns503() throws IOException {
    String response = post("unanswered", HOST + TYPE, "{}");
    assertStatus(response, 503);
    assertThat(response).contains("did not answer", "when a peer is connected");
  }

  @ParameterizedTest
  @ValueSource(strings = {"released", "bulk", "import"})
  void request_transientFailureThatMayFollowACommit_returns500(String path) throws IOException {
    String response = post(path, HOST + TYPE, "{}");
    assertStatus(response, 500);
    assertThat(response).contains("check before retrying");
  }

  @Test
  void request_getMethod_returns405() throws IOException {
    assertStatus(send("GET /v1/echo HTTP/1.1\r\nConnection: close\r\n" + HOST + "\r\n"), 405);
  }

  @Test
  void l13_requestFromWebPage_isRejected() throws IOException {
    assertStatus(post("echo", HOST + TYPE + "Origin: http://127.0.0.1\r\n", "{}"), 403);
    assertStatus(post("echo", HOST + "Content-Type: text/plain\r\n", "{}"), 415);
    assertStatus(post("echo", HOST, "{}"), 415);
  }

  @Test
  void upload_isAccepted_unlessAWebPageCouldSendIt() throws IOException {
    String photo = HOST + "Content-Type: image/jpeg\r\n";
    assertThat(post("bytes", photo, "abc")).contains("{\"type\":\"image/jpeg\",\"length\":3}");
    assertStatus(post("bytes", HOST, "abc"), 415);
    assertStatus(post("bytes", HOST + "Content-Type: text/plain;a=b\r\n", "abc"), 415);
    assertStatus(post("bytes", photo + "Origin: http://127.0.0.1\r\n", "abc"), 403);
    assertStatus(post("bytes", "Host: evil.example\r\nContent-Type: image/jpeg\r\n", "abc"), 403);
    assertStatus(postWithoutToken("bytes", photo, "abc"), 401);
  }

  @Test
  void binaryResponse_failsMidway_isShorterThanDeclaredLength() throws IOException {
    String response = post("cut", HOST + TYPE, "{}");
    assertThat(response.toLowerCase(Locale.ROOT))
        .contains("content-length: 10", "content-type: application/octet-stream")
        .doesNotContain("set-cookie", "broken");
    assertThat(response).endsWith("\r\n\r\n\0\0\0\0");
  }

  private String get(String path, String headers) throws IOException {
    return send("GET " + path + " HTTP/1.1\r\nConnection: close\r\n" + headers + "\r\n");
  }

  @Test
  void ownOrigin_mayRequestOnlyPagePaths() throws IOException {
    String host = "Host: 127.0.0.1:8001\r\n" + TYPE;
    String ours = host + "Origin: http://127.0.0.1:8001\r\n";
    assertStatus(post("page/echo", ours, "{}"), 200);
    assertStatus(post("echo", ours, "{}"), 403);
    assertStatus(post("page/../echo", ours, "{}"), 404);
    for (String other :
        new String[] {
          "http://127.0.0.1:3000", "http://127.0.0.1", "https://evil.example", "null"
        }) {
      assertStatus(post("page/echo", host + "Origin: " + other + "\r\n", "{}"), 403);
    }
  }

  @Test
  void staticPage_needsNoToken_butRequiresAllowedHost() throws IOException {
    String page = get("/", HOST);
    assertStatus(page, 200);
    assertThat(page).contains("default-src 'none'").doesNotContain("secret");
    assertStatus(get("/node.js", HOST + "Origin: http://127.0.0.1\r\n"), 200);
    assertStatus(get("/", "Host: evil.example\r\n"), 403);
    assertStatus(get("/node.html", HOST), 405);
    assertStatus(postWithoutToken("page/echo", HOST + TYPE, "{}"), 401);
  }

  @Test
  void proxyUrl_allowsOnlyItsHostAndOrigin() throws IOException {
    server.close();
    List<NodeUrl> urls = List.of(NodeUrl.parse("https://Node.example:8443/admin/"));
    server = start(new AccessPolicy("secret", urls), new RequestMetrics() {});
    String host = "Host: node.example\r\n";
    String call = TYPE + "X-Forwarded-For: 203.0.113.7\r\n";
    String ours = "Origin: https://node.example:8443\r\n";
    assertStatus(get("/", host), 200);
    assertStatus(post("echo", host + call, "{}"), 200);
    assertStatus(post("page/echo", host + call + ours, "{}"), 200);
    assertStatus(post("page/echo", HOST + call + ours, "{}"), 200);
    assertStatus(postWithoutToken("echo", host + TYPE, "{}"), 401);
    assertStatus(post("echo", host + call + ours, "{}"), 403);
    assertStatus(post("page/echo", host + call + "Origin: https://evil.example\r\n", "{}"), 403);
    assertStatus(post("echo", "Host: node.example.evil.example\r\n" + call, "{}"), 403);
  }

  @Test
  void proxiedRequest_loopbackHost_needsTheToken() throws IOException {
    String request = "POST /v1/echo HTTP/1.0\r\nContent-Length: 0\r\nVia: x\r\n" + HOST + TYPE;
    assertStatus(send(request + "\r\n"), 401);
    assertStatus(send(request + TOKEN + "\r\n"), 200);
    assertStatus(send("GET / HTTP/1.0\r\n" + HOST + "\r\n"), 200); // a load balancer's health check
  }

  @Test
  void counters_countRequestsByResult() throws IOException {
    server.close();
    RequestMetrics counters = mock(RequestMetrics.class);
    server = start(POLICY, counters);
    for (String path : List.of("echo", "nothing", "broken", "twice")) {
      post(path, HOST + TYPE, "{}");
    }
    server.close(); // waits until the last request is complete
    verify(counters, times(4)).countRequest();
    verify(counters, times(1)).countRefusal();
    verify(counters, times(2)).countError();
  }

  @Test
  void l13_dnsRebinding_isRejected() throws IOException {
    assertStatus(post("echo", "Host: evil.example\r\n" + TYPE, "{}"), 403);
    assertStatus(post("echo", "Host: 127.0.0.1.evil.example\r\n" + TYPE, "{}"), 403);
    assertStatus(post("echo", "Host: 127.evil.example:80\r\n" + TYPE, "{}"), 403);
    assertStatus(post("echo", "Host: LOCALHOST:80\r\n" + TYPE, "{}"), 200);
    assertStatus(post("echo", "Host: [::1]:80\r\n" + TYPE, "{}"), 200);
    assertStatus(post("echo", "Host: 127.1.2.3\r\n" + TYPE, "{}"), 200);
  }

  @Test
  void request_invalidJson_returns400() throws IOException {
    for (String body :
        new String[] {"{\"a\":", "{} {}", "{\"a\":1,\"a\":2}", "[".repeat(100_000), "nonsense"}) {
      String response = post("echo", HOST + TYPE, body);
      assertStatus(response, 400);
      assertThat(response).contains("not JSON");
    }
  }

  @Test
  void request_bodyOverLimit_returns413() throws IOException {
    String blanks = " ".repeat(AdminServer.BODY_BYTES_MAX + 1);
    assertStatus(post("echo", HOST + TYPE, blanks), 413);
  }

  @Test
  void request_besideDeclaredButUnsentBodies_returns200() throws IOException {
    List<Socket> slow = new ArrayList<>();
    try {
      for (int i = 0; i < 2 * AdminServer.RUNNING_MAX; i++) {
        slow.add(
            sendHeaders(
                i % 2 == 0
                    ? "Content-Length: " + AdminServer.BODY_BYTES_MAX
                    : "Transfer-Encoding: chunked"));
      }
      assertStatus(post("echo", HOST + TYPE, "{}"), 200);
    } finally {
      for (Socket socket : slow) {
        socket.close();
      }
    }
  }

  /** Sends a request without its body, and waits until the server has read the headers. */
  private Socket sendHeaders(String lengthHeader) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.address().port());
    String head =
        "POST /v1/echo HTTP/1.1\r\nExpect: 100-continue\r\n"
            + HOST
            + TYPE
            + TOKEN
            + lengthHeader
            + "\r\n\r\n";
    socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
    assertStatus(new String(socket.getInputStream().readNBytes(13), StandardCharsets.UTF_8), 100);
    return socket;
  }

  @Test
  void request_unknownPath_returns404WithPath() throws IOException {
    String response = post("nothing", HOST + TYPE, "{}");
    assertStatus(response, 404);
    assertThat(response).contains("/v1/nothing");
  }

  @Test
  void failure_beforeOrAfterFirstValue_isStatusOrLastLine() throws IOException {
    String atOnce = post("broken", HOST + TYPE, "{}");
    assertStatus(atOnce, 500);
    assertThat(atOnce).contains("broken at once");
    String later = post("twice", HOST + TYPE, "{}");
    assertStatus(later, 200);
    assertThat(later).contains("{\"$failure\":\"broken in the middle\"}");
  }

  @Test
  void malformedRequest_doesNotAffectLaterRequests() throws IOException {
    send("\u0000\u0001\u0002 garbage \r\n\r\n");
    assertStatus(post("echo", HOST + TYPE, "{}"), 200);
  }

  @Test
  void request_missingOrWrongToken_returns401() throws IOException {
    String refusal = postWithoutToken("echo", HOST + TYPE, "{}");
    assertStatus(refusal, 401);
    assertThat(refusal).contains("PLEACH_HTTP_TOKEN");
    assertStatus(
        postWithoutToken("echo", HOST + TYPE + "Authorization: Bearer wrong\r\n", "{}"), 401);
    assertStatus(post("echo", HOST + TYPE, "{}"), 200);
  }

  /** Signals when a request arrives, and responds only after the test releases the handler. */
  private static final class BlockingHandler implements AdminServer.Handler {
    final CountDownLatch requested = new CountDownLatch(1);
    final CountDownLatch released = new CountDownLatch(1);

    @Override
    public void handle(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
      requested.countDown();
      try {
        released.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException("interrupted", e);
      }
      out.send(in);
    }
  }

  private void serve(AdminServer.Handler handler) {
    server.close();
    server =
        AdminServer.start(
            HostPort.parse("127.0.0.1:0"),
            Map.of("slow", handler),
            Map.of(),
            POLICY,
            new RequestMetrics() {},
            () -> false);
  }

  /** Sends a request on a keep-alive connection. */
  private CompletableFuture<String> requestAsync() {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return send(
                "POST /v1/slow HTTP/1.1\r\nContent-Length: 2\r\n" + HOST + TYPE + TOKEN + "\r\n{}");
          } catch (IOException e) {
            return "cut";
          }
        },
        NEW_THREAD);
  }

  @Test
  void close_activeRequest_waitsAndRejectsNewRequests() throws Exception {
    BlockingHandler slow = new BlockingHandler();
    serve(slow);
    CompletableFuture<String> activeResponse = requestAsync();
    slow.requested.await();
    CompletableFuture<Void> closed =
        CompletableFuture.runAsync(() -> server.close(LONG_TIMEOUT), NEW_THREAD);
    String other = "";
    while (!other.startsWith("HTTP/1.1 503 ")) { // until the shutdown has started
      other = send("GET / HTTP/1.1\r\n" + HOST + "\r\n");
    }
    assertThat(other).containsIgnoringCase("connection: close").contains("the node is stopping");
    assertThat(closed).isNotDone();
    slow.released.countDown();
    assertStatus(activeResponse.join(), 200);
    assertThat(activeResponse.join()).containsIgnoringCase("connection: close").contains("{}");
    closed.join();
  }

  @Test
  void close_endlessResponse_doesNotWait() throws Exception {
    BlockingHandler slow = new BlockingHandler();
    serve(
        (in, out) -> {
          out.markEndless();
          slow.handle(in, out);
        });
    CompletableFuture<String> activeResponse = requestAsync();
    slow.requested.await();
    server.close(LONG_TIMEOUT);
    assertThat(activeResponse.join()).doesNotContain("{}");
  }

  @Test
  void close_timeoutExpires_abortsResponse() throws Exception {
    BlockingHandler slow = new BlockingHandler();
    serve(slow);
    CompletableFuture<String> activeResponse = requestAsync();
    slow.requested.await();
    server.close(Duration.ofMillis(1));
    assertThat(activeResponse.join()).doesNotContain("{}");
  }

  @Test
  void start_addressInUse_reportsAddress() {
    assertThatThrownBy(
            () ->
                AdminServer.start(
                    server.address(),
                    Map.of(),
                    Map.of(),
                    POLICY,
                    new RequestMetrics() {},
                    () -> false))
        .isInstanceOf(Failures.FailedException.class)
        .hasMessageContaining(server.address().toString());
  }
}
