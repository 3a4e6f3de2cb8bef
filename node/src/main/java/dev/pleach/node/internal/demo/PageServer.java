package dev.pleach.node.internal.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pleach.dag.Digest;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the files of the demo page that runs as a peer, and the files of its libraries. */
final class PageServer implements AutoCloseable {
  /**
   * The preferred port. The port stays the same between demos, because a browser stores a separate
   * list for each host and port.
   */
  private static final int PREFERRED_PORT = 8765;

  private static final String RESOURCES = "/dev/pleach/node/web/page/";
  private static final Pattern IMPORT_MAP = Pattern.compile("<script type=\"importmap\">([^<]*)");
  private static final Pattern NAME = Pattern.compile("[a-zA-Z-]+\\.[a-z]+");

  private static final Map<String, String> TYPES =
      Map.of(
          "css",
          "text/css; charset=utf-8",
          "txt",
          "text/plain; charset=utf-8",
          "html",
          "text/html; charset=utf-8",
          "js",
          "text/javascript; charset=utf-8",
          "json",
          "application/json",
          "svg",
          "image/svg+xml",
          "webmanifest",
          "application/manifest+json",
          "wasm",
          "application/wasm");

  private final HttpServer server;
  private final PageLibraries libraries;
  private final byte[] settings;

  private PageServer(HttpServer server, PageLibraries libraries, String signals) {
    this.server = server;
    this.libraries = libraries;
    // The page caches the listed files for offline use.
    List<String> files = libraries.files().keySet().stream().sorted().toList();
    this.settings = Json.object("signals", List.of(signals), "files", files).getBytes(UTF_8);
  }

  /**
   * Returns the content security policy of a response. The policy allows WebAssembly, and the
   * import map of the given HTML, because browsers accept only inline import maps.
   */
  private static String policy(String html) {
    Matcher map = IMPORT_MAP.matcher(html.replace("\r\n", "\n"));
    String scripts = "'self' 'wasm-unsafe-eval'";
    if (map.find()) {
      byte[] hash = Digest.sha256(map.group(1).getBytes(UTF_8)).bytes();
      scripts += " 'sha256-" + Base64.getEncoder().encodeToString(hash) + "'";
    }
    return "default-src 'self'; script-src "
        + scripts
        + "; style-src 'self' 'unsafe-inline'; connect-src *; base-uri 'none';"
        + " frame-ancestors 'none'";
  }

  /**
   * Starts the server.
   *
   * @param npmPackage the folder that contains the files of the npm package
   * @param signals the URL of the signalling server on which pages find each other
   */
  static PageServer start(InetAddress host, Path npmPackage, String signals) {
    PageLibraries libraries = new PageLibraries(npmPackage);
    PageServer page = new PageServer(bind(host), libraries, signals);
    page.server.createContext("/", page::handle);
    page.server.start();
    return page;
  }

  private static HttpServer bind(InetAddress host) {
    try {
      return HttpServer.create(new InetSocketAddress(host, PREFERRED_PORT), 0);
    } catch (BindException _) {
      System.err.println(
          "port "
              + PREFERRED_PORT
              + " is in use; the page is served on another port, where the page starts with a"
              + " new list");
    } catch (IOException e) {
      throw new Failures.FailedException("cannot serve the page: " + e.getMessage());
    }
    try {
      return HttpServer.create(new InetSocketAddress(host, 0), 0);
    } catch (IOException e) {
      throw new Failures.FailedException("cannot serve the page: " + e.getMessage());
    }
  }

  /** Returns the URL of the page. */
  String url() {
    InetAddress host = server.getAddress().getAddress();
    String name = host.getHostAddress();
    String urlHost = name.contains(":") ? "[" + name + "]" : name;
    return "http://" + urlHost + ":" + server.getAddress().getPort() + "/";
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Optional<byte[]> file = file(exchange.getRequestURI().getPath());
      if (file.isEmpty()) {
        exchange.sendResponseHeaders(404, -1);
        return;
      }
      String name = exchange.getRequestURI().getPath();
      String extension = name.endsWith("/") ? "html" : name.substring(name.lastIndexOf('.') + 1);
      Headers headers = exchange.getResponseHeaders();
      headers.set("Content-Type", TYPES.getOrDefault(extension, "application/octet-stream"));
      String html = extension.equals("html") ? new String(file.get(), UTF_8) : "";
      headers.set("Content-Security-Policy", policy(html));
      headers.set("Cache-Control", "no-cache");
      headers.set("X-Content-Type-Options", "nosniff");
      exchange.sendResponseHeaders(200, file.get().length);
      exchange.getResponseBody().write(file.get());
    }
  }

  private Optional<byte[]> file(String path) throws IOException {
    String name = path.equals("/") ? "index.html" : path.substring(1);
    Path library = libraries.files().get(name);
    if (library != null) {
      return Optional.of(Files.readAllBytes(library));
    }
    if (!NAME.matcher(name).matches()) {
      return Optional.empty();
    }
    if (path.equals("/settings.json")) {
      return Optional.of(settings);
    }
    if (path.equals("/licenses.txt")) {
      return Optional.of(libraries.readLicenses().getBytes(UTF_8));
    }
    try (InputStream in = PageServer.class.getResourceAsStream(RESOURCES + name)) {
      return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
