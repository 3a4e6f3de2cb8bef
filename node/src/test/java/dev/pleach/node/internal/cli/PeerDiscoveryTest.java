package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests peer discovery between node processes over libp2p, where each node initially knows the
 * address of one node.
 */
@Tag("integration")
@Tag("extended")
class PeerDiscoveryTest {
  @TempDir private Path folder;
  private final List<NodeProcess> nodes = new ArrayList<>();

  @AfterEach
  void tearDown() {
    nodes.forEach(NodeProcess::close);
  }

  private NodeProcess start(String name, String... options) {
    return startAt("/ip4/127.0.0.1/tcp/0", name, options);
  }

  private NodeProcess startAt(String listen, String name, String... options) {
    List<String> all = new ArrayList<>(List.of("--listen", listen));
    all.addAll(List.of(options));
    NodeProcess node = NodeProcess.start(folder.resolve(name), folder.resolve(name + ".log"), all);
    nodes.add(node);
    return node;
  }

  private static void awaitPeers(NodeProcess node, int count) {
    await("the number of peers").untilAsserted(() -> assertThat(peers(node)).isEqualTo(count));
  }

  private static int peers(NodeProcess node) {
    return node.client().call("status", Json.node()).path("peers").size();
  }

  @Tag("long")
  @Test
  void databasePeers_findEachOther_alsoAfterKill9() {
    NodeProcess alice = start("alice");
    JsonNode database = alice.client().call("database/create", Json.node("private", false));
    NodeProcess bob = start("bob", "--peer", alice.address());
    NodeProcess carol = start("carol", "--peer", alice.address());
    for (NodeProcess node : List.of(bob, carol)) {
      node.client().call("database/join", Json.node("address", database.path("address").asText()));
    }
    awaitPeers(bob, 2);
    awaitPeers(carol, 2);
    bob.kill();
    awaitPeers(start("bob"), 2);
  }

  /** Neither node can be dialled directly, and neither node knows the address of the other. */
  @Test
  @Tag("long")
  void databasePeers_behindSameRelay_findEachOther() {
    String relay = start("relay", "--relay").address() + "/p2p-circuit";
    NodeProcess alice = startAt(relay, "alice");
    JsonNode database = alice.client().call("database/create", Json.node("private", false));
    NodeProcess bob = startAt(relay, "bob");
    bob.client().call("database/join", Json.node("address", database.path("address").asText()));
    awaitPeers(bob, 1);
    awaitPeers(alice, 1);
  }

  @Tag("long")
  @Test
  void topicPeers_libp2pOnly_findEachOther() {
    NodeProcess alice = start("alice", "--topic", "hedge");
    NodeProcess bob = start("bob", "--topic", "hedge", "--peer", alice.address());
    start("carol", "--topic", "hedge", "--peer", alice.address());
    awaitPeers(bob, 2);
  }
}
