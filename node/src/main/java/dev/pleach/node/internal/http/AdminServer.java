package dev.pleach.node.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pleach.node.internal.runtime.Counters;
import dev.pleach.node.internal.runtime.Counters.Count;
import dev.pleach.node.internal.runtime.LentDatabases;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.HostPort;
import dev.pleach.node.internal.text.Json;
import dev.pleach.node.internal.text.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's HTTP face: {@code POST /v1/<path>} with a JSON object; the answer is one JSON value
 * per line. A failure before the first value is an HTTP status with {@code {"error": "..."}}; one
 * in the middle is a last line {@code {"$failure": "..."}}.
 *
 * <p>It is for programs, not for web pages: requests with an {@code Origin}, with a {@code Host}
 * that is not ours (DNS rebinding), or without {@code Content-Type: application/json} (which a page
 * cannot send across origins unasked) are refused. Bound to anything but loopback, or behind a
 * proxy, it wants a token ({@link Gate}).
 *
 * <p>A few paths take bytes instead of JSON, of any length ({@link Taker}), or answer with them
 * ({@link Lines#bytes}).
 *
 * <p>{@code GET /} is the one page that may ask, by the same rules, for what begins with {@link
 * #PAGE}, where nothing can be changed. It holds no data itself, so it needs no token.
 *
 * <p>{@link #close} lets the requests be answered that have begun; others get 503 from then on.
 */
public final class AdminServer implements AutoCloseable {
  static final String PREFIX = "/v1/";
  static final String JSON = "application/json";
  static final String FAILURE = "$failure";

  /** Begins the paths that our own page may ask for. */
  static final String PAGE = "page/";

  /** Longest request body. */
  public static final int BODY_BYTES_MAX = 16 << 20;

  /** Of a body that is refused, what is read before the answer. */
  private static final long PASSED_OVER_BYTES_MAX = 4L * BODY_BYTES_MAX;

  /** Bodies in memory at one time, all requests together; a request beyond it is asked to wait. */
  static final int BODIES_BYTES_MAX = 64 << 20;

  /** Requests answered at one time, streams included; further ones are refused. */
  static final int REQUESTS_MAX = 128;

  /** For a request without a long body, and for each wait within a long one. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);

  /** For the answers that are under way when the node ends. */
  private static final Duration LAST_ANSWERS_MAX = Duration.ofSeconds(5);

  static final String WRONG_TOKEN =
      "no token or a wrong one: give the node's --http-token by --token or PLEACH_HTTP_TOKEN";

  private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
  private static final Pattern CHARSET =
      Pattern.compile("; *charset *= *\"?([^\"; ]+)", Pattern.CASE_INSENSITIVE);

  static {
    // Read once by the JDK's server. Without it every answer waits 40 ms for the client's
    // acknowledgement.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private final Semaphore bodyBytes = new Semaphore(BODIES_BYTES_MAX);
  private final HttpServer server;
  private final Workers workers = new Workers(REQUESTS_MAX, WAIT_MAX);
  private final OpenRequests requests = new OpenRequests();
  private final Map<String, Handler> handlers;
  private final Map<String, Taker> takers;
  private final HostPort bound;
  private final boolean isLoopback;
  private final AtomicBoolean hasWarnedOfProxy = new AtomicBoolean();
  private final Gate gate;
  private final Counters counters;

  /** Answers one kind of request. */
  @FunctionalInterface
  interface Handler {
    /**
     * Answers.
     *
     * @throws IOException if the client has gone
     */
    void handle(JsonNode arguments, Lines answer) throws IOException;
  }

  /** Answers a request whose body is bytes of any length. */
  @FunctionalInterface
  interface Taker {
    /**
     * Takes the body as it comes, and answers.
     *
     * @param mediaType what the client says it is
     * @throws IOException if the client has gone
     */
    void take(String mediaType, InputStream body, Lines answer) throws IOException;
  }

  /** The answer, value by value. */
  interface Lines {
    /** Sends one value as a line. */
    void send(JsonNode value) throws IOException;

    /** Sends a line for each, as it comes: there may be millions. */
    default <T> void sendEach(Iterable<T> all, Function<? super T, ? extends JsonNode> shown)
        throws IOException {
      for (T one : all) {
        send(shown.apply(one));
      }
    }

    /**
     * Begins an answer that is bytes, and returns where they go. Browsers save them, and show none.
     *
     * @param length how many will come; if fewer do, the client learns of it
     */
    OutputStream bytes(String mediaType, long length) throws IOException;

    /**
     * Says that this answer has no end: its thread is interrupted when the node ends, which does
     * not wait for it.
     */
    void goOn();
  }

  private AdminServer(
      HttpServer server,
      HostPort bound,
      Map<String, Handler> handlers,
      Map<String, Taker> takers,
      Gate gate,
      Counters counters) {
    this.server = server;
    this.bound = bound;
    this.handlers = Map.copyOf(handlers);
    this.takers = Map.copyOf(takers);
    this.isLoopback = server.getAddress().getAddress().isLoopbackAddress();
    this.gate = gate;
    this.counters = counters;
  }

  /**
   * Begins to answer for a node.
   *
   * @throws Failures.FailedException if the address cannot be had, or needs a token
   */
  public static AdminServer start(HostPort address, NodeRuntime node, Gate gate) {
    AdminApi api = new AdminApi(node);
    return start(address, api.handlers(), api.takers(), gate, node.counters());
  }

  /**
   * Begins to answer.
   *
   * @throws Failures.FailedException if the address cannot be had, or needs a token
   */
  static AdminServer start(
      HostPort address,
      Map<String, Handler> handlers,
      Map<String, Taker> takers,
      Gate gate,
      Counters counters) {
    gate.requireFor(address);
    HttpServer server = bind("--http", address);
    HostPort bound = new HostPort(address.host(), server.getAddress().getPort());
    AdminServer admin = new AdminServer(server, bound, handlers, takers, gate, counters);
    server.createContext("/", admin::answer);
    server.setExecutor(admin.workers);
    server.start();
    return admin;
  }

  /** Makes each server of a node, so that the JDK has our settings before its first. */
  static HttpServer bind(String option, HostPort address) {
    try {
      return HttpServer.create(address.resolve(), 64);
    } catch (IOException e) {
      throw new Failures.FailedException(
          "cannot listen on " + option + " " + address + ": " + e.getMessage());
    }
  }

  public HostPort address() {
    return bound;
  }

  @Override
  public void close() {
    close(LAST_ANSWERS_MAX);
  }

  /** Ends, and cuts off the answers that take longer. */
  public void close(Duration lastAnswersMax) {
    try {
      requests.finish(lastAnswersMax);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    server.stop(0);
    workers.shutdownNow();
  }

  private void answer(HttpExchange exchange) throws IOException {
    if (!requests.begin()) {
      try (exchange) {
        passOver(exchange);
        error(exchange, 503, "the node is ending");
      }
      return;
    }
    long began = System.nanoTime();
    try {
      answerBegun(exchange);
    } finally {
      if (exchange.getRequestMethod().equals("POST")) {
        count(exchange.getResponseCode(), began);
      }
      requests.end();
    }
  }

  private void count(int status, long beganNanos) {
    counters.add(Count.CALLS, 1);
    if (status >= 400) {
      counters.add(status < 500 ? Count.CALLS_REFUSED : Count.CALL_ERRORS, 1);
    }
    if (!requests.isEndless()) {
      counters.calls().add(System.nanoTime() - beganNanos);
    }
  }

  private void answerBegun(HttpExchange exchange) {
    try (exchange) {
      Optional<Refusal> refusal = refusal(exchange);
      if (refusal.isPresent()) {
        error(exchange, refusal.get().status(), refusal.get().message());
        return;
      }
      if (isForThePage(exchange)) {
        StaticPage.send(exchange);
      } else {
        dispatch(exchange);
      }
    } catch (IOException e) {
      LOG.debug("a client has gone: {}", e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("answering {} failed", exchange.getRequestURI(), e);
    }
  }

  private record Refusal(int status, String message) {}

  private static boolean isForThePage(HttpExchange exchange) {
    return exchange.getRequestMethod().equals("GET")
        && StaticPage.has(exchange.getRequestURI().getPath());
  }

  private Optional<Refusal> refusal(HttpExchange exchange) {
    if (isLoopback && !gate.isOurHost(exchange.getRequestHeaders())) {
      return Optional.of(
          new Refusal(
              403,
              "the Host header does not name this node; behind a proxy, start it with --http-url and --http-token"));
    }
    if (isForThePage(exchange)) {
      return Optional.empty();
    }
    if (!exchange.getRequestMethod().equals("POST")) {
      return Optional.of(new Refusal(405, "POST is needed; see 'pleach client --help'"));
    }
    // Not refused: the proxy may ask for a password itself, and some programs speak HTTP/1.0.
    if (gate.isPublishedWithoutToken(exchange) && !hasWarnedOfProxy.getAndSet(true)) {
      LOG.warn(
          "a call seems to have come through a proxy, and this node has no --http-token: whoever"
              + " gets through can read and write all databases");
    }
    if (exchange.getRequestHeaders().containsKey("Origin") && !isOfOurPage(exchange)) {
      return Optional.of(
          new Refusal(
              403,
              "requests of web pages are refused; for its own page behind a proxy the node needs --http-url"));
    }
    Optional<String> wrongType =
        find(takers, exchange).isPresent()
            ? LongBody.refusal(exchange)
            : Optional.of("Content-Type: application/json is needed")
                .filter(refusal -> !isJson(exchange));
    if (wrongType.isPresent()) {
      return Optional.of(new Refusal(415, wrongType.get()));
    }
    return gate.hasToken(exchange.getRequestHeaders())
        ? Optional.empty()
        : Optional.of(new Refusal(401, WRONG_TOKEN));
  }

  private static boolean isJson(HttpExchange exchange) {
    String type = exchange.getRequestHeaders().getFirst("Content-Type");
    return type != null && type.toLowerCase(Locale.ROOT).startsWith(JSON);
  }

  private static <T> Optional<T> find(Map<String, T> all, HttpExchange exchange) {
    String path = exchange.getRequestURI().getPath();
    return path.startsWith(PREFIX)
        ? Optional.ofNullable(all.get(path.substring(PREFIX.length())))
        : Optional.empty();
  }

  private boolean isOfOurPage(HttpExchange exchange) {
    return exchange.getRequestURI().getPath().startsWith(PREFIX + PAGE)
        && gate.isOurOrigin(exchange.getRequestHeaders());
  }

  private void dispatch(HttpExchange exchange) throws IOException {
    Optional<Taker> taker = find(takers, exchange);
    if (taker.isPresent()) {
      take(exchange, taker.get());
      return;
    }
    Optional<Handler> handler = find(handlers, exchange);
    if (handler.isEmpty()) {
      error(exchange, 404, "unknown path '" + exchange.getRequestURI().getPath() + "'");
      return;
    }
    int bytes = declaredBytes(exchange);
    if (bytes > BODY_BYTES_MAX) {
      passOver(exchange);
      error(exchange, 413, "a request has at most " + BODY_BYTES_MAX + " bytes");
    } else if (!bodyBytes.tryAcquire(bytes)) {
      passOver(exchange);
      error(exchange, 503, "too many requests at the same time: try again");
    } else {
      try {
        dispatch(exchange, handler.get());
      } finally {
        bodyBytes.release(bytes);
      }
    }
  }

  private void take(HttpExchange exchange, Taker taker) throws IOException {
    Answer answer = new Answer(exchange);
    InputStream body = workers.longBody(exchange.getRequestBody());
    try {
      taker.take(LongBody.mediaType(exchange), body, answer);
      answer.end();
    } catch (RuntimeException e) {
      // A client that is still sending would miss the answer.
      long unused = body.transferTo(OutputStream.nullOutputStream());
      answer.fail(e);
    }
  }

  /**
   * Reads a body for nothing, within bounds: a client that is still sending would miss the answer.
   */
  private static void passOver(HttpExchange exchange) throws IOException {
    byte[] part = new byte[8_192];
    long left = PASSED_OVER_BYTES_MAX;
    int read = 0;
    while (left > 0 && read >= 0) {
      read = exchange.getRequestBody().read(part);
      left -= read;
    }
  }

  /** Returns the length that a body claims, or the longest there may be if it claims none. */
  private static int declaredBytes(HttpExchange exchange) {
    String length = exchange.getRequestHeaders().getFirst("Content-Length");
    try {
      return length == null
          ? BODY_BYTES_MAX
          : (int) Math.min(Long.parseLong(length), BODY_BYTES_MAX + 1L);
    } catch (NumberFormatException e) {
      return BODY_BYTES_MAX + 1;
    }
  }

  private void dispatch(HttpExchange exchange, Handler handler) throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
    if (body.length > BODY_BYTES_MAX) {
      error(exchange, 413, "a request has at most " + BODY_BYTES_MAX + " bytes");
      return;
    }
    workers.received();
    Answer answer = new Answer(exchange);
    LentDatabases.beginCall();
    try {
      String text = TextDecoder.decode("the request", body, charset(exchange));
      handler.handle(text.isBlank() ? Json.node() : Json.parse("the request", text), answer);
      answer.end();
    } catch (RuntimeException e) {
      answer.fail(e);
    } finally {
      LentDatabases.endCall();
    }
  }

  /** JSON is UTF-8 by its standard, and yet some clients say otherwise and mean it. */
  private static Charset charset(HttpExchange exchange) {
    Matcher named =
        CHARSET.matcher(
            Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Content-Type"), ""));
    try {
      return named.find() ? Charset.forName(named.group(1)) : StandardCharsets.UTF_8;
    } catch (IllegalArgumentException e) {
      throw new Failures.BadInputException(
          "the charset '" + named.group(1) + "' of the request is unknown; send UTF-8");
    }
  }

  private void error(HttpExchange exchange, int status, String message) throws IOException {
    byte[] body = bytes(Json.object("error", message) + "\n");
    exchange.getResponseHeaders().set("Content-Type", JSON);
    sendHead(exchange, status, body.length);
    exchange.getResponseBody().write(body);
  }

  /** Begins an answer; once the node ends it is the last on its connection. */
  private void sendHead(HttpExchange exchange, int status, long length) throws IOException {
    if (requests.isEnding()) {
      exchange.getResponseHeaders().set("Connection", "close");
    }
    exchange.sendResponseHeaders(status, length);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Sends the status with the first value, so that an early failure still has one of its own. */
  private final class Answer implements Lines {
    private final HttpExchange exchange;
    private boolean begun;
    private boolean isBytes;

    Answer(HttpExchange exchange) {
      this.exchange = exchange;
    }

    @Override
    public void send(JsonNode value) throws IOException {
      begin();
      OutputStream out = exchange.getResponseBody();
      out.write(AdminServer.bytes(value + "\n"));
      out.flush();
    }

    @Override
    public OutputStream bytes(String mediaType, long length) throws IOException {
      begun = true;
      isBytes = true;
      Headers headers = exchange.getResponseHeaders();
      headers.set("Content-Type", LongBody.safe(mediaType));
      headers.set("X-Content-Type-Options", "nosniff");
      headers.set("Content-Disposition", "attachment");
      sendHead(exchange, 200, length == 0 ? -1 : length);
      return exchange.getResponseBody();
    }

    @Override
    public void goOn() {
      exchange.getResponseHeaders().set("X-Accel-Buffering", "no"); // nginx would hold it back
      requests.goOn();
    }

    private void begin() throws IOException {
      if (!begun) {
        begun = true;
        exchange.getResponseHeaders().set("Content-Type", "application/x-ndjson");
        sendHead(exchange, 200, 0);
      }
    }

    void end() throws IOException {
      begin();
    }

    void fail(RuntimeException failure) throws IOException {
      Throwable cause = failure;
      while (cause instanceof CompletionException && cause.getCause() != null) {
        cause = cause.getCause();
      }
      String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
      boolean isInput = Failures.isInput(cause);
      if (!isInput) {
        LOG.warn("{}: {}", exchange.getRequestURI(), message);
        LOG.debug("the failure", cause);
        counters.add(Count.CALL_ERRORS, begun ? 1 : 0); // else the status tells
      }
      if (isBytes) {
        // JDK 25 buffers the headers and the body, and discards the buffer of an incomplete answer.
        exchange.getResponseBody().flush();
        throw new IOException(message); // closes the connection, so that nobody takes it for whole
      }
      if (begun) {
        send(Json.node(FAILURE, message));
      } else {
        error(exchange, Failures.isRefusal(cause) ? 403 : isInput ? 400 : 500, message);
      }
    }
  }
}
