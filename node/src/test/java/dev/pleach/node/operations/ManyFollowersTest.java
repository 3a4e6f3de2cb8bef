package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that waiting and abandoned clients do not hinder other clients of a node with a small
 * amount of heap.
 */
@Tag("integration")
@Tag("long")
@Tag("extended")
class ManyFollowersTest {
  private static final int FOLLOWERS = 1_000;

  /** This heap allows about 460 waiting requests, so a test reaches the limits sooner. */
  private static final String TINY_HEAP = "96m";

  private final List<Connection> connections = new ArrayList<>();
  @TempDir private Path folder;
  private NodeProcess node;

  /** Sends raw requests, and reads the responses without decoding their chunks. */
  private final class Connection {
    private final Socket socket;
    private final BufferedReader in;

    Connection() throws IOException {
      socket = new Socket(InetAddress.getLoopbackAddress(), HostPort.parse(node.http()).port());
      socket.setSoTimeout(120_000);
      in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      connections.add(this);
    }

    void sendHead(String path, String rest) throws IOException {
      String head =
          "POST "
              + path
              + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n"
              + "Authorization: Bearer "
              + node.token()
              + "\r\n";
      socket.getOutputStream().write((head + rest).getBytes(StandardCharsets.UTF_8));
    }

    void send(String path, String body, boolean isChunked) throws IOException {
      String format =
          isChunked
              ? "Transfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n"
              : "Content-Length: %d\r\n\r\n%s";
      sendHead(path, format.formatted(body.length(), body));
    }

    String nextLineIfReady() throws IOException {
      return in.ready() ? in.readLine() : "";
    }

    String nextLineWith(String text) {
      return in.lines().filter(line -> line.contains(text)).findFirst().orElseThrow();
    }

    /** Reads until a character has occurred a given number of times. */
    void assertReceives(char marker, int count) {
      assertThat(
              in.lines()
                  .takeWhile(line -> !line.contains("$fail"))
                  .flatMapToInt(String::chars)
                  .filter(c -> c == marker)
                  .limit(count)
                  .count())
          .isEqualTo(count);
    }
  }

  private void start(String heap) {
    start(heap, List.of("--no-p2p"));
  }

