package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests sync between two nodes that store their documents in one PostgreSQL database and a node
 * that uses the default store.
 */
@Tag("integration")
@Tag("extended")
class PostgresNodesTest {
  private static final List<String> NAMES = List.of("alice", "bob", "carol");
  private static final int ROUNDS = 2;

  @TempDir private Path folder;

  @Tag("long")
  @Test
  void postgresAndDefaultNodes_killedOneAfterAnother_converge() throws IOException {
    try (EmbeddedPostgres server = server()) {
      String url = server.getJdbcUrl("postgres", "postgres");
      List<NodeProcess> nodes = new ArrayList<>();
      try {
        for (String name : NAMES) {
          nodes.add(start(name, url));
        }
        String database =
            nodes
                .get(0)
                .client()
                .call("database/create", Json.node("private", false))
                .path("address")
                .asText();
        nodes.get(0).client().call("collection/create", Json.node("collection", "things"));
        for (NodeProcess other : nodes.subList(1, nodes.size())) {
          other.client().call("database/join", Json.node("address", database));
        }
        TreeSet<String> written = new TreeSet<>();
        for (int round = 0; round < ROUNDS; round++) {
          connectAll(nodes);
          for (int i = 0; i < nodes.size(); i++) {
            written.add(insert(nodes.get(i), NAMES.get(i) + "-" + round));
          }
          nodes.get(round).kill();
          nodes.set(round, start(NAMES.get(round), url));
        }
        connectAll(nodes);
        nodes.forEach(node -> awaitIds(node, written));
      } finally {
        nodes.forEach(NodeProcess::close);
      }
    }
  }

  private static EmbeddedPostgres server() {
    try {
      return EmbeddedPostgres.builder().setServerConfig("fsync", "on").start();
    } catch (IOException | RuntimeException e) {
      return abort("PostgreSQL cannot be started on this machine: " + e);
    }
  }

  private NodeProcess start(String name, String url) {
    List<String> options = new ArrayList<>(List.of("--listen", "/ip4/127.0.0.1/tcp/0"));
    if (!name.equals("carol")) {
      options.addAll(List.of("--store", "postgres,url=" + url + ",schema=" + name));
    }
    return NodeProcess.start(folder.resolve(name), folder.resolve(name + ".log"), options);
  }

  private static void connectAll(List<NodeProcess> nodes) {
    for (NodeProcess node : nodes) {
      for (NodeProcess other : nodes) {
        if (node != other) {
          node.client().call("p2p/replicator/add", Json.node("address", other.address()));
        }
      }
    }
    await("every node has the collection")
        .until(() -> nodes.stream().noneMatch(PostgresNodesTest::hasNoCollection));
  }

  private static boolean hasNoCollection(NodeProcess node) {
    return status(node).path("collections").asInt() == 0;
  }

  private static JsonNode status(NodeProcess node) {
    return node.client().call("status", Json.node());
  }

  private static String insert(NodeProcess node, String id) {
    node.client().stream(
        "doc/insert",
        Json.node(
            "collection",
            "things",
            "document",
            Json.MAPPER.createArrayNode().add(Json.node("_id", id))),
        value -> {});
    return id;
  }

  private static void awaitIds(NodeProcess node, TreeSet<String> expected) {
    await("the node has all writes").untilAsserted(() -> assertThat(ids(node)).isEqualTo(expected));
  }

  private static TreeSet<String> ids(NodeProcess node) {
    TreeSet<String> ids = new TreeSet<>();
    node.client().stream(
        "doc/find",
        Json.node("collection", "things", "filter", Json.node()),
        document -> ids.add(document.path("_id").asText()));
    return ids;
  }
}
