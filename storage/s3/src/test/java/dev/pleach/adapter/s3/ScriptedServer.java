package dev.pleach.adapter.s3;

import com.sun.net.httpserver.HttpServer;
import dev.pleach.port.RemoteStorage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** An HTTP server that answers requests with a predefined sequence of replies. */
final class ScriptedServer implements AutoCloseable {
  private final HttpServer server;
  private final Queue<Reply> replies = new ArrayDeque<>();

  /** The received requests, in the form {@code PUT /hedge/key If-Match}. */
  final List<String> requests = Collections.synchronizedList(new ArrayList<>());

  /**
   * A scripted reply.
   *
   * @param status the HTTP status, or 0 to close the connection without a response
   * @param isComplete false to declare a longer body than is sent and leave the connection open
   */
  record Reply(int status, Map<String, String> headers, String body, boolean isComplete) {
    Reply(int status, Map<String, String> headers, String body) {
      this(status, headers, body, true);
    }
  }

  ScriptedServer(Reply... replies) throws IOException {
    this.replies.addAll(List.of(replies));
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          StringBuilder request =
              new StringBuilder(exchange.getRequestMethod() + " " + exchange.getRequestURI());
          exchange.getRequestHeaders().keySet().stream()
              .filter(name -> name.startsWith("If-"))
              .forEach(name -> request.append(' ').append(name));
          requests.add(request.toString());
          Reply reply = this.replies.remove();
          if (reply.status() == 0) {
            exchange.close();
            return;
          }
          reply.headers().forEach(exchange.getResponseHeaders()::set);
          byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
          int declaredLength = reply.isComplete() ? body.length : body.length + 1;
          exchange.sendResponseHeaders(reply.status(), declaredLength == 0 ? -1 : declaredLength);
          exchange.getResponseBody().write(body);
          exchange.getResponseBody().flush();
          if (reply.isComplete()) {
            exchange.close();
          }
        });
    server.start();
  }

  static Reply etag(String etag, String body) {
    return new Reply(200, Map.of("ETag", '"' + etag + '"'), body);
  }

  static Reply error(int status, String code) {
    return new Reply(
        status, Map.of(), "<Error><Code>" + code + "</Code><Message>said so</Message></Error>");
  }

  String endpoint() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  RemoteStorage open() {
    return S3StorageProvider.open(
        "s3://hedge/a?endpoint=" + endpoint(), S3ServerFixture.CREDENTIALS, Path.of("no", "home"));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
