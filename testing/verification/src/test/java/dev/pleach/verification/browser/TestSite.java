package dev.pleach.verification.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Settings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Serves an empty page and the npm package, and runs a node with the collection {@code todos}. */
final class TestSite implements AutoCloseable {
  static final Path PACKAGE =
      Path.of(System.getProperty("pleach.root", "..")).resolve("browser/target/npm");

  /**
   * A script that sets {@code pleach} in a page. Persistence is off, because Firefox would prompt
   * the user for permission.
   */
  static final String OPEN =
      "window.pleach = await (await import('/index.js')).open({ persist: false })";

  /** An expression that returns the sorted titles of the todos in a page. */
  static final String TITLES = "(await todos.find()).map(todo => todo.title).sort().join()";

  private static final Map<String, String> MEDIA_TYPES =
      Map.of(
          "js",
          "text/javascript",
          "wasm",
          "application/wasm",
          "css",
          "text/css",
          "html",
          "text/html");

  private final Map<String, String> replacements = new ConcurrentHashMap<>();
  private final HttpServer server;
  private final NodeRuntime node;
  private final Database database;
  private final Collection todos;
  private final Map<String, String> headers = new ConcurrentHashMap<>();

  TestSite(Path folder) throws IOException {
    this(folder, Settings.NONE);
  }

  TestSite(Path folder, Settings transport) throws IOException {
    assumeTrue(Files.exists(PACKAGE.resolve("pleach.wasm")), "skipped: the page is not built");
    NodeAdapters parts =
        new NodeAdapters(
            new NodeAdapters.AdapterSpec(NodeAdapters.STORE, Settings.NONE),
            List.of(new NodeAdapters.AdapterSpec(NodeAdapters.TRANSPORT, transport)),
            List.of(new PeerAddress("/ip4/127.0.0.1/tcp/0/ws")));
    node =
        NodeRuntime.open(
            DataDirectory.of(folder.resolve("node")),
            parts,
            List.of(),
            List.of(),
            options -> options.keepsAttachments(true));
    database = ApiBridge.createDatabase(node.pleach());
    todos = database.createCollection("todos");
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  /** Serves another text instead of a file of the package. An empty text results in status 404. */
  void replaceFile(String name, String text) {
    replacements.put(name, text);
  }

  /** Serves the original files again. */
  void restoreFiles() {
    replacements.clear();
  }

  private byte[] readFile(String name) throws IOException {
    String text = replacements.get(name);
    return text == null ? Files.readAllBytes(PACKAGE.resolve(name)) : text.getBytes(UTF_8);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      headers.forEach(exchange.getResponseHeaders()::set);
      String name = exchange.getRequestURI().getPath().substring(1);
      boolean isFile = name.matches("[\\w-]+\\.(js|wasm)|inspector/\\w+\\.(js|css|html)");
      byte[] body = isFile ? readFile(name) : "<!doctype html>".getBytes(UTF_8);
      if (name.equals("clear")) {
        exchange.getResponseHeaders().set("Clear-Site-Data", "\"storage\"");
      }
      String extension = isFile ? name.substring(name.lastIndexOf('.') + 1) : "html";
      exchange.getResponseHeaders().set("Content-Type", MEDIA_TYPES.get(extension));
      exchange.sendResponseHeaders(body.length == 0 ? 404 : 200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** Adds a header to all later responses. */
  void addHeader(String name, String value) {
    headers.put(name, value);
  }

  /** Opens the empty page in a new tab, and waits until the page has loaded. */
  BrowserTab openIn(Chromium browser) throws Exception {
    BrowserTab tab = browser.open(origin());
    tab.awaitValue("location.origin + document.readyState", origin() + "complete");
    return tab;
  }

  String origin() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Returns the node's copy of the collection. */
  Collection todos() {
    return todos;
  }

  /** Returns the port on which the node listens. */
  int nodePort() {
    return Integer.parseInt(database.invite().peers().get(0).text().split("/")[4]);
  }

  /**
   * Returns a script that connects a page to the node through the given port and sets {@code
   * todos}.
   */
  String join(int port) {
    return """
        window.database = await pleach.join('%s')
        await pleach.addPeer('/ip4/127.0.0.1/tcp/%d/ws')
        window.todos = await database.awaitCollection('todos', { timeout: 120000 })
        """
        .formatted(database.address(), port);
  }

  Pleach node() {
    return node.pleach();
  }

  /** Makes the node join a database by an invite link. */
  Database joinAtNode(String link) {
    return node.pleach().join(Invite.parse(link));
  }

  void stopNode() {
    node.close();
  }

  @Override
  public void close() {
    server.stop(0);
    node.close();
  }
}