  private void start(String heap, List<String> options) {
    node =
        NodeProcess.start(
            List.of("-Xmx" + heap, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
            folder.resolve("data"),
            folder.resolve("log"),
            options);
    node.client().call("database/create", Json.node("private", false));
  }

  private void disconnect() throws IOException {
    for (Connection connection : connections) {
      connection.socket.close();
    }
    connections.clear();
  }

  @AfterEach
  void stop() throws IOException {
    node.kill();
    disconnect();
  }

  private void create(String collection) {
    node.client().call("collection/create", Json.node("collection", collection));
  }

  private void insert(String collection, Object documents) {
    node.client().call("doc/insert", Json.node("collection", collection, "document", documents));
  }

  private Connection post(String path, String body, boolean isChunked) throws IOException {
    Connection connection = new Connection();
    connection.send(path, body, isChunked);
    return connection;
  }

  /** Starts a watch, and returns the first line of the body. */
  private String tryWatch(String collection) throws IOException {
    return post("/v1/watch", Json.object("collection", collection, "partial", true), false)
        .nextLineWith("{");
  }

  /** Starts a watch. The node may not have noticed yet that earlier clients have disconnected. */
  private Connection watch(String collection) throws IOException {
    if (!tryWatch(collection).contains("watching")) {
      Awaitility.await().until(() -> tryWatch(collection).contains("watching"));
    }
    return connections.get(connections.size() - 1);
  }

  private Connection subscribe() throws IOException {
    Connection connection = post("/v1/p2p/pubsub/subscribe", Json.object("topic", "news"), false);
    connection.nextLineWith("subscribed");
    return connection;
  }

  private void startPolls(String collection, int count) throws IOException {
    String body = Json.object("collection", collection, "maxAwaitTimeMS", 60_000);
    for (int i = 0; i < count; i++) {
      post(i % 2 == 0 ? "/v1/doc/changes" : "/v2/doc/changes", body, i % 4 < 2);
    }
  }

  private void assertStatusWorks() {
    assertThat(node.client().call("status", Json.node("roots", false)).path("peerId").asText())
        .isEqualTo(node.peerId());
  }

  @Test
  void changes_oneWriteWakesAllPolls_answersAllAndKeepsTheirConnections() throws IOException {
    start("256m");
    create("polled");
    startPolls("polled", FOLLOWERS);
    assertStatusWorks();
    insert("polled", Json.node("_id", "news"));
    for (Connection poll : connections) {
      assertThat(poll.nextLineWith("{")).contains("news");
    }
    for (Connection poll : connections) {
      poll.send("/v1/p2p/info", "{}", false);
      assertThat(poll.nextLineWith("HTTP/1.1")).contains("200");
    }
  }

  @Test
  void watch_largeWriteBesideClientsThatDoNotRead_reachesTheReadingClient() throws IOException {
    start("256m");
    create("watched");
    Connection reading = watch("watched");
    for (int i = 1; i < FOLLOWERS; i++) {
      watch("watched");
    }
    insert("watched", IntStream.range(0, 1_000).mapToObj(i -> Json.node("_id", i)).toList());
    assertStatusWorks();
    reading.assertReceives('{', 2_000); // These are 1,000 events and their documents.
  }

  @Test
  void watch_stalledClientsOfMoreThanTheHeap_failWhileTheReadingClientGetsEverything()
      throws IOException {
    start(TINY_HEAP);
    create("jobs");
    Connection reading = watch("jobs");
    List<Connection> stalled = new ArrayList<>();
    for (int round = 0; round < 120; round++) {
      if (round % 4 == 0) {
        stalled.add(watch("jobs"));
      }
      insert("jobs", Collections.nCopies(10, Json.node("text", "x".repeat(100_000) + "!")));
      reading.assertReceives('!', 10);
    }
    assertStatusWorks();
    assertThat(stalled.get(0).nextLineWith("$fail")).contains("reads too slowly");
  }

  @Test
  void watch_insertsBeyondTheBudget_allReachAPausedClient() throws IOException {
    start(TINY_HEAP);
    create("jobs");
    Connection paused = watch("jobs");
    for (int round = 0; round < 50; round++) {
      insert("jobs", Collections.nCopies(10, Json.node("text", "x".repeat(100_000) + "!")));
    }
    paused.assertReceives('!', 500);
  }

  @Test
  void watch_oneCommitOf64MiB_reachesTheReadingClient() throws IOException {
    start("256m");
    create("jobs");
    int count = 680;
    for (int i = 0; i < count; i += 20) {
      insert("jobs", Collections.nCopies(20, Json.node("text", "x".repeat(100_000) + "!")));
    }
    Connection reading = watch("jobs");
    watch("jobs");
    CompletableFuture<?> received =
        CompletableFuture.runAsync(() -> reading.assertReceives('!', 2 * count));
    JsonNode increment = Json.node("$inc", Json.node("n", 1));
    node.client()
        .call(
            "doc/update",
            Json.node(
                "collection", "jobs", "filter", Json.node(), "update", increment, "many", true));
    received.join();
  }

  @Test
  void watch_smallEditsOfALargeDocument_allReachAPausedClient() throws IOException {
    start(TINY_HEAP);
    create("edited");
    insert("edited", Json.node("text", "x".repeat(200_000) + "!"));
    Connection paused = watch("edited");
    JsonNode increment = Json.node("$inc", Json.node("n", 1));
    for (int i = 0; i < 80; i++) {
      node.client()
          .call(
              "doc/update",
              Json.node("collection", "edited", "filter", Json.node(), "update", increment));
    }
    paused.assertReceives('!', 2 * 80); // An event has two versions of the document.
  }

  @Test
  void subscribe_largeMessages_allReachAPausedClient() throws IOException {
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    start(TINY_HEAP, listen);
    try (NodeProcess sender =
        NodeProcess.start(folder.resolve("sender"), folder.resolve("sender.log"), listen)) {
      Connection paused = subscribe();
      Connection reading = subscribe();
      sender.client().call("p2p/connect", Json.node("address", node.address()));
      Consumer<String> publish =
          text ->
              sender.client().call("p2p/pubsub/publish", Json.node("topic", "news", "text", text));
      // Messages are lost until the sender has learned of the subscription.
      Awaitility.await()
          .until(
              () -> {
                publish.accept("ready");
                return reading.nextLineIfReady().contains("ready");
              });
      for (int i = 0; i < 60; i++) {
        publish.accept("\1".repeat(60_000) + "!"); // JSON needs six bytes for a control character.
        reading.nextLineWith("!");
      }
      publish.accept("#");
      assertThat(
              paused
                  .in
                  .lines()
                  .takeWhile(line -> !line.contains("#"))
                  .filter(line -> line.contains("!"))
                  .count())
          .isEqualTo(60);
    }
  }

  @Test
  void watch_beyondTheLimit_gets503UntilOthersDisconnect() throws IOException {
    start(TINY_HEAP);
    create("quiet");
    create("busy");
    startPolls("quiet", 400);
    String line;
    do {
      line = tryWatch("quiet");
    } while (line.contains("watching") && connections.size() < 2 * FOLLOWERS);
    assertThat(line).contains("requests are already waiting: try again");
    assertStatusWorks();
    insert("busy", Json.node("_id", "before"));

    disconnect();
    Connection follower = watch("busy");
    insert("busy", Json.node("_id", "after"));
    assertThat(follower.nextLineWith("added")).contains("after");
  }

  @Test
  void watch_collectionCreatedAgainBesideAnOlderWatch_getsTheNewChanges() throws IOException {
    start(TINY_HEAP);
    create("again");
    watch("again");
    node.client().call("collection/drop", Json.node("collection", "again", "discardUnsent", true));
    create("again");
    Connection follower = watch("again");
    insert("again", Json.node("_id", "news"));
    assertThat(follower.nextLineWith("{")).contains("news");
  }

  @Test
  void request_tooManyOpenRequests_gets503() throws IOException {
    start(TINY_HEAP);
    Connection probe = new Connection();
    String status;
    do {
      for (int i = 0; i < 32; i++) {
        Connection unfinished = new Connection();
        unfinished.sendHead("/v1/status", "Expect: 100-continue\r\nContent-Length: 2\r\n\r\n");
        unfinished.nextLineWith("100");
      }
      probe.send("/v1/p2p/info", "{}", false);
      status = probe.nextLineWith("HTTP/1.1");
    } while (status.contains("200") && connections.size() < 3 * FOLLOWERS);
    assertThat(status).contains("503");
    assertThat(probe.nextLineWith("{")).contains("requests are already open: try again");
  }
}
