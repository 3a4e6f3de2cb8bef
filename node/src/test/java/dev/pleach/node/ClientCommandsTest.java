package dev.pleach.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.text.Json;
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
class ClientCommandsTest {
  /** A peer id whose key belongs to no node in the tests. */
  static final String NOBODY = "12D3KooWE2SvmZkfBCzcx58pAwcUxDQs5MGoiWHgKDQ5VQ5UKzpR";

  @TempDir private static Path folder;
  private static NodeProcess alice;
  private static NodeProcess bob;
  private static String database;

  @BeforeAll
  static void start() {
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    alice = NodeProcess.start(folder.resolve("alice"), folder.resolve("alice.log"), listen);
    bob = NodeProcess.start(folder.resolve("bob"), folder.resolve("bob.log"), listen);
    database = one(alice, "database", "create").path("address").asText();
    one(alice, "collection", "create", "todos");
    assertThat(one(bob, "database", "join", database).path("address").asText()).isEqualTo(database);
    one(bob, "p2p", "replicator", "add", alice.address());
  }

  @AfterAll
  static void end() {
    alice.close();
    bob.close();
  }

  private static Run run(NodeProcess node, String... args) {
    List<String> all = new ArrayList<>(List.of("client", "--http", node.http()));
    all.addAll(List.of(args));
    return Run.of(all.toArray(String[]::new));
  }

  private static List<JsonNode> all(NodeProcess node, String... args) {
    Run run = run(node, args);
    assertThat(run.exitCode()).as(run.messages()).isZero();
    return run.values();
  }

  private static JsonNode one(NodeProcess node, String... args) {
    List<JsonNode> values = all(node, args);
    assertThat(values).hasSize(1);
    return values.get(0);
  }

  private static void awaitEqual() {
    await("the nodes are equal").until(() -> root(alice).equals(root(bob)));
  }

  private static String root(NodeProcess node) {
    JsonNode status = one(node, "status");
    return status.path("stateRoot").asText() + status.path("contentHash").asText();
  }

  @Test
  void documentsAsDeepAsAllowed_reachTheOtherNode() {
    one(alice, "doc", "insert", "todos", deep("lists", "[", "]"));
    one(alice, "doc", "insert", "todos", deep("maps", "{\"in\":", "}"));
    awaitEqual();
    assertThat(one(bob, "doc", "find", "todos", "{\"_id\": \"maps\"}").has("a")).isTrue();
  }

  private static String deep(String id, String open, String close) {
    int levels = 59;
    String inner = open.repeat(levels) + 1 + close.repeat(levels);
    return "{\"_id\": \"" + id + "\", \"a\": " + inner + "}";
  }

  @Test
  void conflicts_areListedWithTheirFields() {
    one(bob, "p2p", "replicator", "pause", alice.address());
    one(alice, "doc", "insert", "todos", "{\"_id\": \"both\", \"title\": \"tea\", \"n\": 1}");
    one(bob, "doc", "insert", "todos", "{\"_id\": \"both\", \"title\": \"rum\", \"n\": 1}");
    one(bob, "p2p", "replicator", "resume", alice.address());
    awaitEqual();
    JsonNode found = one(alice, "doc", "conflicts", "todos", "both");
    assertThat(found.path("_id").asText()).isEqualTo("both");
    assertThat(found.path("path").asText()).isEqualTo("title");
    assertThat(found.path("values")).extracting(JsonNode::asText).contains("tea", "rum").hasSize(2);
    assertThat(all(bob, "doc", "conflicts", "todos")).containsExactly(found);
  }

  @Test
  void optionsOfTheClient_mayStandBehindTheCommand() {
    Run run = Run.of("client", "database", "address", "--http", alice.http());
    assertThat(run.output()).as(run.messages()).contains(database);
    Run one = Run.of("client", "collection", "list", "--database", "x", "--http", alice.http());
    assertThat(one.ownLines().get(0)).contains("no database has the name or address 'x'");
  }

