package dev.pleach.node.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.pleach.inspector.internal.http.AdminServer;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the client distinguishes a failure from a value. */
@Tag("integration")
class AdminClientTest {
  /** Earlier releases and other programs may have written any field name. */
  @Test
  void call_documentWithFailureField_isNotTreatedAsFailure() {
    JsonNode document = Json.node("_id", 1, AdminServer.FAILURE, "x");

    assertThat(callWithResponse(document + "\n")).hasToString(document.toString());
  }

  @Test
  void call_failureAfterAValue_throws() {
    String response = "{}\n" + Json.object(AdminServer.FAILURE, "broken in the middle") + "\n";

    assertThatThrownBy(() -> callWithResponse(response))
        .isInstanceOf(Failures.FailedException.class)
        .hasMessage("broken in the middle");
  }

  private static JsonNode callWithResponse(String response) {
    HttpServer server = AdminServer.bind("--http", HostPort.parse("127.0.0.1:0"));
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(response.getBytes(UTF_8));
          }
        });
    server.start();
    try {
      HostPort address = new HostPort("127.0.0.1", server.getAddress().getPort());
      return new AdminClient(address, Optional.empty()).call("status", Json.node());
    } finally {
      server.stop(0);
    }
  }
}
