package dev.pleach.node.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the results of the routes that write documents, in both forms of the API. */
@Tag("integration")
@ParameterizedClass
@ValueSource(strings = {"v1", "v2"})
class DocumentRoutesTest {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();
  private static NodeProcess node;
  private static int collections;

  private final String collection = "c" + ++collections;
  private final String version;

  DocumentRoutesTest(String version) {
    this.version = version;
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    node = NodeProcess.start(folder.resolve("data"), folder.resolve("log"), List.of("--no-p2p"));
    node.client().call("database/create", Json.node("private", false));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void insertDocuments() throws Exception {
    post(200, "collection/create", "");
    post(200, "doc/insert", "'document':[{'_id':1,'a':[1,9]},{'_id':2}]");
  }

  @Test
  void update_arrayFiltersOrUpsertWithMany_appliesTheOption() throws Exception {
    post(
        200,
        "doc/update",
        "'filter':{'_id':1},'update':{'$set':{'a.$[x]':5}},'arrayFilters':[{'x':{'$gt':5}}]");
    post(
        200,
        "doc/update",
        "'filter':{'_id':3},'update':{'$inc':{'n':1}},'many':true,'upsert':true");

    assertDocuments("[{'_id':1,'a':[1,5]},{'_id':2},{'_id':3,'n':1}]");
  }

  @Test
  void insert_dateWithAnOffset_isReturnedWithTheOffset() throws Exception {
    String call = "{'_id':3,'at':{'$date':'2026-05-01T17:00:00+09:00'}}";
    post(200, "doc/insert", "'document':[" + call + "]");

    assertDocuments("[{'_id':1,'a':[1,9]},{'_id':2}," + call + "]");
  }

  @Test
  void findOneAndUpdate_returnsTheRequestedState() throws Exception {
    String update = "'filter':{},'sort':{'_id':-1},'update':{'$inc':{'n':1}}";

    assertThat(post(200, "doc/find-one-and-update", update))
        .isEqualTo(json("{'document':{'_id':2}}"));
    assertThat(post(200, "doc/find-one-and-update", update + ",'returnDocument':'after'"))
        .isEqualTo(json("{'document':{'_id':2,'n':2}}"));
    assertThat(post(200, "doc/find-one-and-delete", "'filter':{'_id':7}")).isEmpty();
    post(400, "doc/find-one-and-update", update + ",'returnDocument':'new'");
    post(400, "doc/find-one-and-delete", "");
  }

  @Test
  void bulkWrite_duplicateId_failsAndReportsTheOtherWrites() throws Exception {
    String writes =
        "'operations':[{'deleteOne':{'filter':{'_id':1}}},{'insertOne':{'document':{'_id':2}}},"
            + "{'insertOne':{'document':{'_id':3}}}]";

    post(400, "doc/bulk-write", writes + ",'atomic':true");
    assertThat(
            post(400, "doc/bulk-write", writes.replace("]", ",{'deleteOne':{'filter':{'$no':1}}}]"))
                .toString())
        .contains("write 3,");
    assertDocuments("[{'_id':1,'a':[1,9]},{'_id':2}]");
    JsonNode failure = post(400, "doc/bulk-write", writes);
    assertThat(failure.at("/writeErrors/0/index").asInt()).isOne();
    assertThat(failure.at("/result/deletedCount").asInt()).isOne();
    assertDocuments("[{'_id':2}]");
    post(400, "doc/bulk-write", writes + ",'ordered':false");
    assertDocuments("[{'_id':2},{'_id':3}]");
  }

  @Test
  void watch_collectionIsDropped_failsAfterTheEarlierChanges() throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + node.http() + "/v1/watch"))
            .header("Content-Type", "application/json")
            .header("Authorization", "Bearer " + node.token())
            .POST(
                HttpRequest.BodyPublishers.ofString(Json.node("collection", collection).toString()))
            .build();
    try (Stream<String> body = CLIENT.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
      Iterator<String> lines = body.iterator();
      assertThat(lines.next()).contains("watching");

      post(200, "doc/insert", "'document':{'_id':3}");
      post(200, "collection/drop", "");

      assertThat(lines.next()).contains("added");
      assertThat(lines.next()).contains("$failure", "watch has ended");
    }
  }

  @Test
  void schema_isSet_refusesAnInvalidInsert() throws Exception {
    assertThat(
            post(200, "collection/schema", "'schema':{'version':2,'required':['a']}")
                .path("newestVersion")
                .asInt())
        .isEqualTo(2);
    post(400, "doc/insert", "'document':{'_id':3}");
    assertThat(post(200, "collection/schema-violations", "").findValuesAsText("_id"))
        .containsExactly("2");
  }

  @Test
  void changes_inTheShellAndOverHttp_continueAtAPosition() throws Exception {
    List<JsonNode> lines =
        CommandRun.of("client", "--http", node.http(), "doc", "changes", collection).values();
    assertThat(lines).map(line -> line.path("_id").asInt()).containsExactlyInAnyOrder(1, 2);
    node.client()
        .call("doc/erase", Json.node("collection", collection, "filter", json("{'_id':2}")));
    String position = lines.get(1).path("position").asText();

    assertThat(post(200, "doc/changes", "'position':'" + position + "'").toString())
        .contains("\"kind\":\"erased\",\"_id\":2}");
    assertThat(
            CommandRun.of(
                    "client",
                    "--http",
                    node.http(),
                    "doc",
                    "changes",
                    collection,
                    "--follow",
                    "--position",
                    position,
                    "--limit",
                    "1")
                .values())
        .map(line -> line.path("kind").asText())
        .containsExactly("erased");
    post(400, "doc/changes", "'maxAwaitTimeMS':60001");
    post(400, "doc/changes", "'position':'7'");

    node.client().call("collection/erase", Json.node("collection", collection));
    assertThat(post(200, "doc/changes", "'position':'" + position + "'").findValuesAsText("kind"))
        .containsExactly("reset");
    post(400, "doc/changes", "'position':''");
  }

  private void assertDocuments(String expected) {
    List<JsonNode> found = new ArrayList<>();
    node.client().stream("doc/find", Json.node("collection", collection), found::add);
    assertThat(found).containsExactlyElementsOf(json(expected));
  }

  private JsonNode post(int status, String route, String fields) throws Exception {
    String body = ((ObjectNode) json("{" + fields + "}")).put("collection", collection).toString();
    HttpResponse<String> response =
        CLIENT.send(
            HttpRequest.newBuilder(
                    URI.create("http://" + node.http() + "/" + version + "/" + route))
                .header("Content-Type", "application/json")
                .header("Authorization", "Bearer " + node.token())
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    return Json.parse("the response", response.body());
  }

  private static JsonNode json(String text) {
    return Json.parse("the test", text.replace('\'', '"'));
  }
}
