package dev.pleach.node.internal.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.text.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the default demo of {@code DemoCommand}, in which three node processes share one todo list.
 */
public final class Demo implements AutoCloseable {
  private static final String TODOS = "todos";

  private final Path folder;
  private final Stage stage;

  public Demo(Path folder) {
    this.folder = folder;
    this.stage = new Stage(folder);
  }

  /** Runs the demo, and returns true if all three nodes have the same state at the end. */
  public boolean run() {
    stage.say(
        "Three nodes, each a process with its own data directory and keys, all on this machine.");
    NodeProcess alice = stage.start("alice");
    String database = alice.client().call("database/create", Json.node()).path("address").asText();
    alice.client().call("collection/create", Json.node("collection", TODOS));
    stage.detail(
        "alice (process "
            + alice.pid()
            + ") created a database. Other nodes can join with its address:");
    stage.detail(database.substring(0, 24) + "…");

    NodeProcess bob = stage.start("bob");
    join(bob, database, alice);
    stage.say(
        "bob (process " + bob.pid() + ") joined over libp2p (TCP, Noise, yamux). Both write.");
    insert(alice, "buy bread", "bread");
    insert(alice, "water the hedge", "hedge");
    insert(bob, "call grandmother", "call");
    awaitEqual("alice and bob agree", alice, bob);
    show(bob);

    stage.say(
        "The nodes are disconnected. Both keep working offline, and both change the"
            + " same todo.");
    cut(bob, alice);
    update(alice, "hedge", "{\"$set\":{\"title\":\"pleach the hedge\"},\"$inc\":{\"votes\":1}}");
    update(
        bob,
        "hedge",
        "{\"$set\":{\"done\":true},\"$inc\":{\"votes\":1},\"$push\":{\"notes\":\"by bob\"}}");
    insert(bob, "fix the gate", "gate");
    stage.detail("alice sees: " + find(alice, "hedge"));
    stage.detail("bob sees:   " + find(bob, "hedge"));

    stage.say(
        "bob is killed (kill -9) in the middle of the work, and restarted with the same data.");
    bob.kill();
    bob = stage.start("bob");
    Stage.require(
        find(bob, "gate").path("title").asText().equals("fix the gate"), "bob kept his edit");
    stage.detail("no acknowledged write of bob is lost: " + find(bob, "gate"));

    stage.say(
        "The nodes reconnect. After one exchange of heads, each node has the missing changes.");
    long before = System.nanoTime();
    bob.client().call("p2p/replicator/add", Json.node("address", alice.address()));
    awaitEqual("alice and bob agree again", alice, bob);
    stage.detail("after " + Stage.millisSince(before) + " ms: " + find(alice, "hedge"));
    Stage.require(find(alice, "hedge").path("votes").asInt() == 2, "both votes count");
    Stage.require(find(alice, "hedge").path("done").asBoolean(), "bob's todo is marked as done");

    stage.say(
        "carol joins late and knows only bob. She receives all changes, signed by their"
            + " authors.");
    NodeProcess carol = stage.start("carol");
    join(carol, database, bob);
    insert(carol, "say hello", "hello");
    awaitEqual("alice, bob and carol agree", alice, bob, carol);
    show(carol);
    return finish(alice, bob, carol);
  }

  private boolean finish(NodeProcess... nodes) {
    boolean isEqual = isEqual(nodes);
    stage.say(
        (isEqual ? "Done" : "FAILED: the nodes differ") + " after " + stage.millis() + " ms.");
    stage.detail("The data is in " + folder);
    stage.detail("  pleach verify --data " + folder.resolve("alice/data"));
    stage.detail(
        "  pleach start --data " + folder.resolve("alice/data") + " --http 127.0.0.1:8090");
    stage.detail("  pleach client --http 127.0.0.1:8090 doc find todos");
    for (NodeProcess node : nodes) {
      stage.print(
          "stateRoot " + node.peerId() + " " + Stage.status(node).path("stateRoot").asText());
    }
    return isEqual;
  }

  private void join(NodeProcess node, String database, NodeProcess other) {
    node.client().call("database/join", Json.node("address", database));
    node.client().call("p2p/replicator/add", Json.node("address", other.address()));
    stage.await("the collection arrives", () -> hasTodos(node));
  }

  private static boolean hasTodos(NodeProcess node) {
    List<String> names = new ArrayList<>();
    node.client().stream("collection/list", Json.node(), v -> names.add(v.path("name").asText()));
    return names.contains(TODOS);
  }

  private void cut(NodeProcess node, NodeProcess other) {
    node.client().call("p2p/replicator/remove", Json.node("address", other.address()));
    stage.await("the nodes are disconnected", () -> Stage.status(node).path("peers").isEmpty());
  }

  private static void insert(NodeProcess node, String title, String id) {
    Stage.insert(
        node,
        TODOS,
        Json.node("_id", id, "title", title, "done", false, "votes", 0, "notes", List.of()));
  }

  private static void update(NodeProcess node, String id, String update) {
    ObjectNode call = Json.node("collection", TODOS, "filter", Json.node("_id", id));
    node.client().call("doc/update", call.set("update", Json.parse("the update", update)));
  }

  private static JsonNode find(NodeProcess node, String id) {
    return Stage.find(node, TODOS, Json.node("_id", id)).get(0);
  }

  private void show(NodeProcess node) {
    for (JsonNode todo : Stage.find(node, TODOS, Json.node())) {
      stage.detail(
          (todo.path("done").asBoolean() ? "[x] " : "[ ] ")
              + todo.path("title").asText()
              + (todo.path("votes").asInt() > 0 ? "  +" + todo.path("votes") : ""));
    }
  }

  private void awaitEqual(String what, NodeProcess... nodes) {
    stage.await(what, () -> isEqual(nodes));
  }

  private static boolean isEqual(NodeProcess... nodes) {
    JsonNode first = Stage.status(nodes[0]);
    for (NodeProcess node : nodes) {
      JsonNode other = Stage.status(node);
      if (!other.path("stateRoot").equals(first.path("stateRoot"))
          || !other.path("contentHash").equals(first.path("contentHash"))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() {
    stage.close();
  }
}
