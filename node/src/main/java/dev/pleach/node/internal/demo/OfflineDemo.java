package dev.pleach.node.internal.demo;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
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
  private final DemoRunner runner;

  public OfflineDemo(Path folder) {
    this.folder = folder;
    this.shared = folder.resolve("shared");
    this.runner = new DemoRunner(folder);
  }

  /**
   * Runs the demo.
   *
   * @throws Failures.FailedException if a step does not have the described result
   */
  public void run() {
    createSharedFolder();
    runner.printStep("Two nodes that never connect to each other, and a folder that both can use.");
    runner.detail("It could be a folder that Dropbox or Syncthing syncs, or a USB stick.");

    runner.printStep("alice writes, and stops.");
    NodeProcess alice = runner.startVia("alice", shared);
    String address =
        alice
            .client()
            .call("database/create", Json.node("private", false))
            .path("address")
            .asText();
    alice.client().call("collection/create", Json.node("collection", TODOS));
    insert(alice, "milk", "buy milk");
    alice.close();

    runner.printStep("bob starts, reads, writes, and stops.");
    NodeProcess bob = runner.startVia("bob", shared);
    bob.client().call("database/join", Json.node("address", address));
    runner.await("alice's entry is there", () -> texts(bob).contains("buy milk"));
    insert(bob, "bread", "bake bread");
    printTodos("bob sees:", bob);
    JsonNode bobRoot = DemoRunner.status(bob).path("stateRoot");
    bob.close();

    runner.printStep("alice starts again.");
    NodeProcess restartedAlice = runner.startVia("alice", shared);
    runner.await(
        "she has what bob has",
        () -> DemoRunner.status(restartedAlice).path("stateRoot").equals(bobRoot));
    printTodos("alice sees:", restartedAlice);
    restartedAlice.close();

    runner.printStep(
        "Both have the same documents, and were never online together, after "
            + runner.millis()
            + " ms.");
    runner.detail("state root " + bobRoot.asText());
    runner.detail("The data is in " + folder);
    runner.detail("  pleach start --data " + runner.data("alice") + " --via folder:" + shared);
  }

  private void createSharedFolder() {
    try {
      Files.createDirectories(shared);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create '" + shared + "': " + e.getMessage(), e);
    }
  }

  private static void insert(NodeProcess node, String id, String text) {
    DemoRunner.insert(node, TODOS, Json.node("_id", id, "text", text));
  }

  private static List<String> texts(NodeProcess node) {
    return DemoRunner.find(node, TODOS, Json.node()).stream()
        .map(entry -> entry.path("text").asText())
        .toList();
  }

  private void printTodos(String title, NodeProcess node) {
    runner.detail(title);
    texts(node).forEach(text -> runner.detail("  - " + text));
  }

  @Override
  public void close() {
    runner.close();
  }
}
