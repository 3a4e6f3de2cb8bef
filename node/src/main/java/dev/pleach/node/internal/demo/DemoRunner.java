package dev.pleach.node.internal.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.process.Pause;
import dev.pleach.node.internal.text.StandardOutput;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Starts the node processes of a demo and prints the demo's numbered steps. */
final class DemoRunner implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final List<String> ONLINE = List.of("--listen", "/ip4/127.0.0.1/tcp/0");

  private final Path folder;
  private final PrintStream out = StandardOutput.stream();
  private final long started = System.nanoTime();
  private final Map<NodeProcess, String> processes = new LinkedHashMap<>();
  private int step;

  DemoRunner(Path folder) {
    this.folder = folder;
  }

  /** Starts a node that listens for peers. A node that has run before reuses its data directory. */
  NodeProcess start(String name) {
    return start(name, ONLINE);
  }

  /** Starts a node without peer connections. */
  NodeProcess startOffline(String name) {
    return start(name, List.of("--no-p2p"));
  }

  /** Starts a node without peer connections that syncs through a shared folder. */
  NodeProcess startVia(String name, Path shared) {
    return start(name, List.of("--no-p2p", "--via", "folder:" + shared));
  }

  private NodeProcess start(String name, List<String> options) {
    NodeProcess node = NodeProcess.start(data(name), folder.resolve(name + ".log"), options);
    processes.put(node, name);
    return node;
  }

  /** Returns the name that a node was started with. */
  String name(NodeProcess node) {
    return processes.getOrDefault(node, "nobody");
  }

  Path data(String name) {
    return folder.resolve(name).resolve("data");
  }

  static JsonNode status(NodeProcess node) {
    return node.client().call("status", Json.node());
  }

  void await(String description, BooleanSupplier condition) {
    Pause.until(description + "; logs are in " + folder, TIMEOUT, condition);
  }

  static void insert(NodeProcess node, String collection, ObjectNode document) {
    node.client().call("doc/insert", Json.node("collection", collection, "document", document));
  }

  /** Returns the matching documents, or an empty list if the collection has not arrived yet. */
  static List<JsonNode> find(NodeProcess node, String collection, ObjectNode filter) {
    List<JsonNode> found = new ArrayList<>();
    try {
      ObjectNode call = Json.node("collection", collection, "filter", filter);
      node.client().stream("doc/find", call, found::add);
    } catch (Failures.BadInputException _) {
      return List.of();
    }
    return Collections.unmodifiableList(found);
  }

  static void require(boolean condition, String description) {
    if (!condition) {
      throw new Failures.FailedException("the demo expected: " + description);
    }
  }

  /** Prints the heading of the next step. */
  void printStep(String text) {
    step++;
    print("");
    print(step + ". " + text);
  }

  void detail(String text) {
    print("   " + text);
  }

  void print(String line) {
    out.println(line);
    out.flush();
  }

  /** Returns the time since the demo started, in milliseconds. */
  long millis() {
    return millisSince(started);
  }

  static long millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000;
  }

  @Override
  public void close() {
    processes.keySet().forEach(NodeProcess::close);
  }
}
