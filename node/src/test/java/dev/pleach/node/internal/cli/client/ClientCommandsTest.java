package dev.pleach.node.internal.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands of {@code pleach client} with two nodes, as described in the README. */
@Tag("integration")
public class ClientCommandsTest {
  /** A peer id whose key belongs to no node in the tests. */
  public static final String UNKNOWN_PEER_ID =
      "12D3KooWE2SvmZkfBCzcx58pAwcUxDQs5MGoiWHgKDQ5VQ5UKzpR";

  @TempDir private static Path folder;
  private static NodeProcess alice;
  private static NodeProcess bob;
  private static String database;

  @BeforeAll
  static void start() {
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    alice = NodeProcess.start(folder.resolve("alice"), folder.resolve("alice.log"), listen);
    bob = NodeProcess.start(folder.resolve("bob"), folder.resolve("bob.log"), listen);
    database = runForValue(alice, "database", "create", "--public").path("address").asText();
    runForValue(alice, "collection", "create", "todos");
    assertThat(runForValue(bob, "database", "join", database).path("address").asText())
        .isEqualTo(database);
    runForValue(bob, "p2p", "replicator", "add", alice.address());
    awaitEqual();
  }

  @AfterAll
  static void tearDown() {
    alice.close();
    bob.close();
  }

  private static CommandRun run(NodeProcess node, String... args) {
    List<String> all = new ArrayList<>(List.of("client", "--http", node.http()));
    all.addAll(List.of(args));
    return CommandRun.of(all.toArray(String[]::new));
  }

  private static List<JsonNode> runForValues(NodeProcess node, String... args) {
    CommandRun run = run(node, args);
    assertThat(run.exitCode()).as(run.messages()).isZero();
    return run.values();
  }

  private static JsonNode runForValue(NodeProcess node, String... args) {
    List<JsonNode> values = runForValues(node, args);
    assertThat(values).hasSize(1);
    return values.get(0);
  }

  private static void awaitEqual() {
    await("the nodes are equal").until(() -> root(alice).equals(root(bob)));
  }

  private static String root(NodeProcess node) {
    JsonNode status = runForValue(node, "status");
    return status.path("stateRoot").asText() + status.path("contentHash").asText();
  }

  @Test
  void insert_maximumNestingDepth_syncsToOtherNode() {
    runForValue(alice, "doc", "insert", "todos", deep("lists", "[", "]"));
    runForValue(alice, "doc", "insert", "todos", deep("maps", "{\"in\":", "}"));
    awaitEqual();
    assertThat(runForValue(bob, "doc", "find", "todos", "{\"_id\": \"maps\"}").has("a")).isTrue();
  }

  private static String deep(String id, String open, String close) {
    int levels = 59;
    String inner = open.repeat(levels) + 1 + close.repeat(levels);
    return "{\"_id\": \"" + id + "\", \"a\": " + inner + "}";
  }

  @Test
  void conflicts_concurrentInserts_listsFieldAndValues() {
    runForValue(bob, "p2p", "replicator", "pause", alice.address());
    runForValue(
        alice, "doc", "insert", "todos", "{\"_id\": \"both\", \"title\": \"tea\", \"n\": 1}");
    runForValue(bob, "doc", "insert", "todos", "{\"_id\": \"both\", \"title\": \"rum\", \"n\": 1}");
    runForValue(bob, "p2p", "replicator", "resume", alice.address());
    awaitEqual();
    JsonNode found = runForValue(alice, "doc", "conflicts", "todos", "both");
    assertThat(found.path("_id").asText()).isEqualTo("both");
    assertThat(found.path("path").asText()).isEqualTo("title");
    assertThat(found.path("values")).extracting(JsonNode::asText).contains("tea", "rum").hasSize(2);
    assertThat(runForValues(bob, "doc", "conflicts", "todos")).containsExactly(found);
  }

  @Test
  void clientOptions_afterSubcommand_areAccepted() {
    CommandRun run = CommandRun.of("client", "database", "address", "--http", alice.http());
    assertThat(run.output()).as(run.messages()).contains(database);
    CommandRun one =
        CommandRun.of("client", "collection", "list", "--database", "x", "--http", alice.http());
    assertThat(one.commandMessages().get(0)).contains("no database has the name or address 'x'");
  }

  @Test
  void insert_unpairedSurrogate_storesTheReplacementCharacter() {
    CommandRun run = run(alice, "doc", "insert", "todos", "{\"_id\": \"k\\ud83c\"}");
    assertThat(run.exitCode()).isZero();
    assertThat(run.output()).contains("k" + (char) 0xFFFD);
  }

