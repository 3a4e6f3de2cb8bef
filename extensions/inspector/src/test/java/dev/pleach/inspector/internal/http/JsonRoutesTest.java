package dev.pleach.inspector.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the requests of both prefixes, and the responses of {@code /v2/}, with handlers that each
 * test supplies.
 */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JsonRoutesTest {
  private static final String JSON_IN_UTF_8 = "application/json; charset=utf-8";
  private static final String QUERY = "{'collection':'c','filter':{}}";

  private volatile AdminServer.Handler handler = sending(0);
  private final AdminServer.Handler current = (in, out) -> handler.handle(in, out);
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final AdminServer server =
      AdminServer.start(
          HostPort.parse("127.0.0.1:0"),
          Map.of(
              "doc/find",
              current,
              "doc/count",
              current,
              "doc/delete",
              current,
              "doc/erase",
              current,
              "collection/rules",
              current,
              "compact",
              current,
              "watch",
              current,
              "page/status",
              current),
          Map.of("attachment/put", (type, body, out) -> out.send(Json.node())),
          new AccessPolicy("secret", List.of()),
          new RequestMetrics() {},
          () -> false);

  @AfterAll
  void close() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 10_000})
  void list_anyLength_isArrayOfTheLines(int count) throws Exception {
    handler = sending(count);

    assertThat(Json.parse("the body", post("/v2/doc/find", QUERY).body()))
        .hasSize(count)
        .map(Object::toString)
        .isEqualTo(post("/v1/doc/find", QUERY).body().lines().toList());
  }

  @Test
  void version1_acceptHeader_isIgnored() throws Exception {
    handler = sending(2);

    HttpResponse<String> response = post("/v1/doc/find", QUERY, "Accept", "application/json");

    assertThat(response.headers().firstValue("Content-Type"))
        .contains("application/x-ndjson; charset=utf-8");
    assertThat(response.body()).isEqualTo("{\"n\":0}\n{\"n\":1}\n");
  }

  @Test
  void progress_severalReports_returnsSpacesAndTheResult() throws Exception {
    handler = sending(3);

    assertThat(post("/v2/doc/erase", QUERY).body()).isEqualTo("  {\"n\":2}\n");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void singleValue_otherNumberOfValues_fails(int count) throws Exception {
    handler = sending(count);

    assertThat(post("/v2/doc/count", QUERY).statusCode()).isEqualTo(500);
  }

  @Test
  void failure_listFitsInBuffer_hasErrorStatus() throws Exception {
    handler = failingAfter(1, JsonEncoder.BUFFERED_BYTES_MAX - "[\"\"".length());

    assertError(post("/v2/doc/find", QUERY), 400, "broken]");
  }

  @ParameterizedTest
  @CsvSource({"find, 1, 65534", "find, 100, 1000", "erase, 2, 1"})
  void failure_afterStatus_isInvalidJsonWithReason(String route, int count, int length)
      throws Exception {
    handler = failingAfter(count, length);

    String body = post("/v2/doc/" + route, QUERY).body();

    assertThat(body).endsWith("\nerror: broken]\n");
    // Many parsers ignore the text after the first complete value.
    assertThatThrownBy(() -> new ObjectMapper().readTree(body))
        .isInstanceOf(JsonProcessingException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      doc/find | {'collection':'c','fitler':{}} | unknown field 'fitler'; did you mean 'filter'?
      doc/find | {'collection':'c','max_time_ms':1} | did you mean 'maxTimeMS'?
      doc/find | {'collection':'c','where':{}} | the valid fields are database, collection
      doc/find | {} | 'collection' is required
      doc/find | [] | must be a JSON object, got an array
      doc/find | {'collection':'c','filter':null} | 'filter' must be object, got null
      doc/find | {'collection':'c','partial':'yes'} | 'partial' must be boolean, got "yes"
      doc/find | {'collection':'c','skip':9223372036854775808} | 'skip' must be integer
      doc/find | {'collection':'c','fields':['a',1]} | 'fields[1]' must be string, got 1
      collection/rules | {'collection':'c','rules':{'insertOny':true}} | 'rules.insertOny'; did
      collection/rules | {'collection':'c','rules':{'fields':{'a':'x'}}} | 'rules.fields.a' must
      compact | {'database':'d'} | this request has no fields
      doc/delete | {'collection':'c','filter':{},'dryRun':true} | unknown field 'dryRun'
      doc/delete | {'collection':'c','filter':{},'limit':1} | unknown field 'limit'
      """)
  void request_invalid_isRejectedBeforeHandler(String route, String body, String message)
      throws Exception {
    handler = failingAfter(0, 0);

    assertError(post("/v1/" + route, body), 400, message);
    assertError(post("/v2/" + route, body), 400, message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"watch", "page/status"})
  void request_unknownFieldForRouteOfVersion1Only_isRejected(String route) throws Exception {
    assertError(post("/v1/" + route, "{'since':1}"), 400, "unknown field 'since'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/doc/delete", "/v2/doc/delete", "/v1/attachment/put"})
  void request_queryOrCompressedBody_isRejectedBeforeHandler(String path) throws Exception {
    handler = failingAfter(0, 0);

    assertError(post(path + "?dryRun=true", QUERY), 400, "'dryRun=true'");
    assertError(post(path + "?type=a/b&dryRun=true", QUERY), 400, "dryRun=true");
    assertError(post(path, QUERY, "Content-Encoding", "gzip"), 415, "'gzip'");
  }

  @ParameterizedTest
  @CsvSource({
    "Authorization, bearer secret",
    "Authorization, BEARER  secret",
    "Content-Encoding, identity"
  })
  void request_equivalentHeader_isAccepted(String header, String value) throws Exception {
    handler = sending(1);

    HttpResponse<String> response = post("/v2/doc/count", QUERY, header, value);

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("Content-Type")).contains(JSON_IN_UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v2/doc/find", "/v2/attachment/put"})
  void request_wrongHeader_isRejected(String path) throws Exception {
    assertError(post(path, QUERY, "Authorization", "Bearer wrong"), 401, "token");
    assertError(post(path, QUERY, "Authorization", "Bearer SECRET"), 401, "token");
    assertError(post(path, QUERY, "Origin", "http://" + server.address()), 403, "web pages");
    assertError(post(path, QUERY, "Content-Type", "text/plain"), 415, "Content-Type");
  }

  @Test
  void request_tooLarge_isRejected() throws Exception {
    assertError(post("/v2/doc/find", " ".repeat(AdminServer.BODY_BYTES_MAX + 1)), 413, "exceed");
  }

  @Test
  void request_streamOrPage_refersToVersion1() throws Exception {
    handler = (in, out) -> out.markEndless();

    assertError(post("/v2/watch", "{}"), 404, "/v1/watch");
    assertError(post("/v2/page/status", "{}"), 404, "/v1/page/status");
    assertError(post("/v2/doc/find", QUERY), 400, "/v1/");
  }

  private static AdminServer.Handler sending(int count) {
    return (in, out) -> {
      for (int n = 0; n < count; n++) {
        out.send(Json.node("n", n));
      }
    };
  }

  private static AdminServer.Handler failingAfter(int count, int length) {
    return (in, out) -> {
      for (int n = 0; n < count; n++) {
        out.send(TextNode.valueOf("x".repeat(length)));
      }
      throw new Failures.BadInputException("broken]");
    };
  }

  private static void assertError(HttpResponse<String> response, int status, String message) {
    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(response.headers().firstValue("Content-Type")).contains(JSON_IN_UTF_8);
    assertThat(Json.parse("the body", response.body()).path("error").asText()).contains(message);
  }

  private HttpResponse<String> post(String path, String body)
      throws IOException, InterruptedException {
    return post(path, body, "Accept", "*/*");
  }

  private HttpResponse<String> post(String path, String body, String header, String value)
      throws IOException, InterruptedException {
    return client.send(
        HttpRequest.newBuilder(URI.create("http://" + server.address() + path))
            .headers("Content-Type", "application/json", "Authorization", "Bearer secret")
            .setHeader(header, value)
            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
