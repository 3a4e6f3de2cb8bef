package dev.pleach.node.internal.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pleach.inspector.internal.http.AdminServer;
import dev.pleach.inspector.internal.http.RequestExecutor;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.node.internal.monitor.Monitor;
import dev.pleach.node.internal.text.PrometheusText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * Serves {@code GET /health} and {@code GET /metrics} without authentication. The server has its
 * own platform threads, so API requests that compute or wait do not delay these endpoints.
 */
public final class MetricsServer implements AutoCloseable {
  private static final String TEXT = "text/plain; charset=utf-8";

  /** The maximum number of concurrent requests. Further requests are queued. */
  private static final int REQUESTS_MAX = 32;

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private final HttpServer server;
  private final RequestExecutor workers =
      RequestExecutor.onPlatformThreads(REQUESTS_MAX, REQUEST_TIMEOUT);
  private final Monitor monitor;
  private final HostPort bound;

  private MetricsServer(HostPort address, Monitor monitor) {
    this.server = AdminServer.bind("--metrics", address);
    this.monitor = monitor;
    this.bound = new HostPort(address.host(), server.getAddress().getPort());
  }

  /**
   * Starts the server.
   *
   * @throws dev.pleach.inspector.internal.text.Failures.FailedException if the address cannot be
   *     bound
   */
  public static MetricsServer start(HostPort address, Monitor monitor) {
    MetricsServer metrics = new MetricsServer(address, monitor);
    metrics.server.createContext("/", metrics::handle);
    metrics.server.setExecutor(metrics.workers);
    metrics.server.start();
    return metrics;
  }

  public HostPort address() {
    return bound;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      if (!exchange.getRequestMethod().matches("GET|HEAD")) {
        exchange.getResponseHeaders().set("Allow", "GET, HEAD");
        send(
            exchange, 405, TEXT, "GET is needed; 'pleach client' must use the address of --http\n");
      } else if ("/health".equals(path)) {
        Optional<String> failure = monitor.unhealthyReason();
        send(exchange, failure.isEmpty() ? 200 : 503, TEXT, failure.orElse("ok\n"));
      } else if ("/metrics".equals(path)) {
        send(exchange, 200, PrometheusText.MEDIA_TYPE, monitor.metrics());
      } else {
        send(exchange, 404, TEXT, "the available paths are /health and /metrics\n");
      }
    }
  }

  private static void send(HttpExchange exchange, int status, String type, String text)
      throws IOException {
    exchange.getResponseHeaders().set("Content-Type", type);
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(status, -1);
    } else {
      byte[] body = text.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    workers.close();
  }
}
