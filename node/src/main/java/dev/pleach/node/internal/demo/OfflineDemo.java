package dev.pleach.node.internal.demo;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Demonstrates two nodes that are never online at the same time and sync through a shared folder.
 */
public final class OfflineDemo implements AutoCloseable {
  private static final String TODOS = "todos";

  private final Path folder;
  private final Path shared;
  private final Stage stage;

  public OfflineDemo(Path folder) {
    this.folder = folder;
    this.shared = folder.resolve("shared");
    this.stage = new Stage(folder);
  }

  /**
   * Runs the demo.
   *
   * @throws Failures.FailedException if a step does not have the described result
   */
  public void run() {
    makeShared();
    stage.say("Two nodes that never connect to each other, and a folder that both can use.");
    stage.detail("It could be a folder that Dropbox or Syncthing syncs, or a USB stick.");

    stage.say("alice writes, and stops.");
    NodeProcess alice = stage.startVia("alice", shared);
    String address = alice.client().call("database/create", Json.node()).path("address").asText();
    alice.client().call("collection/create", Json.node("collection", TODOS));
    insert(alice, "milk", "buy milk");
    alice.close();

    stage.say("bob starts, reads, writes, and stops.");
    NodeProcess bob = stage.startVia("bob", shared);
    bob.client().call("database/join", Json.node("address", address));
    stage.await("alice's entry is there", () -> texts(bob).contains("buy milk"));
    insert(bob, "bread", "bake bread");
    show("bob sees:", bob);
    JsonNode bobs = Stage.status(bob).path("stateRoot");
    bob.close();

    stage.say("alice starts again.");
    NodeProcess again = stage.startVia("alice", shared);
    stage.await("she has what bob has", () -> Stage.status(again).path("stateRoot").equals(bobs));
    show("alice sees:", again);
    again.close();

    stage.say(
        "Both have the same documents, and were never online together, after "
            + stage.millis()
            + " ms.");
    stage.detail("state root " + bobs.asText());
    stage.detail("The data is in " + folder);
    stage.detail("  pleach start --data " + stage.data("alice") + " --via folder:" + shared);
  }

  private void makeShared() {
    try {
      Files.createDirectories(shared);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create '" + shared + "': " + e.getMessage(), e);
    }
  }

  private static void insert(NodeProcess node, String id, String text) {
    Stage.insert(node, TODOS, Json.node("_id", id, "text", text));
  }

  private static List<String> texts(NodeProcess node) {
    return Stage.find(node, TODOS, Json.node()).stream()
        .map(entry -> entry.path("text").asText())
        .toList();
  }

  private void show(String title, NodeProcess node) {
    stage.detail(title);
    texts(node).forEach(text -> stage.detail("  - " + text));
  }

  @Override
  public void close() {
    stage.close();
  }
}
