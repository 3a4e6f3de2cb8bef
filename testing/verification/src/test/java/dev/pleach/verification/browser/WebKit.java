package dev.pleach.verification.browser;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.build.browser.ScriptRunner;
import dev.pleach.inspector.internal.text.Json;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * Runs one tab of WebKitGTK on a virtual display, controlled by WebDriver. The test is skipped if
 * WebKitGTK is not installed.
 */
final class WebKit implements ScriptRunner, AutoCloseable {
  private static final String DRIVER = "/usr/bin/WebKitWebDriver";
  private static final String XVFB = "/usr/bin/xvfb-run";
  private static final String CAPABILITIES =
      "{\"capabilities\": {\"alwaysMatch\": {\"timeouts\": {\"script\": 150000}}}}";

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Process process;
  private final String session;

  WebKit(Path folder) throws Exception {
    assumeTrue(
        Files.isExecutable(Path.of(DRIVER)) && Files.isExecutable(Path.of(XVFB)),
        "WebKit skipped: it is not installed (Debian: webkit2gtk-driver xvfb xauth)");
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    ProcessBuilder command = new ProcessBuilder(XVFB, "-a", DRIVER, "--port=" + port);
    command.environment().put("HOME", folder.toString());
    process =
        command
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("webkit.log").toFile())
            .start();
    try {
      String sessions = "http://127.0.0.1:" + port + "/session";
      JsonNode created =
          Awaitility.await("WebKit starts")
              .ignoreExceptions()
              .until(() -> post(sessions, CAPABILITIES), response -> response.has("sessionId"));
      session = sessions + "/" + created.path("sessionId").asText();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private JsonNode post(String address, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(address))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    String response = client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    return Json.parse("the response", response).path("value");
  }

  void navigate(String address) throws Exception {
    post(session + "/url", Json.node("url", address).toString());
  }

  void back() throws Exception {
    post(session + "/back", "{}");
  }

  @Override
  public String evaluate(String promise) throws Exception {
    ObjectNode body = Json.node("script", "return " + promise);
    body.putArray("args");
    JsonNode result = post(session + "/execute/sync", body.toString());
    return result.isTextual() ? result.asText() : result.toString();
  }

  @Override
  public void close() {
    List<ProcessHandle> others = process.descendants().toList();
    others.forEach(ProcessHandle::destroy);
    process.destroy();
  }
}
