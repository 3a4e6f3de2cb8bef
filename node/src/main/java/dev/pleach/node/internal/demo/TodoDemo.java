package dev.pleach.node.internal.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the default demo of {@code DemoCommand}, in which three node processes share one todo list.
 */
public final class TodoDemo implements AutoCloseable {
  private static final String TODOS = "todos";

  private final Path folder;
  private final DemoRunner runner;

  public TodoDemo(Path folder) {
    this.folder = folder;
    this.runner = new DemoRunner(folder);
  }

  /** Runs the demo, and returns true if all three nodes have the same state at the end. */
  public boolean run() {
    runner.printStep(
        "Three nodes, each a process with its own data directory and keys, all on this machine.");
    NodeProcess alice = runner.start("alice");
    String database =
        alice
            .client()
            .call("database/create", Json.node("private", false))
            .path("address")
            .asText();
    alice.client().call("collection/create", Json.node("collection", TODOS));
    runner.detail(
        "alice (process "
            + alice.pid()
            + ") created a database. Other nodes can join with its address:");
    runner.detail(database.substring(0, 24) + "…");

    NodeProcess bob = runner.start("bob");
    join(bob, database, alice);
    runner.printStep(
        "bob (process " + bob.pid() + ") joined over libp2p (TCP, Noise, yamux). Both write.");
    insert(alice, "buy bread", "bread");
    insert(alice, "water the hedge", "hedge");
    insert(bob, "call grandmother", "call");
    awaitEqual("alice and bob agree", alice, bob);
    printTodos(bob);

    runner.printStep(
        "The nodes are disconnected. Both keep working offline, and both change the"
            + " same todo.");
    disconnect(bob, alice);
    update(alice, "hedge", "{\"$set\":{\"title\":\"pleach the hedge\"},\"$inc\":{\"votes\":1}}");
    update(
        bob,
        "hedge",
        "{\"$set\":{\"done\":true},\"$inc\":{\"votes\":1},\"$push\":{\"notes\":\"by bob\"}}");
    insert(bob, "fix the gate", "gate");
    runner.detail("alice sees: " + find(alice, "hedge"));
    runner.detail("bob sees:   " + find(bob, "hedge"));

    runner.printStep(
        "bob is killed (kill -9) in the middle of the work, and restarted with the same data.");
    bob.kill();
    bob = runner.start("bob");
    DemoRunner.require(
        find(bob, "gate").path("title").asText().equals("fix the gate"), "bob kept his edit");
    runner.detail("no acknowledged write of bob is lost: " + find(bob, "gate"));

    runner.printStep(
        "The nodes reconnect. After one exchange of heads, each node has the missing changes.");
    long before = System.nanoTime();
    bob.client().call("p2p/replicator/add", Json.node("address", alice.address()));
    awaitEqual("alice and bob agree again", alice, bob);
    runner.detail("after " + DemoRunner.millisSince(before) + " ms: " + find(alice, "hedge"));
    DemoRunner.require(find(alice, "hedge").path("votes").asInt() == 2, "both votes count");
    DemoRunner.require(
        find(alice, "hedge").path("done").asBoolean(), "bob's todo is marked as done");

    runner.printStep(
        "carol joins late and knows only bob. She receives all changes, signed by their"
            + " authors.");
    NodeProcess carol = runner.start("carol");
    join(carol, database, bob);
    insert(carol, "say hello", "hello");
    awaitEqual("alice, bob and carol agree", alice, bob, carol);
    printTodos(carol);
    return finish(alice, bob, carol);
  }

  private boolean finish(NodeProcess... nodes) {
    boolean isEqual = isEqual(nodes);
    runner.printStep(
        (isEqual ? "Done" : "FAILED: the nodes differ") + " after " + runner.millis() + " ms.");
    runner.detail("The data is in " + folder);
    runner.detail("  pleach verify --data " + folder.resolve("alice/data"));
    runner.detail(
        "  pleach start --data " + folder.resolve("alice/data") + " --http 127.0.0.1:8090");
    runner.detail("  pleach client --http 127.0.0.1:8090 doc find todos");
    for (NodeProcess node : nodes) {
      runner.print(
          "stateRoot " + node.peerId() + " " + DemoRunner.status(node).path("stateRoot").asText());
    }
    return isEqual;
  }

  private void join(NodeProcess node, String database, NodeProcess other) {
    node.client().call("database/join", Json.node("address", database));
    node.client().call("p2p/replicator/add", Json.node("address", other.address()));
    runner.await("the collection arrives", () -> hasTodos(node));
  }

  private static boolean hasTodos(NodeProcess node) {
    List<String> names = new ArrayList<>();
    node.client().stream("collection/list", Json.node(), v -> names.add(v.path("name").asText()));
    return names.contains(TODOS);
  }

  private void disconnect(NodeProcess node, NodeProcess other) {
    node.client().call("p2p/replicator/remove", Json.node("address", other.address()));
    runner.await(
        "the nodes are disconnected", () -> DemoRunner.status(node).path("peers").isEmpty());
  }

  private static void insert(NodeProcess node, String title, String id) {
    DemoRunner.insert(
        node,
        TODOS,
        Json.node("_id", id, "title", title, "done", false, "votes", 0, "notes", List.of()));
  }

  private static void update(NodeProcess node, String id, String update) {
    ObjectNode call = Json.node("collection", TODOS, "filter", Json.node("_id", id));
    node.client().call("doc/update", call.set("update", Json.parse("the update", update)));
  }

  private static JsonNode find(NodeProcess node, String id) {
    return DemoRunner.find(node, TODOS, Json.node("_id", id)).get(0);
  }

  private void printTodos(NodeProcess node) {
    for (JsonNode todo : DemoRunner.find(node, TODOS, Json.node())) {
      runner.detail(
          (todo.path("done").asBoolean() ? "[x] " : "[ ] ")
              + todo.path("title").asText()
              + (todo.path("votes").asInt() > 0 ? "  +" + todo.path("votes") : ""));
    }
  }

  private void awaitEqual(String description, NodeProcess... nodes) {
    runner.await(description, () -> isEqual(nodes));
  }

  private static boolean isEqual(NodeProcess... nodes) {
    JsonNode first = DemoRunner.status(nodes[0]);
    for (NodeProcess node : nodes) {
      JsonNode other = DemoRunner.status(node);
      if (!other.path("stateRoot").equals(first.path("stateRoot"))
          || !other.path("contentHash").equals(first.path("contentHash"))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() {
    runner.close();
  }
}
