package dev.pleach.node.internal.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Demonstrates a private database: what each role may do, and what happens when a role changes. */
public final class AccessDemo implements AutoCloseable {
  private static final String PLANS = "garden-plans";
  private static final String TREASURE = "the treasure lies under the old hedge";

  /**
   * A string that the relay stores in its own database. Finding this string proves that the search
   * in the relay's files works.
   */
  private static final String RELAY_OWN_TEXT = "the relay's own shopping list";

  private final Path folder;
  private final DemoRunner runner;

  public AccessDemo(Path folder) {
    this.folder = folder;
    this.runner = new DemoRunner(folder);
  }

  /**
   * Runs the demo.
   *
   * @throws Failures.FailedException if a step does not have the described result
   */
  public void run() {
    runner.printStep(
        "Four nodes, each a process with its own data directory and keys, on this machine.");
    NodeProcess alice = runner.start("alice");
    ObjectNode closed = Json.node("closed", true, "name", "Alice");
    String database = alice.client().call("database/create", closed).path("address").asText();
    alice.client().call("collection/create", Json.node("collection", PLANS));
    insert(alice, "treasure", TREASURE);
    runner.detail(
        "alice created a private database. Invited members may do what their roles allow.");
    runner.detail("Nobody else has access, even with the address of the database.");
    demonstrateRelay(alice, database);

    runner.printStep("alice invites bob, who may write, and carol, who may read.");
    NodeProcess bob = runner.start("bob");
    join(bob, invite(alice, "write", "Bob"));
    NodeProcess carol = runner.start("carol");
    join(carol, invite(alice, "read", "Carol"));
    insert(bob, "gate", "fix the gate");
    awaitText("bob's plan is there", carol, "gate", "fix the gate");
    printPlans("carol reads:", carol);
    demonstrateRejectedWrite(carol);
    demonstrateRevocation(alice, bob, carol);
    runner.printStep("Done after " + runner.millis() + " ms; every step was checked.");
    runner.detail("The data is in " + folder);
    runner.detail("  pleach start --data " + runner.data("alice") + " --http 127.0.0.1:8090");
    runner.detail("  pleach client --http 127.0.0.1:8090 database members");
  }

  private void demonstrateRelay(NodeProcess alice, String database) {
    runner.printStep(
        "A relay joins. The relay stores everything for offline members, but cannot"
            + " read the data.");
    NodeProcess relay = runner.start("relay");
    accept(relay, invite(alice, "relay", "Relay"));
    runner.await("the relay has all that alice has", () -> hasAll(relay, alice));
    String own =
        relay
            .client()
            .call("database/create", Json.node("private", false))
            .path("address")
            .asText();
    relay.client().call("collection/create", Json.node("database", own, "collection", "own"));
    ObjectNode list = Json.node("database", own, "collection", "own");
    relay.client().call("doc/insert", list.set("document", Json.node("_id", RELAY_OWN_TEXT)));
    List<Path> files = files(runner.data("relay"));
    DemoRunner.require(
        contains(files, RELAY_OWN_TEXT), "the search finds what the relay wrote for itself");
    for (String secret : List.of(TREASURE, "treasure", PLANS)) {
      DemoRunner.require(
          !contains(files, secret), "'" + secret + "' is nowhere in the relay's files");
    }
    runner.detail(
        "The relay has %s documents. Its %s files do not contain \"%s\""
            .formatted(DemoRunner.status(relay).path("documents"), files.size(), TREASURE));
    runner.detail("or the name of the collection. The same search does find the relay's own data.");
    String reason =
        expectRejection(relay, "doc/find", Json.node("database", database, "collection", PLANS));
    runner.detail("A query for the plans on the relay fails: " + reason);
  }

  private static boolean hasAll(NodeProcess relay, NodeProcess alice) {
    JsonNode relayStatus = DemoRunner.status(relay);
    JsonNode aliceStatus = DemoRunner.status(alice);
    return relayStatus.path("stateRoot").equals(aliceStatus.path("stateRoot"));
  }

  private void demonstrateRejectedWrite(NodeProcess carol) {
    runner.printStep(
        "carol tries to write. Her own node rejects the write, and so would all other nodes.");
    JsonNode plan = Json.node("_id", "carol", "text", "sell the garden");
    runner.detail(
        expectRejection(carol, "doc/insert", Json.node("collection", PLANS, "document", plan)));
    DemoRunner.require(text(carol, "carol").isEmpty(), "what carol tried to write is not there");
  }

