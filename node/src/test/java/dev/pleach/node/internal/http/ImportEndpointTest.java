package dev.pleach.node.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.inspector.internal.http.AccessPolicy;
import dev.pleach.inspector.internal.http.AdminServer;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the results of {@code doc/import}, over HTTP and on the command line. */
@Tag("integration")
class ImportEndpointTest {
  @TempDir private Path folder;
  private final AtomicInteger commitsLeft = new AtomicInteger(Integer.MAX_VALUE);
  private final Store store = new FillingStore(InMemStore.create(), commitsLeft);
  private final Pleach pleach =
      Pleach.open(PleachOptions.builder(store, InMemKeyStore.create()).build());
  private final Collection plants = ApiBridge.createDatabase(pleach).createCollection("plants");
  private final AdminServer server =
      AdminServer.start(
          HostPort.parse("127.0.0.1:0"), () -> pleach, new AccessPolicy("secret", List.of()));

  /** Fails like a full disk once a number of commits have succeeded. */
  private record FillingStore(Store inner, AtomicInteger commitsLeft) implements ForwardingStore {
    @Override
    public CommitResult commit(Batch batch) {
      if (commitsLeft.getAndDecrement() <= 0) {
        throw new StoreException("the disk is full");
      }
      return inner.commit(batch);
    }
  }

  @AfterEach
  void close() {
    commitsLeft.set(Integer.MAX_VALUE);
    server.close();
    pleach.close();
  }

  /** Returns documents without an id, after one invalid document. */
  private static List<String> documents() {
    return IntStream.range(0, 400)
        .mapToObj(i -> i == 0 ? "{\"_id\":[]}" : "{\"n\":" + i + "}")
        .toList();
  }

  private HttpResponse<String> post(List<String> documents) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + server.address() + "/v1/doc/import"))
            .header("Content-Type", "application/json")
            .header("Authorization", "Bearer secret")
            .POST(
                HttpRequest.BodyPublishers.ofString(
                    "{\"collection\":\"plants\",\"documents\":" + documents + "}"))
            .build();
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .build()
        .sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .join();
  }

  @Test
  void request_diskFills_returnsTheResultSoFar() {
    commitsLeft.set(3);

    HttpResponse<String> response = post(documents());

    assertThat(response.statusCode()).isEqualTo(500);
    JsonNode imported = Json.parse("the response", response.body()).path("imported");
    assertThat(imported.path("inserted").asLong()).isPositive().isEqualTo(plants.countDocuments());
    assertThat(imported.path("refused").findValuesAsText("index")).containsExactly("0");
  }

  @Test
  void request_keyWithADot_returnsANote() {
    JsonNode result = Json.parse("the response", post(List.of("{\"log.level\":1}")).body());

    assertThat(result.path("inserted").asLong()).isOne();
    assertThat(result.path("notes").path(0).asText()).contains("log");
  }

  @Test
  void command_diskFills_printsTheResultSoFar() throws IOException {
    Path file = Files.write(folder.resolve("plants.jsonl"), documents());
    commitsLeft.set(3);

    CommandRun run =
        CommandRun.of(
            "client",
            "--http",
            server.address().toString(),
            "--token",
            "secret",
            "doc",
            "import",
            "plants",
            file.toString());

    assertThat(run.exitCode()).isOne();
    assertThat(plants.countDocuments()).isPositive();
    assertThat(run.messages())
        .contains("the disk is full", "line 1: ", "\"inserted\":" + plants.countDocuments() + ",");
  }
}
