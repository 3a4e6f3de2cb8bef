package dev.pleach.node.internal.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code client p2p replicator} and {@code client status} with two nodes. */
@Tag("integration")
class ReplicatorCommandsTest {
  @TempDir private static Path folder;
  private static NodeProcess alice;
  private static NodeProcess bob;

  @BeforeAll
  static void start() {
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    alice = NodeProcess.start(folder.resolve("alice"), folder.resolve("alice.log"), listen);
    bob = NodeProcess.start(folder.resolve("bob"), folder.resolve("bob.log"), listen);
    String database =
        run(alice, "database", "create", "--public").values().get(0).path("address").asText();
    run(bob, "database", "join", database);
    for (String collection : List.of("todos", "photos")) {
      run(alice, "collection", "create", collection);
      run(alice, "doc", "insert", collection, "{\"_id\": 1}");
    }
  }

  @AfterAll
  static void tearDown() {
    alice.close();
    bob.close();
  }

  private static CommandRun run(NodeProcess node, String... args) {
    List<String> all = new ArrayList<>(List.of("client", "--http", node.http()));
    all.addAll(List.of(args));
    CommandRun run = CommandRun.of(all.toArray(String[]::new));
    assertThat(run.exitCode()).as(run.messages()).isZero();
    return run;
  }

  private boolean isAtBob(String collection) {
    boolean isListed =
        run(bob, "collection", "list").values().stream()
            .anyMatch(one -> one.path("name").asText().equals(collection));
    return isListed && !run(bob, "doc", "find", collection).values().isEmpty();
  }

  private JsonNode replicator() {
    return run(alice, "p2p", "replicator", "list").values().get(0);
  }

  @Test
  void replicator_oneCollection_syncsPausesAndResumes() {
    String bobAddress = bob.address();
    run(alice, "p2p", "replicator", "add", bobAddress, "--collection", "todos");
    await("the todos arrive").until(() -> isAtBob("todos"));
    await("the two agree").until(() -> run(alice, "status", "--text").output().contains("in sync"));
    assertThat(isAtBob("photos")).isFalse();
    assertThat(replicator().path("collections")).hasToString("[\"todos\"]");
    assertThat(run(alice, "status", "--text").output())
        .contains("direct, in sync, connected since", "only todos, connected");

    run(alice, "p2p", "replicator", "pause", bobAddress);
    AtomicReference<JsonNode> state = watchSyncState(alice);
    awaitUnsentDocuments(state, 1); // the replicator withholds the photo
    run(alice, "doc", "insert", "todos", "{\"_id\": 2}");
    awaitUnsentDocuments(state, 2);
    checkStateDuringPause();
    assertThat(replicator().path("paused").asBoolean()).isTrue();
    assertThat(replicator().path("behind").asInt()).isEqualTo(1);
    run(alice, "p2p", "replicator", "resume", bobAddress);
    await("the pause ends").until(() -> run(bob, "doc", "find", "todos").values().size() == 2);
    awaitUnsentDocuments(state, 1);
    assertThat(isAtBob("photos")).isFalse();

    run(alice, "p2p", "replicator", "add", bobAddress, "--collection", "todos", "--pull-only");
    run(alice, "doc", "insert", "todos", "{\"_id\": 3}");
    run(bob, "doc", "insert", "todos", "{\"_id\": 4}");
    await("it is pulled").until(() -> run(alice, "doc", "find", "todos").values().size() == 4);
    assertThat(run(bob, "doc", "find", "todos").values()).hasSize(3);
    assertThat(replicator().path("direction").asText()).isEqualTo("pull");
    assertThat(run(alice, "status", "--text").output()).contains("only todos, pull-only");
    CommandRun both =
        CommandRun.of(
            "client",
            "--http",
            alice.http(),
            "p2p",
            "replicator",
            "add",
            bobAddress,
            "--pull-only",
            "--push-only");
    assertThat(both.messages()).contains("pull-only or push-only");
  }

  /** Returns the latest state of a stream that ends when the node stops. */
  private static AtomicReference<JsonNode> watchSyncState(NodeProcess node) {
    AtomicReference<JsonNode> latest = new AtomicReference<>(Json.node());
    var _ =
        CompletableFuture.runAsync(
            () ->
                node.client().stream(
                    NodeClient.WATCH_SYNC_STATE,
                    Json.node(),
                    line -> latest.updateAndGet(previous -> line.isEmpty() ? previous : line)));
    return latest;
  }

  private static void awaitUnsentDocuments(AtomicReference<JsonNode> latest, int count) {
    await("the stream reports the unsent documents")
        .until(latest::get, state -> state.path("unsentDocuments").asInt() == count);
  }

  private static void checkStateDuringPause() {
    await("the state has a reason")
        .untilAsserted(
            () ->
                assertThat(run(alice, "database", "sync-state", "--text").output())
                    .contains(
                        "Unsent changes, complete", "2 unsent documents", "Check the network"));
    JsonNode device = run(alice, "database", "devices").values().get(0);
    assertThat(device.path("peer").asText()).isEqualTo(bob.peerId());
    assertThat(device.has("member")).isFalse();
    assertThat(run(alice, "database", "devices", "--text").output())
        .startsWith(bob.peerId())
        .contains("last contact", "may lack 2 documents");
  }

  @Test
  void storagePeers_setAndReset_ignoresRejectedInput() {
    JsonNode named = Json.node("peers", List.of(alice.peerId()));
    assertThat(run(bob, "p2p", "storage-peers", alice.peerId(), alice.peerId()).values())
        .containsExactly(named);
    for (String invalid : List.of(alice.address(), "--reset")) {
      CommandRun rejected =
          CommandRun.of(
              "client", "--http", bob.http(), "p2p", "storage-peers", bob.peerId(), invalid);
      assertThat(rejected.exitCode()).isEqualTo(2);
      assertThat(rejected.messages()).contains(invalid);
    }
    assertThat(run(bob, "p2p", "storage-peers").values()).containsExactly(named);
    assertThat(run(bob, "p2p", "storage-peers", "--reset").values())
        .containsExactly(Json.node("peers", List.of()));
  }

  @Test
  void pauseResumeRemove_unknownReplicator_reportReason() {
    for (String change : List.of("pause", "resume", "remove")) {
      JsonNode response = run(bob, "p2p", "replicator", change, alice.address()).values().get(0);
      assertThat(response.path(change + "d").asBoolean()).isFalse();
      assertThat(response.path("why").asText()).contains("replicator list");
    }
  }

  /** Without a terminal, the status is one line of JSON, which programs depend on. */
  @Test
  void status_withoutTerminal_printsJson() {
    List<JsonNode> status = run(alice, "status").values();
    assertThat(status).hasSize(1);
    assertThat(status.get(0).path("peerId").asText()).isEqualTo(alice.peerId());
    assertThat(run(alice, "status", "--json").values()).hasSize(1);
  }
}
