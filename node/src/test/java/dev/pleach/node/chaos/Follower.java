package dev.pleach.node.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Copies a collection from a node's change feed, across restarts of the node. Thread-safe. */
final class Follower {
  private final ClusterNode node;
  private final String collection;
  private final Map<String, JsonNode> copy = new HashMap<>();
  private Optional<JsonNode> position = Optional.empty();

  Follower(ClusterNode node, String collection) {
    this.node = node;
    this.collection = collection;
  }

  /** Applies the next page of changes, and returns true if the page was empty. */
  synchronized boolean poll() {
    List<JsonNode> changes =
        node.list("doc/changes", "collection", collection, "limit", 100, "position", position);
    for (JsonNode change : changes) {
      String id = change.path("_id").asText();
      switch (change.required("kind").asText()) {
        case "reset" -> assertThat(position).as("the position that %s has lost", node).isEmpty();
        case "upserted" -> copy.put(id, change.required("document"));
        default -> copy.remove(id);
      }
      position = Optional.of(change.required("position"));
    }
    return changes.isEmpty();
  }

  synchronized void assertCatchesUp() {
    Processes.await("the end of the feed of " + node)
        .pollInterval(Duration.ofMillis(10))
        .until(this::poll);
    assertThat(copy)
        .as("the copy of %s from the feed of %s", collection, node)
        .isEqualTo(node.find(collection));
  }
}
