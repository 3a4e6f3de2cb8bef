package dev.pleach.node.internal.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pleach.dag.Multibase;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.Watch;
import dev.pleach.node.internal.text.QrCode;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.replica.PoolListener;
import dev.pleach.replica.PoolPeer;
import dev.pleach.replica.PoolStatus;
import dev.pleach.replica.ReplicationPool;
import dev.pleach.replica.SyncReason;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a todo list as a web page. {@code GET /} returns the page. {@code GET /api/state} waits
 * until the state differs from the version in the request, and returns the state. {@code POST
 * /api/do} edits the list. Every API request must present a key from the page's link, so no other
 * page can use the API.
 */
public final class TodoPage implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TodoPage.class);
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final int REQUESTS_MAX = 64;
  private static final int BODY_BYTES_MAX = 65_536;
  private static final int TITLE_CHARS_MAX = 500;
  private static final int TODOS_MAX = 1_000;
  private static final int KEY_BYTES = 16;
  private static final long WAIT_MILLIS_MAX = 15_000;
  private static final Map<String, String> FILES =
      Map.of("/", "text/html; charset=utf-8", "/todo.js", "text/javascript; charset=utf-8");

  static {
    // The JDK's server reads these properties once. Responses then do not wait for the client's TCP
    // acknowledgement, and incomplete requests do not block a worker forever.
    System.setProperty("sun.net.httpserver.nodelay", "true");
    System.setProperty("sun.net.httpserver.maxReqTime", "30");
  }

  private final String name;
  private final Optional<Database> database;
  private final Collection todos;
  private final ReplicationPool pool;
  private final String invite;
  private final String qr;
  private final String key;
  private final HttpServer server;
  private final ThreadPoolExecutor workers;
  private final Watch watch;
  private final Optional<Watch> syncWatch;
  private final Entropy entropy;

  /**
   * The version of the state, which is incremented on each change. The object is also the lock that
   * guards the version.
   */
  private final AtomicLong version = new AtomicLong(1);

  private TodoPage(
      InetSocketAddress listen,
      String name,
      Optional<Database> database,
      Collection todos,
      ReplicationPool pool,
      String invite,
      String qr,
      Entropy entropy)
      throws IOException {
    this.name = name;
    this.database = database;
    this.todos = todos;
    this.pool = pool;
    this.invite = invite;
    this.qr = qr;
    this.entropy = entropy;
    this.key = random();
    server = HttpServer.create(listen, 64);
    workers =
        new ThreadPoolExecutor(
            0,
            REQUESTS_MAX,
            10,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new DefaultThreadFactory("pleach-todo-page", true));
    server.setExecutor(workers);
    server.createContext("/", this::handle);
    server.start();
    watch = todos.watch(_ -> changed());
    syncWatch = database.map(one -> one.watchSyncState(_ -> changed()));
    var _ =
        pool.subscribe(
            new PoolListener() {
              @Override
              public void changed(PoolPeer peer) {
                TodoPage.this.changed();
              }

              @Override
              public void gone(PeerId peer) {
                TodoPage.this.changed();
              }
            });
  }

  /**
   * Starts serving a page that also shows the sync state of the database that contains the todos.
   */
  public static TodoPage start(
      InetSocketAddress listen,
      String name,
      Database database,
      Collection todos,
      ReplicationPool pool,
      dev.pleach.docdb.Invite invite,
      Entropy entropy) {
    String link = invite.link();
    return start(
        listen,
        name,
        Optional.of(database),
        todos,
        pool,
        link,
        link.toUpperCase(Locale.ROOT),
        entropy);
  }

  private static TodoPage start(
      InetSocketAddress listen,
      String name,
      Optional<Database> database,
      Collection todos,
      ReplicationPool pool,
      String link,
      String qr,
      Entropy entropy) {
    try {
      return new TodoPage(listen, name, database, todos, pool, link, QrCode.of(qr).svg(), entropy);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot serve a page on " + listen + ": " + e.getMessage(), e);
    }
  }

  private String random() {
    byte[] bytes = new byte[KEY_BYTES];
    entropy.fill(bytes);
    return Multibase.base32(bytes);
  }

  /** Returns the name of this device on the page. */
  public String name() {
    return name;
  }

  /** Returns the link that opens the page. The link contains the key. */
  public String link() {
    return "http://" + NetUtil.toSocketAddressString(server.getAddress()) + "/#" + key;
  }

  private void changed() {
    synchronized (version) {
      version.incrementAndGet();
      version.notifyAll();
    }
  }

  @Override
  public void close() {
    watch.close();
    syncWatch.ifPresent(Watch::close);
    server.stop(0);
    workers.shutdownNow();
  }

  // ---- request handling

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      if (FILES.containsKey(path)) {
        file(exchange, path);
      } else if (!isAllowed(exchange)) {
        send(exchange, 403, error("open the page with its complete link"));
      } else if (path.equals("/api/state")) {
        send(exchange, 200, state(seenVersion(exchange.getRequestURI())));
      } else if (path.equals("/api/do") && exchange.getRequestMethod().equals("POST")) {
        edit(exchange);
      } else {
        send(exchange, 404, error("not found"));
      }
    } catch (IOException e) {
      LOG.debug("a page disconnected: {}", e.getMessage());
    } catch (RuntimeException e) {
      if (!workers.isShutdown()) {
        LOG.warn("the todo page failed", e);
      }
    }
  }

  private boolean isAllowed(HttpExchange exchange) {
    String given = Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("X-Key"), "");
    return MessageDigest.isEqual(
        given.getBytes(StandardCharsets.UTF_8), key.getBytes(StandardCharsets.UTF_8));
  }

  private void file(HttpExchange exchange, String path) throws IOException {
    String resource = path.equals("/") ? "todo.html" : path.substring(1);
    try (InputStream in = TodoPage.class.getResourceAsStream("/dev/pleach/node/web/" + resource)) {
      byte[] bytes = Objects.requireNonNull(in, resource).readAllBytes();
      exchange.getResponseHeaders().set("Content-Type", FILES.getOrDefault(path, ""));
      exchange
          .getResponseHeaders()
          .set("Content-Security-Policy", "default-src 'self'; style-src 'unsafe-inline'");
      exchange.getResponseHeaders().set("Referrer-Policy", "no-referrer");
      exchange.sendResponseHeaders(200, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  private static void send(HttpExchange exchange, int status, ObjectNode body) throws IOException {
    byte[] bytes = body.toString().getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    exchange.sendResponseHeaders(status, bytes.length);
    try (OutputStream out = exchange.getResponseBody()) {
      out.write(bytes);
    }
  }

  private static ObjectNode error(String message) {
    return MAPPER.createObjectNode().put("error", message);
  }

  private static long seenVersion(URI uri) {
    String query = Objects.requireNonNullElse(uri.getQuery(), "");
    return query.matches("seen=\\d{1,18}") ? Long.parseLong(query.substring(5)) : 0;
  }

  private ObjectNode state(long seenVersion) {
    long now;
    synchronized (version) {
      long deadline = System.nanoTime() + WAIT_MILLIS_MAX * 1_000_000;
      long left = WAIT_MILLIS_MAX;
      while (version.get() == seenVersion && left > 0) {
        try {
          version.wait(left);
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          break;
        }
        left = (deadline - System.nanoTime()) / 1_000_000;
      }
      now = version.get();
    }
    PoolStatus status = pool.status().toCompletableFuture().join();
    ObjectNode state = MAPPER.createObjectNode();
    state.put("version", now);
    state.put("name", name);
    state.put("paused", status.isPaused());
    state.put("unreachable", status.unreachable().orElse(""));
    long pending = count(status, PoolPeer.State.CONNECTED);
    state.put(
        "peers", pending + count(status, PoolPeer.State.IN_SYNC)); // only peers that share the list
    state.put("pending", pending);
    database.ifPresent(one -> state.set("sync", toJson(one.syncState())));
    state.put("invite", invite);
    state.put("qr", qr);
    List<Document> all = visibleTodos();
    int older = Math.max(0, all.size() - TODOS_MAX);
    state.put("older", older);
    addTodos(state.putArray("todos"), all.subList(older, all.size()));
    return state;
  }

  private static ObjectNode toJson(SyncState state) {
    return MAPPER
        .createObjectNode()
        .put(
            "inSync",
            state.isSaved() && state.isComplete() && state.isCurrent() && state.reason().isEmpty())
        .put("remedy", state.reason().map(SyncReason::remedy).orElse(""));
  }

  private static long count(PoolStatus status, PoolPeer.State state) {
    return status.peers().stream().filter(peer -> peer.state() == state).count();
  }

  /** Returns the todos to display, oldest first. */
  private List<Document> visibleTodos() {
    return todos.find().stream()
        .filter(todo -> todo.text(Document.ID).isPresent()) // the page needs a string id
        .sorted(Comparator.comparing((Document todo) -> todo.int64("at").orElse(0)))
        .toList();
  }

  private static void addTodos(ArrayNode list, List<Document> documents) {
    for (Document todo : documents) {
      ObjectNode one = list.addObject();
      one.put("id", todo.text(Document.ID).orElse(""));
      one.put("title", todo.text("title").orElse(""));
      one.put("done", todo.bool("done").orElse(false));
    }
  }

  // ---- editing

  private void edit(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
    try {
      if (body.length > BODY_BYTES_MAX) {
        throw new IllegalArgumentException("the request is too long");
      }
      edit(MAPPER.readTree(body));
      send(exchange, 200, MAPPER.createObjectNode());
    } catch (IllegalArgumentException | CompletionException | IOException e) {
      send(exchange, 400, error(String.valueOf(e.getMessage())));
    }
  }

  private void edit(JsonNode request) {
    String id = request.path("id").asText();
    Filter one = Filter.eq(Document.ID, id);
    switch (request.path("do").asText()) {
      case "add" ->
          todos.insertOne(
              Document.builder()
                  .put(Document.ID, random())
                  .put("title", title(request))
                  .put("done", false)
                  .put("at", System.currentTimeMillis())
                  .build());
      case "tick" -> todos.updateOne(one, Update.set("done", request.path("done").asBoolean()));
      case "rename" -> todos.updateOne(one, Update.set("title", title(request)));
      case "delete" -> todos.deleteOne(one);
      case "offline" -> pool.pause().toCompletableFuture().join();
      case "online" -> pool.resume().toCompletableFuture().join();
      default ->
          throw new IllegalArgumentException(
              "'do' must be add, tick, rename, delete, offline or online");
    }
    changed();
  }

  private static String title(JsonNode request) {
    Optional<String> title =
        Optional.of(request.path("title").asText().strip()).filter(text -> !text.isEmpty());
    return title
        .filter(text -> text.length() <= TITLE_CHARS_MAX)
        .orElseThrow(() -> new IllegalArgumentException("a title must have 1 to 500 characters"));
  }
}