  @Test
  void halfACharacter_isRefused() {
    Run run = run(alice, "doc", "insert", "todos", "{\"_id\": \"k\\ud83c\"}");
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.messages()).contains("unpaired surrogate");
  }

  @Test
  void documents_areInsertedFoundUpdatedDeleted_andReachTheOtherNode() {
    one(alice, "doc", "insert", "todos", "{\"_id\": \"hedge\", \"n\": 1}");
    one(alice, "doc", "insert", "todos", "[{\"_id\": 2, \"n\": 2}, {\"_id\": 3, \"n\": 3}]");
    one(alice, "doc", "update", "todos", "{\"_id\": 2}", "{\"$inc\": {\"n\": 10}}");
    one(
        alice,
        "doc",
        "update",
        "todos",
        "{\"filter\":{\"_id\":3},\"update\":{\"$set\":{\"t\":1}}}");
    awaitEqual();
    assertThat(one(bob, "doc", "find", "todos", "{\"_id\": 2}").path("n").asInt()).isEqualTo(12);
    assertThat(all(bob, "doc", "find", "todos", "{\"n\": {\"$gt\": 2}}")).hasSize(2);
    JsonNode deleted = one(bob, "doc", "delete", "todos", "{\"_id\": {\"$in\": [2, 3]}}", "--many");
    assertThat(deleted.path("deletedCount").asInt()).isEqualTo(2);
    awaitEqual();
    assertThat(all(alice, "doc", "find", "todos", "{\"_id\": {\"$in\": [2, 3]}}")).isEmpty();
  }

  @Test
  void history_showsCommitsAndTheDocumentAtEach() {
    one(alice, "doc", "insert", "todos", "{\"_id\": \"aged\", \"n\": 1}");
    one(alice, "doc", "update", "todos", "{\"_id\": \"aged\"}", "{\"$set\": {\"n\": 2}}");
    List<JsonNode> history = all(alice, "doc", "history", "todos", "\"aged\"");
    assertThat(history).hasSize(2);
    String first = history.get(0).path("commit").asText();
    assertThat(one(alice, "doc", "at", "todos", "\"aged\"", first).path("n").asInt()).isEqualTo(1);
    assertThat(all(alice, "doc", "history", "todos", "\"aged\"", "n"))
        .map(one -> one.path("value").asInt())
        .containsExactly(1, 2);
    assertThat(one(alice, "doc", "diff", "todos", "\"aged\"", first))
        .hasToString("{\"path\":\"n\",\"before\":1,\"after\":2}");
    assertThat(all(alice, "doc", "diff", "todos", "\"aged\"", first, first)).isEmpty();
    assertThat(one(alice, "doc", "conflicts", "todos", "\"aged\"", "n").path("value").asInt())
        .isEqualTo(2);
  }

  @Test
  void texts_areEdited_andShownWithTheirMarks() {
    one(alice, "doc", "insert", "todos", "{\"_id\": \"text\", \"t\": \"water the hedge\"}");
    String edit = "{\"$editText\": {\"t\": [{\"retain\": 5, \"attributes\": {\"bold\": true}}]}}";
    one(alice, "doc", "update", "todos", "{\"_id\": \"text\"}", edit);
    assertThat(all(alice, "doc", "spans", "todos", "\"text\"", "t"))
        .extracting(span -> span.path("insert").asText())
        .containsExactly("water", " the hedge");
  }

  @Test
  void lists_nameWhatThereIs() {
    assertThat(one(bob, "database", "list").path("address").asText()).isEqualTo(database);
    assertThat(one(bob, "database", "address").path("address").asText()).isEqualTo(database);
    awaitEqual();
    assertThat(all(bob, "collection", "list"))
        .extracting(c -> c.path("name").asText())
        .contains("todos");
    assertThat(one(bob, "p2p", "info").path("peerId").asText()).isEqualTo(bob.peerId());
    assertThat(one(bob, "p2p", "peers").path("peer").asText()).isEqualTo(alice.peerId());
    JsonNode duty = one(bob, "p2p", "replicator", "list");
    assertThat(duty.path("address").asText()).isEqualTo(alice.address());
    assertThat(duty.path("connected").asBoolean()).isTrue();
  }

  @Test
  void publishedMessages_reachWhoSubscribes_oneALine() throws InterruptedException {
    BlockingQueue<JsonNode> heard = new LinkedBlockingQueue<>();
    Thread ear =
        new Thread(
            () ->
                bob.client().stream(
                    "p2p/pubsub/subscribe", Json.node("topic", "typing"), heard::add));
    ear.setDaemon(true);
    ear.setUncaughtExceptionHandler((thread, e) -> {}); // the stream fails when the node stops
    ear.start();
    assertThat(heard.poll(1, TimeUnit.MINUTES)).isEqualTo(Json.node("subscribed", "typing"));
    ObjectNode text = Json.node("from", alice.peerId(), "text", "water the hedge");
    awaitMessage(heard, text, "typing", "water the hedge");
    ObjectNode bytes = Json.node("from", alice.peerId(), "base64", "/w==");
    awaitMessage(heard, bytes, "typing", "/w==", "--base64");
  }

  /** Publishes repeatedly until the message arrives, because a message can be lost. */
  private static void awaitMessage(
      BlockingQueue<JsonNode> heard, JsonNode expected, String... publish)
      throws InterruptedException {
    List<String> command = new ArrayList<>(List.of("p2p", "pubsub", "publish"));
    command.addAll(List.of(publish));
    for (int i = 0; i < 60; i++) {
      one(alice, command.toArray(String[]::new));
      JsonNode next = heard.poll(1, TimeUnit.SECONDS);
      while (next != null && !next.equals(expected)) {
        next = heard.poll(1, TimeUnit.SECONDS);
      }
      if (next != null) {
        return;
      }
    }
    throw new AssertionError("not received: " + expected);
  }

  @Test
  void drop_makesTheCollectionUnknown() {
    List<String> alone = List.of("--no-p2p");
    try (NodeProcess carol =
        NodeProcess.start(folder.resolve("carol"), folder.resolve("carol.log"), alone)) {
      one(carol, "database", "create");
      one(carol, "collection", "create", "short");
      one(carol, "collection", "drop", "short");
      Run gone = run(carol, "doc", "find", "short");
      assertThat(gone.exitCode()).isEqualTo(2);
      assertThat(gone.ownLines()).hasSize(1);
      assertThat(gone.ownLines().get(0)).contains("short");
      Run mute = run(carol, "p2p", "pubsub", "publish", "typing", "hedge");
      assertThat(mute.exitCode()).isEqualTo(2);
      assertThat(mute.ownLines().get(0)).contains("no transport of this node carries messages");
    }
  }

  @Test
  void whatCannotBe_isOneLine() {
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
      Run run = run(alice, bad);
      assertThat(run.exitCode()).as("%s: %s", String.join(" ", bad), run.messages()).isEqualTo(2);
      assertThat(run.ownLines()).as(String.join(" ", bad)).hasSize(1);
      assertThat(run.output()).isEmpty();
    }
  }

  @Test
  void peerThatIsNotThere_isAFailureAndNotBadInput() throws IOException {
    try (Socket held = new Socket()) { // reserves a port on which nothing listens
      held.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String nobody = "/ip4/127.0.0.1/tcp/" + held.getLocalPort() + "/p2p/" + NOBODY;
      Run run = run(alice, "p2p", "connect", nobody);
      assertThat(run.exitCode()).as(run.messages()).isEqualTo(1);
      assertThat(run.ownLines()).hasSize(1);
    }
  }
}
