package dev.pleach.node.internal.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;

/**
 * Serves the static files of the node's web page. The files contain no data and load nothing from
 * other origins.
 */
final class StaticPage {
  private record File(String resource, String type) {}

  private static final Map<String, File> FILES =
      Map.of(
          "/", new File("node.html", "text/html; charset=utf-8"),
          "/node.js", new File("node.js", "text/javascript; charset=utf-8"));

  /**
   * The content security policy allows the inline styles of the page, and prevents scripts in
   * document contents from running.
   */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; connect-src 'self'; style-src 'unsafe-inline';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private StaticPage() {}

  static boolean has(String path) {
    return FILES.containsKey(path);
  }

  static void send(HttpExchange exchange) throws IOException {
    File file = Objects.requireNonNull(FILES.get(exchange.getRequestURI().getPath()));
    try (InputStream in = StaticPage.class.getResourceAsStream(file.resource())) {
      byte[] bytes = Objects.requireNonNull(in, file.resource()).readAllBytes();
      Headers headers = exchange.getResponseHeaders();
      headers.set("Content-Type", file.type());
      headers.set("Content-Security-Policy", POLICY);
      headers.set("Cache-Control", "no-store");
      headers.set("Referrer-Policy", "no-referrer");
      headers.set("X-Content-Type-Options", "nosniff");
      exchange.sendResponseHeaders(200, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }
}
