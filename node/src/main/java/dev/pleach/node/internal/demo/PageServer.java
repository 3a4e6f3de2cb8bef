package dev.pleach.node.internal.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Serves the files of the demo page that runs as a peer, and the files of the npm package. */
final class PageServer implements AutoCloseable {
  /**
   * The preferred port. The port stays the same between demos, because a browser stores a separate
   * list for each host and port.
   */
  private static final int PREFERRED_PORT = 8765;

  private static final String RESOURCES = "/dev/pleach/node/web/page/";
  private static final String PACKAGE = "/pleach/";
  private static final Pattern NAME = Pattern.compile("[a-zA-Z-]+\\.[a-z]+");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "json", "application/json",
          "svg", "image/svg+xml",
          "webmanifest", "application/manifest+json",
          "wasm", "application/wasm");

  /** The policy allows {@code wasm-unsafe-eval}, because the engine is WebAssembly. */
  private static final String POLICY =
      "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; style-src 'unsafe-inline';"
          + " connect-src *; base-uri 'none'; frame-ancestors 'none'";

  private final HttpServer server;
  private final Path npmPackage;
  private final byte[] settings;

  private PageServer(HttpServer server, Path npmPackage, String signals) {
    this.server = server;
    this.npmPackage = npmPackage;
    this.settings =
        Json.object("signals", List.of(signals), "files", files(npmPackage)).getBytes(UTF_8);
  }

  /**
   * Returns the JavaScript and WebAssembly files of the package. The page caches these files for
   * offline use.
   */
  private static List<String> files(Path npmPackage) {
    try (Stream<Path> all = Files.list(npmPackage)) {
      return all.map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".js") || name.endsWith(".wasm"))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + npmPackage, e);
    }
  }

  /**
   * Starts the server.
   *
   * @param npmPackage the folder that contains the files of the npm package
   * @param signals the URL of the signalling server on which pages find each other
   */
  static PageServer start(InetAddress host, Path npmPackage, String signals) {
    if (!Files.exists(npmPackage.resolve("pleach.wasm"))) {
      throw new Failures.FailedException(
          "the WebAssembly engine is missing from "
              + npmPackage
              + "; build the engine with './mvnw -pl browser -am -Dmaven.test.skip package'");
    }
    PageServer page = new PageServer(bind(host), npmPackage, signals);
    page.server.createContext("/", page::handle);
    page.server.start();
    return page;
  }

  private static HttpServer bind(InetAddress host) {
    try {
      return HttpServer.create(new InetSocketAddress(host, PREFERRED_PORT), 0);
    } catch (BindException e) {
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
      headers.set("Content-Security-Policy", POLICY);
      headers.set("Cache-Control", "no-cache");
      headers.set("X-Content-Type-Options", "nosniff");
      exchange.sendResponseHeaders(200, file.get().length);
      exchange.getResponseBody().write(file.get());
    }
  }

  private Optional<byte[]> file(String path) throws IOException {
    boolean isPackageFile = path.startsWith(PACKAGE);
    String name = path.substring(isPackageFile ? PACKAGE.length() : 1);
    if (name.isEmpty()) {
      name = "index.html";
    }
    if (!NAME.matcher(name).matches()) {
      return Optional.empty();
    }
    if (path.equals("/settings.json")) {
      return Optional.of(settings);
    }
    if (isPackageFile) {
      Path file = npmPackage.resolve(name);
      return Files.exists(file) ? Optional.of(Files.readAllBytes(file)) : Optional.empty();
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
