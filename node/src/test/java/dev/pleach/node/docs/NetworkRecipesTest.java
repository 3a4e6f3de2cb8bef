package dev.pleach.node.docs;

import static dev.pleach.node.docs.ShellRecipe.client;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shell recipes that connect nodes. The tests share the first node of the tutorial. */
@Tag("long")
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class NetworkRecipesTest {
  private static final String TUTORIAL = "tutorial/run-a-node.md";
  private static final String HOSTING = "how-to/operate/hosting.md";
  private static final String NETWORKING = "how-to/operate/networking.md";
  private static final String ALL_INTERFACES = "/ip4/0.0.0.0/tcp/4001";
  private static final String LOOPBACK = "/ip4/127.0.0.1/tcp/0";
  private static final String SECRET = "0123456789abcdef0123456789abcdef";
  private static final String TITLE = "water the hedge";

  private NodeProcess alice;
  private String link;

  @BeforeAll
  void startFirstNode(@TempDir Path folder) throws IOException {
    try (ShellRecipe start = ShellRecipe.read(TUTORIAL, "Start a node");
        ShellRecipe write = ShellRecipe.read(TUTORIAL, "Write a document")) {
      alice = start.replace("/ip4/127.0.0.1/tcp/4001", LOOPBACK).startNext(folder);
      write.runNext(alice);
      write.runNext(alice);
      write.runNext(alice);
      link = field(write.runNext(alice), "link");
    }
  }

  @AfterAll
  void stopFirstNode() {
    alice.close();
  }

  private static String field(CommandRun run, String name) {
    return run.values().get(0).required(name).asText();
  }

  private static void awaitTodo(NodeProcess node) {
    await("the node has the todo")
        .untilAsserted(
            () -> assertThat(client(node, "doc", "find", "todos").output()).contains(TITLE));
  }

  @Test
  void join_printedLink_deliversTheDocument(@TempDir Path folder) throws IOException {
    try (ShellRecipe recipe = ShellRecipe.read(TUTORIAL, "Join from a second node");
        NodeProcess bob = recipe.replace("pleach:…", link).startNext(folder)) {
      awaitTodo(bob);

      assertThat(recipe.runNext(bob).output()).contains(TITLE);
    }
  }

  @Test
  void host_thenUnhost_storesAndDeletesOnlyTheHostedCopy(@TempDir Path folder) throws IOException {
    String token = CommandRun.of("host-token", "alice", "--host-for", SECRET).output().strip();
    try (ShellRecipe start = ShellRecipe.read(HOSTING, "Enabling hosting");
        ShellRecipe add = ShellRecipe.read(HOSTING, "Adding a database from a device");
        ShellRecipe remove = ShellRecipe.read(HOSTING, "Removing a hosted database");
        NodeProcess host =
            start.replace(ALL_INTERFACES, LOOPBACK).startNext(folder, "--host-for", SECRET)) {
      add.replace("ADDRESS", host.address()).replace("TOKEN", token).runNext(alice);
      assertThat(client(host, "database", "list").values()).hasSize(1);

      remove.replace("ADDRESS", host.address()).replace("TOKEN", token).runNext(alice);

      assertThat(client(host, "database", "list").values()).isEmpty();
      assertThat(client(alice, "doc", "find", "todos").output()).contains(TITLE);
    }
  }

  @Test
  void relayAndReplicator_nodesWithoutPorts_sync(@TempDir Path folder) throws IOException {
    try (ShellRecipe recipe = ShellRecipe.read(NETWORKING, "Relays");
        ShellRecipe replicator = ShellRecipe.read(NETWORKING, "Replicators");
        NodeProcess relay = recipe.replace(ALL_INTERFACES, LOOPBACK).startNext(folder);
        NodeProcess listener = recipe.replace("ADDRESS", relay.address()).startNext(folder)) {
      String circuit = relay.address() + "/p2p-circuit/p2p/" + listener.peerId();
      String database = field(client(listener, "database", "create", "--public"), "address");
      client(listener, "collection", "create", "todos");
      client(listener, "doc", "insert", "todos", "{\"title\": \"" + TITLE + "\"}");
      try (NodeProcess bob =
          recipe.replace("ADDRESS/p2p-circuit/p2p/ALICE", circuit).startNext(folder)) {
        client(bob, "database", "join", database);
        awaitTodo(bob);

        replicator.replace("ADDRESS", circuit).runNext(bob);
        assertThat(replicator.runNext(bob).output()).contains(listener.peerId(), "behind");
      }
    }
  }
}
