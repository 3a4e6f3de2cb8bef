package dev.pleach.inspector.internal.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Serves the static files of the node's web page. The files contain no data and load nothing from
 * other origins.
 */
final class StaticPage {
  private record File(String resource, String type) {}

  private static final List<String> SCRIPTS =
      List.of(
          "node",
          "api",
          "attachments",
          "collection",
          "database",
          "databases",
          "diagnosis",
          "document",
          "dom",
          "format",
          "graph",
          "invite",
          "overview",
          "route",
          "users");

  private static final Map<String, File> FILES = files();

  /**
   * The content security policy prevents scripts in document contents from running. Images are
   * blobs, because only a script can send the token.
   */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; connect-src 'self'; style-src 'self'; img-src blob:;"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private StaticPage() {}

  private static Map<String, File> files() {
    Map<String, File> files = new HashMap<>();
    files.put("/", new File("node.html", "text/html; charset=utf-8"));
    files.put("/node.css", new File("node.css", "text/css; charset=utf-8"));
    for (String script : SCRIPTS) {
      files.put("/" + script + ".js", new File(script + ".js", "text/javascript; charset=utf-8"));
    }
    return Map.copyOf(files);
  }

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