  @Test
  void insertUpdateDelete_twoNodes_syncToOtherNode() {
    runForValue(alice, "doc", "insert", "todos", "{\"_id\": \"hedge\", \"n\": 1}");
    runForValue(
        alice, "doc", "insert", "todos", "[{\"_id\": 2, \"n\": 2}, {\"_id\": 3, \"n\": 3}]");
    runForValue(alice, "doc", "update", "todos", "{\"_id\": 2}", "{\"$inc\": {\"n\": 10}}");
    runForValue(
        alice,
        "doc",
        "update",
        "todos",
        "{\"filter\":{\"_id\":3},\"update\":{\"$set\":{\"t\":1}}}");
    awaitEqual();
    assertThat(runForValue(bob, "doc", "find", "todos", "{\"_id\": 2}").path("n").asInt())
        .isEqualTo(12);
    assertThat(runForValues(bob, "doc", "find", "todos", "{\"n\": {\"$gt\": 2}}")).hasSize(2);
    JsonNode deleted =
        runForValue(bob, "doc", "delete", "todos", "{\"_id\": {\"$in\": [2, 3]}}", "--many");
    assertThat(deleted.path("deletedCount").asInt()).isEqualTo(2);
    awaitEqual();
    assertThat(runForValues(alice, "doc", "find", "todos", "{\"_id\": {\"$in\": [2, 3]}}"))
        .isEmpty();
  }

  @Test
  void history_updatedDocument_listsCommitsAndRevisions() {
    runForValue(alice, "doc", "insert", "todos", "{\"_id\": \"aged\", \"n\": 1}");
    runForValue(alice, "doc", "update", "todos", "{\"_id\": \"aged\"}", "{\"$set\": {\"n\": 2}}");
    List<JsonNode> history = runForValues(alice, "doc", "history", "todos", "\"aged\"");
    assertThat(history).hasSize(2);
    String first = history.get(0).path("commit").asText();
    assertThat(runForValue(alice, "doc", "at", "todos", "\"aged\"", first).path("n").asInt())
        .isEqualTo(1);
    assertThat(runForValues(alice, "doc", "history", "todos", "\"aged\"", "n"))
        .map(one -> one.path("value").asInt())
        .containsExactly(1, 2);
    assertThat(runForValue(alice, "doc", "diff", "todos", "\"aged\"", first))
        .hasToString("{\"path\":\"n\",\"before\":1,\"after\":2}");
    assertThat(runForValues(alice, "doc", "diff", "todos", "\"aged\"", first, first)).isEmpty();
    assertThat(
            runForValue(alice, "doc", "conflicts", "todos", "\"aged\"", "n").path("value").asInt())
        .isEqualTo(2);
  }

  @Test
  void spans_textWithMarks_returnsSpans() {
    runForValue(alice, "doc", "insert", "todos", "{\"_id\": \"text\", \"t\": \"water the hedge\"}");
    String edit = "{\"$editText\": {\"t\": [{\"retain\": 5, \"attributes\": {\"bold\": true}}]}}";
    runForValue(alice, "doc", "update", "todos", "{\"_id\": \"text\"}", edit);
    assertThat(runForValues(alice, "doc", "spans", "todos", "\"text\"", "t"))
        .extracting(span -> span.path("insert").asText())
        .containsExactly("water", " the hedge");
  }

  @Test
  void listCommands_connectedNodes_listDatabasesCollectionsAndPeers() {
    assertThat(runForValue(bob, "database", "list").path("address").asText()).isEqualTo(database);
    assertThat(runForValue(bob, "database", "address").path("address").asText())
        .isEqualTo(database);
    awaitEqual();
    assertThat(runForValues(bob, "collection", "list"))
        .extracting(c -> c.path("name").asText())
        .contains("todos");
    assertThat(runForValue(bob, "p2p", "info").path("peerId").asText()).isEqualTo(bob.peerId());
    assertThat(runForValue(bob, "p2p", "peers").path("peer").asText()).isEqualTo(alice.peerId());
    JsonNode replicator = runForValue(bob, "p2p", "replicator", "list");
    assertThat(replicator.path("address").asText()).isEqualTo(alice.address());
    assertThat(replicator.path("connected").asBoolean()).isTrue();
  }

