package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that no request ends a node with 256 MB of heap. {@code -Dpleach.soak.from=SEED
 * -Dpleach.soak.count=COUNT} selects other generated pipelines.
 */
@Tag("integration")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class SmallHeapTest {
  private static final int CI_PIPELINES = 12;
  private static final String HUGE_RANGE = "{'$project':{'x':{'$size':{'$range':[0,3000000]}}}}";

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private NodeProcess node;

  @BeforeAll
  void start(@TempDir Path folder) {
    node =
        NodeProcess.start(
            List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
            folder.resolve("data"),
            folder.resolve("log"),
            List.of("--listen", "/ip4/127.0.0.1/tcp/0"));
    node.client().call("database/create", Json.node("private", false));
    for (String name : List.of("c", "large", "lists", "tracks")) {
      node.client().call("collection/create", Json.node("collection", name));
    }
    assertThat(insert("c", repeat(2_000, i -> "{'n':" + i + ",'g':" + i % 2 + "}")))
        .startsWith("200");
  }

  @AfterAll
  void stop() {
    node.kill();
  }

  private static String repeat(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(" , "));
  }

  /** Returns the status and the body of the response. */
  private CompletableFuture<String> post(String route, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + node.http() + "/v1/doc/" + route))
            .header("Content-Type", "application/json")
            .header("Authorization", "Bearer " + node.token())
            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    return client
        .sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(response -> response.statusCode() + " " + response.body());
  }

  private String insert(String collection, String documents) {
    return post("insert", "{'document':[" + documents + "],'collection':'" + collection + "'}")
        .join();
  }

  private static String aggregation(String stages, long millis) {
    return "{'collection':'c','maxTimeMS':" + millis + ",'stages':[" + stages + "]}";
  }

  private String aggregate(String stages) {
    return post("aggregate", aggregation(stages, 0)).join();
  }

  /** Runs a query that needs nearly the whole budget. */
  private String useWholeBudget() {
    return aggregate("{'$limit':1}," + HUGE_RANGE.replace("3000000", "1100000"));
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void aggregate_generatedPipelines_neitherEndTheNodeNorLeak() {
    long from = Long.getLong("pleach.soak.from", 20);
    long count = Long.getLong("pleach.soak.count", CI_PIPELINES);
    long millis = count > CI_PIPELINES ? 6_000 : 1_500;
    for (long seed = from; seed < from + count; seed++) {
      String stages = PipelineGenerator.generate(seed);
      var responses =
          IntStream.range(0, seed % 4 == 0 ? 3 : 1)
              .mapToObj(i -> post("aggregate", aggregation(stages, millis)))
              .toList();
      for (CompletableFuture<String> response : responses) {
        assertThat(response)
            .as("seed %d: %s", seed, stages)
            .succeedsWithin(Duration.ofMinutes(1))
            .asString()
            .containsPattern("^200 |memory budget|time limit|more than");
      }
    }
    assertThat(useWholeBudget()).startsWith("200");
  }

  @Test
  void request_beyondALimit_returns400WithTheCause() {
    assertThat(aggregate(HUGE_RANGE)).startsWith("400").contains("$project", "$range", "-Xmx");
    assertThat(
            post("update", "{'collection':'c','filter':{},'update':[" + HUGE_RANGE + "]}").join())
        .startsWith("400")
        .contains("memory budget");
    assertThat(insert("c", "{'a':[" + "17,".repeat(3_000_000) + "0]}"))
        .startsWith("400")
        .contains("send fewer values");
    for (String route : List.of("find", "count", "distinct")) {
      assertThat(
              post(
                      route,
                      "{'collection':'c','path':'n','maxTimeMS':1,'filter':{'$expr':{'$min':{'$range':[0,100000]}}}}")
                  .join())
          .startsWith("400")
          .contains("time limit of 1 ms");
    }
  }

  @Test
  void insert_severalCommits_validatesAllFirstAndReturnsAllIds() {
    String documents = repeat(70, i -> "{'_id':" + i + ",'a':'" + "x".repeat(200_000) + "'}");
    assertThat(insert("large", documents + ",{'_id':0}")).startsWith("400");
    assertThat(insert("large", documents + ",{'a.b':0}")).startsWith("400");
    assertThat(insert("large", documents + ",{'a':}")).startsWith("400").contains("is not JSON");
    assertThat(post("count", "{'collection':'large'}").join()).contains("\"count\":0");

    JsonNode result =
        Json.parse("the response", insert("large", documents).substring("200 ".length()));

    assertThat(result.path("insertedIds"))
        .extracting(JsonNode::asInt)
        .isEqualTo(IntStream.range(0, 70).boxed().toList());
    assertThat(result.path("commits")).hasSize(70);
    assertThat(post("find", "{'collection':'large'}").join())
        .isEqualTo("200 " + documents.replace(" , ", "\n").replace('\'', '"') + "\n");
  }

  @Test
  void write_manyDocumentsWithLongLists_succeeds() {
    String document = "{'list':[" + repeat(20_000, i -> "" + i % 100) + "]}";
    assertThat(insert("lists", repeat(30, i -> document))).startsWith("200");
    assertThat(
            post(
                    "update",
                    "{'collection':'lists','filter':{},'update':{'$set':{'x':1}},'many':true}")
                .join())
        .startsWith("200");
  }

  @Test
  void sortAndTransaction_documentsExceedTheBudgetWhenDecoded_succeed() {
    String track = "{'points':[" + repeat(1_000, i -> "" + i) + "]}";
    assertThat(insert("tracks", repeat(1_500, i -> track))).startsWith("200");
    String update = "{'updateMany':{'filter':{},'update':{'$inc':{'v':1}}}}";
    assertThat(
            post(
                    "bulk-write",
                    "{'collection':'tracks','atomic':true,'operations':["
                        + update
                        + ","
                        + update
                        + "]}")
                .join())
        .startsWith("200");
    assertThat(
            post("find", "{'collection':'tracks','sort':[{'v':1}],'projection':{'_id':0,'v':1}}")
                .join())
        .isEqualTo("200 " + "{\"v\":2}\n".repeat(1_500));
  }

  @Test
  void explain_beyondTheTimeLimit_returns400() {
    String filter = "{'$expr':{'$min':{'$range':[0,100000]}}}";
    String start = "{'collection':'c','explain':true,'maxTimeMS':1,";
    assertThat(post("find", start + "'filter':" + filter + "}").join())
        .contains("time limit of 1 ms");
    assertThat(post("aggregate", start + "'stages':[{'$match':" + filter + "}]}").join())
        .contains("time limit of 1 ms");
  }

  private Socket send(String body) throws IOException {
    Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), HostPort.parse(node.http()).port());
    socket.setSoTimeout(30_000);
    String request =
        "POST /v1/doc/aggregate HTTP/1.0\r\nHost: 127.0.0.1\r\nAuthorization: Bearer "
            + node.token()
            + "\r\nContent-Type: application/json\r\nContent-Length: "
            + body.length()
            + "\r\n\r\n"
            + body.replace('\'', '"');
    socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
    return socket;
  }

  @Test
  @Timeout(60)
  void aggregate_clientDisconnects_stopsAndReleasesItsMemory() throws IOException {
    try (Socket socket =
        send(
            aggregation(
                "{'$limit':1},{'$set':{'r':{'$range':[0,300000]}}},{'$unwind':'$r'},{'$set':{'r':{'$range':[0,100000]}}},{'$count':'n'}",
                0))) {
      // A client that closes only its output still gets a response.
      socket.shutdownOutput();
      assertThat(socket.getInputStream().readNBytes(12))
          .asString(StandardCharsets.UTF_8)
          .endsWith("200");
      assertThat(aggregate("{'$limit':1}," + HUGE_RANGE.replace("3000000", "1000000")))
          .startsWith("503")
          .contains("try again");
    }
    while (!useWholeBudget().startsWith("200")) {
      Thread.onSpinWait();
    }
  }
}