  private void demonstrateRevocation(NodeProcess alice, NodeProcess online, NodeProcess carol) {
    runner.printStep("bob goes offline. Meanwhile alice removes him, but he keeps writing.");
    online.close();
    NodeProcess offline = runner.startOffline("bob");
    alice.client().call("database/revoke", Json.node("member", "Bob"));
    insert(offline, "pond", "dig a pond");
    ObjectNode change =
        Json.node(
            "collection", PLANS,
            "filter", Json.node("_id", "gate"),
            "update", Json.node("$set", Json.node("text", "tear down the gate")));
    offline.client().call("doc/update", change);
    printPlans("bob sees, offline:", offline);
    offline.close();

    runner.printStep(
        "bob is back. The others keep what he wrote before, and see nothing he wrote since.");
    NodeProcess bob = runner.start("bob");
    runner.await("bob's node learns that he was removed", () -> role(bob).isEmpty());
    for (NodeProcess node : List.of(alice, carol)) {
      awaitText("his earlier plan is present", node, "gate", "fix the gate");
      awaitText("his later plan is absent", node, "pond", "");
    }
    printPlans("alice and carol see:", alice);
    awaitText("what he wrote stays", bob, "pond", "dig a pond");
    printPlans("on his own device bob still has what he wrote:", bob);

    runner.printStep("alice grants bob the role again, and all his writes take effect.");
    alice.client().call("database/grant", Json.node("member", "Bob", "role", "write"));
    runner.await("bob's node learns that he may write", () -> role(bob).equals("write"));
    for (NodeProcess node : List.of(alice, carol, bob)) {
      awaitText("his later plan is there", node, "pond", "dig a pond");
      awaitText("his later change is there", node, "gate", "tear down the gate");
    }
    printPlans("alice, carol and bob see:", alice);
  }

  private static String role(NodeProcess node) {
    return node.client().call("database/list", Json.node()).path("role").asText("");
  }

  private static String invite(NodeProcess node, String role, String name) {
    ObjectNode terms = Json.node("role", role, "name", name);
    return node.client().call("database/invite", terms).path("link").asText();
  }

  private void accept(NodeProcess node, String link) {
    node.client().call("database/join", Json.node("address", link));
    runner.await("the members know the new device", () -> !role(node).isEmpty());
  }

  private void join(NodeProcess node, String link) {
    accept(node, link);
    awaitText("the plans arrive", node, "treasure", TREASURE);
  }

  private static void insert(NodeProcess node, String id, String text) {
    DemoRunner.insert(node, PLANS, Json.node("_id", id, "text", text));
  }

  private void awaitText(String description, NodeProcess node, String id, String text) {
    runner.await(description + ", at " + runner.name(node), () -> text(node, id).equals(text));
  }

  /** Returns the text of a plan, or an empty string if the plan does not exist. */
  private static String text(NodeProcess node, String id) {
    return DemoRunner.find(node, PLANS, Json.node("_id", id)).stream()
        .map(plan -> plan.path("text").asText())
        .collect(Collectors.joining());
  }

  private void printPlans(String title, NodeProcess node) {
    runner.detail(title);
    DemoRunner.find(node, PLANS, Json.node())
        .forEach(plan -> runner.detail("  - " + plan.path("text").asText()));
  }

  private static String expectRejection(NodeProcess node, String path, ObjectNode arguments) {
    try {
      node.client().stream(path, arguments, _ -> {});
    } catch (Failures.BadInputException e) {
      return String.valueOf(e.getMessage());
    }
    throw new Failures.FailedException("the demo expected the node to reject " + path);
  }

  private static List<Path> files(Path data) {
    try (Stream<Path> all = Files.walk(data)) {
      return all.filter(Files::isRegularFile).toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list the files in " + data + ": " + e.getMessage(), e);
    }
  }

  private static boolean contains(List<Path> files, String text) {
    return files.stream().anyMatch(file -> contains(file, text));
  }

  private static boolean contains(Path file, String text) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).contains(text);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    runner.close();
  }
}