  @Test
  void publish_withSubscriber_deliversOneMessagePerLine() throws InterruptedException {
    BlockingQueue<JsonNode> received = new LinkedBlockingQueue<>();
    Thread subscriber =
        new Thread(
            () ->
                bob.client().stream(
                    "p2p/pubsub/subscribe", Json.node("topic", "typing"), received::add));
    subscriber.setDaemon(true);
    subscriber.setUncaughtExceptionHandler(
        (thread, e) -> {}); // the stream fails when the node stops
    subscriber.start();
    assertThat(received.poll(1, TimeUnit.MINUTES)).isEqualTo(Json.node("subscribed", "typing"));
    ObjectNode text = Json.node("from", alice.peerId(), "text", "water the hedge");
    awaitMessage(received, text, "typing", "water the hedge");
    ObjectNode bytes = Json.node("from", alice.peerId(), "base64", "/w==");
    awaitMessage(received, bytes, "typing", "/w==", "--base64");
  }

  /** Publishes repeatedly until the message arrives, because a message can be lost. */
  private static void awaitMessage(
      BlockingQueue<JsonNode> received, JsonNode expected, String... publish)
      throws InterruptedException {
    List<String> command = new ArrayList<>(List.of("p2p", "pubsub", "publish"));
    command.addAll(List.of(publish));
    for (int i = 0; i < 60; i++) {
      runForValue(alice, command.toArray(String[]::new));
      JsonNode next = received.poll(1, TimeUnit.SECONDS);
      while (next != null && !next.equals(expected)) {
        next = received.poll(1, TimeUnit.SECONDS);
      }
      if (next != null) {
        return;
      }
    }
    throw new AssertionError("not received: " + expected);
  }

  @Test
  void drop_thenFind_reportsUnknownCollection() {
    List<String> alone = List.of("--no-p2p");
    try (NodeProcess carol =
        NodeProcess.start(folder.resolve("carol"), folder.resolve("carol.log"), alone)) {
      runForValue(carol, "database", "create", "--public");
      runForValue(carol, "collection", "create", "short");
      runForValue(carol, "collection", "evict", "short");
      CommandRun afterDrop = run(carol, "doc", "find", "short");
      assertThat(afterDrop.exitCode()).isEqualTo(2);
      assertThat(afterDrop.commandMessages()).hasSize(1);
      assertThat(afterDrop.commandMessages().get(0)).contains("short");
      CommandRun publish = run(carol, "p2p", "pubsub", "publish", "typing", "hedge");
      assertThat(publish.exitCode()).isEqualTo(2);
      assertThat(publish.commandMessages().get(0))
          .contains("no transport of this node carries messages");
    }
  }

  @Test
  void client_invalidInput_printsOneErrorLine() {
    for (String[] bad :
        new String[][] {
          {"doc", "find", "nowhere"},
          {"doc", "find", "todos", "{\"a\": {\"$where\": 1}}"},
          {"doc", "insert", "todos", "7"},
          {"doc", "insert", "todos", "{\"_id\": \"x\"} trailing"},
          {"doc", "insert", "todos", "{\"$set\": 1}"},
          {"doc", "insert", "todos", "{\"a\": 1e400}"},
          {"doc", "insert", "todos", "{\"a\": 1, \"a\": 2}"},
          {"doc", "insert", "todos", "{\"a\": {\"$bytes\": \"zz==\"}}"},
          {"doc", "update", "todos", "{}", "{\"$nothing\": {\"a\": 1}}"},
          {"doc", "at", "todos", "\"aged\"", "nonsense"},
          {"database", "join", "pleach1nonsense"},
          {"p2p", "connect", "/ip4/127.0.0.1/tcp/x"},
          {"p2p", "replicator", "add", "nonsense"},
          {"p2p", "disconnect", "nonsense"},
          {"p2p", "pubsub", "publish", "typing", "nonsense!", "--base64"},
          {"p2p", "pubsub", "publish", "x".repeat(257), "hedge"}
        }) {
      CommandRun run = run(alice, bad);
      assertThat(run.exitCode()).as("%s: %s", String.join(" ", bad), run.messages()).isEqualTo(2);
      assertThat(run.commandMessages()).as(String.join(" ", bad)).hasSize(1);
      assertThat(run.output()).isEmpty();
    }
  }

  @Test
  void connect_unreachablePeer_exitsWithCode1() throws IOException {
    try (Socket reserved = new Socket()) { // reserves a port on which nothing listens
      reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String unreachable =
          "/ip4/127.0.0.1/tcp/" + reserved.getLocalPort() + "/p2p/" + UNKNOWN_PEER_ID;
      CommandRun run = run(alice, "p2p", "connect", unreachable);
      assertThat(run.exitCode()).as(run.messages()).isEqualTo(1);
      assertThat(run.commandMessages()).hasSize(1);
    }
  }
}
