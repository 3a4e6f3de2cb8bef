package dev.pleach.inspector;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.inspector.internal.http.AdminApi;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.port.KeyStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests who can use an inspector, what the inspector can change, and when the inspector stops. */
@Tag("integration")
class InspectorTest {
  private final InMemNetwork network = InMemNetwork.create();
  private final Pleach pleach = open(network);
  private final Collection todos = pleach.privateDatabase("garden").createCollection("todos");

  static Pleach open(InMemNetwork network) {
    KeyStore keys = InMemKeyStore.create();
    return Pleach.open(
        PleachOptions.builder(InMemStore.create(), keys)
            .transport(network.transport(keys.peerKey()))
            .build());
  }

  @AfterEach
  void close() {
    pleach.close();
  }

  @Test
  void start_defaults_printsALoopbackAddressWithItsOwnToken() {
    PrintStream original = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      Inspector inspector = Inspector.start(pleach);

      assertThat(printed.toString(UTF_8)).contains("Pleach inspector: " + inspector.address());
      assertThat(inspector.address())
          .hasHost("127.0.0.1")
          .hasFragment("token=" + inspector.token());
      assertThat(inspector.token()).hasSize(32).isNotEqualTo(Inspector.start(pleach).token());
    } finally {
      System.setErr(original);
    }
  }

  @Test
  void request_wrongTokenOriginOrHost_isRefused() throws IOException {
    Inspector inspector = Inspector.start(pleach);
    String host = inspector.address().getAuthority();
    String token = "Authorization: Bearer " + inspector.token();

    assertThat(
            send(inspector, "page/status", "{}", "Host: " + host, token, "Origin: http://" + host))
        .startsWith("HTTP/1.1 200")
        .contains("garden");
    assertThat(send(inspector, "page/status", "{}", "Host: " + host)).startsWith("HTTP/1.1 401");
    assertThat(send(inspector, "page/status", "{}", "Host: " + host, token + "0"))
        .startsWith("HTTP/1.1 401");
    assertThat(
            send(
                inspector,
                "page/status",
                "{}",
                "Host: " + host,
                token,
                "Origin: http://127.0.0.1:1"))
        .startsWith("HTTP/1.1 403");
    assertThat(send(inspector, "page/status", "{}", "Host: other.example", token))
        .startsWith("HTTP/1.1 403");
  }

  @Test
  void request_defaults_everyRouteOutsideThePageIsRefused() throws IOException {
    Inspector inspector = Inspector.start(pleach);
    List<String> routes =
        new AdminApi(() -> pleach)
            .routes().stream().filter(route -> !route.startsWith("page/")).toList();

    assertThat(routes).contains("doc/insert", "attachment/put", "page-invite");
    for (String route : routes) {
      assertThat(call(inspector, route, "{}"))
          .as(route)
          .startsWith("HTTP/1.1 403")
          .contains("withWrites(true)");
    }
  }

  @Test
  void request_writesAllowed_changesTheApplicationsData() throws IOException {
    Inspector inspector = Inspector.start(pleach, InspectorOptions.defaults().withWrites(true));

    call(inspector, "doc/insert", "{\"collection\":\"todos\",\"document\":{\"_id\":\"hedge\"}}");

    assertThat(todos.find().toList()).containsExactly(Document.of("_id", "hedge"));
  }

  @Test
  void statusAndList_unsavedDatabasesAreNotInMemory_coverThem() throws IOException {
    var options = PleachOptions.builder(InMemStore.create(), InMemKeyStore.create());
    try (Pleach first = Pleach.open(options.build())) {
      for (int i = 0; i < 70; i++) {
        ApiBridge.createDatabase(first).setName("customer-" + i).createCollection("orders");
      }
    }
    try (Pleach restarted = Pleach.open(options.build())) {
      Inspector inspector =
          Inspector.start(restarted, InspectorOptions.defaults().withWrites(true));

      assertThat(call(inspector, "database/list", "{\"unsaved\":true}"))
          .contains("\"customer-0\"", "\"customer-69\"");
      assertThat(restarted.loadedDatabases()).isEmpty();
      assertThat(call(inspector, "page/status", "{}"))
          .contains("\"saved\":false", "\"unlistedUnsaved\":6");
    }
  }

  @Test
  void documents_collectionThatIsNotSynced_startsNoDownload() throws IOException {
    try (Pleach other = open(network)) {
      Database shared = ApiBridge.createDatabase(other);
      shared.createCollection("photos").insertOne(Document.of("_id", 1));
      Database joined = pleach.join(shared.invite(), "", List.of("nothing")).setName("shared");
      Awaitility.await().until(() -> joined.collectionNames().contains("photos"));
      Inspector inspector = Inspector.start(pleach);

      assertThat(call(inspector, "page/documents", request(inspector, "shared", "photos")))
          .contains("starts no download");
      assertThat(joined.collectionState("photos")).isEqualTo(CollectionState.ELSEWHERE);
    }
  }

  @Test
  void close_instanceOrInspector_freesThePort() throws IOException {
    Inspector first = Inspector.start(pleach);
    InspectorOptions samePort = InspectorOptions.defaults().withPort(first.address().getPort());
    assertThatThrownBy(() -> Inspector.start(pleach, samePort))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(first.address().getAuthority());

    first.close();
    first.close();
    Inspector second = Inspector.start(pleach, samePort);
    assertThat(call(second, "page/status", "{}")).contains("garden");

    pleach.close();
    assertThatThrownBy(() -> call(second, "page/status", "{}"))
        .isInstanceOf(ConnectException.class);
    assertThatThrownBy(() -> Inspector.start(pleach, samePort))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
    assertThatThrownBy(() -> call(second, "page/status", "{}"))
        .isInstanceOf(ConnectException.class);
  }

  @Test
  void start_afterARequest_hasOnlyDaemonThreads() throws IOException {
    Set<Thread> before = Thread.getAllStackTraces().keySet();

    call(Inspector.start(pleach), "page/status", "{}");

    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> !before.contains(thread))
        .isNotEmpty()
        .allMatch(Thread::isDaemon);
  }

  @Test
  void databaseSearch_manyNamesContainTheText_listsTheExactNameFirst() throws IOException {
    for (int i = 0; i < 25; i++) {
      pleach.privateDatabase("another garden " + i);
    }

    String response =
        call(Inspector.start(pleach), "page/databases", Json.object("sought", "Garden"));

    String body = response.substring(response.indexOf('{'));
    assertThat(Json.parse("the response", body).at("/databases/0/databaseName").asText())
        .isEqualTo("garden");
  }

  @Test
  void textSearch_quotesAndBackslashes_findsTheDocument() throws IOException {
    todos.insertOne(Document.of("_id", "hedge", "title", "say \"hi\" in C:\\temp"));
    Inspector inspector = Inspector.start(pleach);
    ObjectNode request = (ObjectNode) Json.parse("", request(inspector, "garden", "todos"));

    request.put("sought", "\"hi\" in c:\\temp");

    assertThat(call(inspector, "page/documents", request.toString())).contains("hedge");
  }

  private static String request(Inspector inspector, String database, String collection)
      throws IOException {
    String response = call(inspector, "page/databases", Json.object("sought", database));
    String body = response.substring(response.indexOf('{'));
    String key = Json.parse("the response", body).at("/databases/0/key").asText();
    return Json.object("database", key, "collection", collection);
  }

  private static String call(Inspector inspector, String route, String body) throws IOException {
    return send(
        inspector, route, body, "Host: localhost", "Authorization: Bearer " + inspector.token());
  }

  /** Uses a socket, because Java's HTTP clients do not send arbitrary headers. */
  private static String send(Inspector inspector, String route, String body, String... headers)
      throws IOException {
    try (Socket socket = new Socket("127.0.0.1", inspector.address().getPort())) {
      String request =
          "POST /v1/%s HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: %d\r\n%s\r\n\r\n%s"
              .formatted(route, body.length(), String.join("\r\n", headers), body);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
