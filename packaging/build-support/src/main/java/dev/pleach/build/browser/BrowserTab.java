package dev.pleach.build.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/** Controls a tab of a running Chromium through the DevTools protocol. */
public final class BrowserTab implements ScriptRunner, WebSocket.Listener, AutoCloseable {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Map<Integer, CompletableFuture<JsonNode>> pending = new ConcurrentHashMap<>();
  private final AtomicInteger ids = new AtomicInteger();
  private final StringBuilder partial = new StringBuilder();
  private final WebSocket socket;

  public BrowserTab(URI debugger) {
    socket = CLIENT.newWebSocketBuilder().buildAsync(debugger, this).join();
  }

  /** Opens a page in a new tab of the browser with the given debugging port. */
  static BrowserTab open(int port, String page) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + port + "/json/new?" + page.replace("#", "%23")))
            .PUT(HttpRequest.BodyPublishers.noBody())
            .build();
    String response = CLIENT.send(request, HttpResponse.BodyHandlers.ofString()).body();
    return new BrowserTab(URI.create(parse(response).path("webSocketDebuggerUrl").asText()));
  }

  private static JsonNode parse(String json) {
    try {
      return JSON.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public JsonNode sendCommand(String method, ObjectNode parameters) throws Exception {
    int id = ids.incrementAndGet();
    CompletableFuture<JsonNode> response = new CompletableFuture<>();
    pending.put(id, response);
    ObjectNode message = JSON.createObjectNode().put("id", id).put("method", method);
    message.set("params", parameters);
    socket.sendText(message.toString(), true).get(30, TimeUnit.SECONDS);
    return response.get(150, TimeUnit.SECONDS).path("result");
  }

  /** Evaluates an expression and returns the result as a string. */
  public String evaluateToString(String expression) throws Exception {
    JsonNode result =
        sendCommand(
            "Runtime.evaluate",
            JSON.createObjectNode()
                .put("expression", "String(" + expression + ")")
                .put("awaitPromise", true));
    return result.path("result").path("value").asText();
  }

  @Override
  public String evaluate(String promise) throws Exception {
    JsonNode result =
        sendCommand(
            "Runtime.evaluate",
            JSON.createObjectNode().put("expression", promise).put("awaitPromise", true));
    return result.path("result").path("value").asText(result.toString());
  }

  /** Waits until an expression evaluates to the expected string. */
  public void awaitValue(String expression, String expected) throws Exception {
    Awaitility.await()
        .untilAsserted(
            () -> assertThat(evaluateToString(expression)).as(expression).isEqualTo(expected));
  }

  /** Saves a screenshot for manual inspection. */
  public void saveScreenshot(Path file) throws Exception {
    String png =
        sendCommand("Page.captureScreenshot", JSON.createObjectNode().put("format", "png"))
            .path("data")
            .asText();
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.write(file, Base64.getDecoder().decode(png));
  }

  @Override
  public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
    partial.append(text);
    if (last) {
      JsonNode message = parse(partial.toString());
      partial.setLength(0);
      CompletableFuture<JsonNode> response = pending.remove(message.path("id").asInt());
      if (response != null) {
        response.complete(message);
      }
    }
    from.request(1);
    return CompletableFuture.completedStage(null);
  }

  @Override
  public void close() {
    socket.abort();
  }
}
