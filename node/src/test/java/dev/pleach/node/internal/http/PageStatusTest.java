package dev.pleach.node.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the status that a node gives to its web page. Needs neither WebRTC nor a browser. */
@Tag("long")
class PageStatusTest {
  private static final String TOPIC = "secret topic";

  @TempDir private Path folder;

  @Test
  void pageStatus_withADatabaseAndATopic_containsNeitherAddressNorTopic() {
    List<String> options = List.of("--listen", "/ip4/127.0.0.1/tcp/0", "--topic", TOPIC);
    try (NodeProcess node =
        NodeProcess.start(folder.resolve("node"), folder.resolve("node.log"), options)) {
      String address =
          node.client()
              .call("database/create", Json.node("private", false))
              .path("address")
              .asText();
      assertThat(node.client().call("status", Json.node()).toString()).contains(TOPIC);

      JsonNode status = node.client().call("page/status", Json.node());

      assertThat(status.path("pools")).hasSize(1);
      assertThat(status.path("databases")).hasSize(1);
      assertThat(status.toString()).doesNotContain(address, TOPIC);
    }
  }
}
