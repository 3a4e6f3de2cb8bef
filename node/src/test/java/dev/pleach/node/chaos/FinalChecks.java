package dev.pleach.node.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.node.CommandRun;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks a cluster after the last failure and the last write. */
final class FinalChecks {
  /** An attachment passes three links, and each link retries after up to 16 minutes. */
  static final Duration ATTACHMENTS_TIMEOUT = Duration.ofHours(1);

  private final Cluster cluster;
  private final Workload workload;

  FinalChecks(Cluster cluster, Workload workload) {
    this.cluster = cluster;
    this.workload = workload;
  }

  /**
   * Asserts that the nodes and their followers get every acknowledged write, without a call of
   * sync.
   */
  void assertDocumentsConverge() {
    Processes.await("the nodes have equal documents")
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () -> {
              Snapshot first = Snapshot.read(cluster.rocksDb);
              cluster
                  .nodes()
                  .forEach(
                      node -> assertThat(Snapshot.read(node)).as(node.name()).isEqualTo(first));
            });
    for (Client client : workload.clients) {
      SnapshotCheck check = client.awaitRead();
      check.assertContains(workload.log.acknowledged());
      check.assertContains(check.shown());
      client.followers.forEach(Follower::assertCatchesUp);
    }
  }

  /** Waits until every node reports saved and complete, which includes the attachments. */
  void awaitSavedAndComplete() {
    Processes.await("all nodes report saved and complete")
        .atMost(ATTACHMENTS_TIMEOUT)
        .until(this::unfinishedStates, Map::isEmpty);
  }

  /**
   * Reaches the state of {@link #awaitSavedAndComplete} sooner, because a sync ends the retry
   * delays of attachments.
   */
  void syncUntilSavedAndComplete() {
    Processes.await("all nodes report saved and complete after a sync")
        .until(
            () -> {
              cluster.nodes().forEach(workload::checkSync);
              return unfinishedStates();
            },
            Map::isEmpty);
  }

  private Map<ClusterNode, JsonNode> unfinishedStates() {
    Map<ClusterNode, JsonNode> unfinished = new HashMap<>();
    for (ClusterNode node : cluster.nodes()) {
      JsonNode state = node.call("database/sync-state");
      if (!state.required("saved").asBoolean() || !state.required("complete").asBoolean()) {
        unfinished.put(node, state);
      }
    }
    return unfinished;
  }

  void assertAttachmentsAreIntact() {
    for (ClusterNode node : cluster.nodes()) {
      Map<String, JsonNode> items = node.find(Snapshot.ITEMS);
      for (Write write : workload.log.all()) {
        if (write.kind() == Write.Kind.ATTACH && items.containsKey(write.id())) {
          assertThat(node.download(items.get(write.id()).required("file")))
              .as("the attachment of %s on %s", write, node)
              .isEqualTo(write.attachment());
        }
      }
    }
  }

  /** Stops the nodes, and verifies the stores that {@code pleach verify} can open. */
  void stopAndVerify() {
    cluster.nodes().forEach(ClusterNode::stop);
    for (ClusterNode node : List.of(cluster.folderOnly, cluster.rocksDb, cluster.sqlite)) {
      CommandRun verify = CommandRun.of("verify", "--data", node.data().toString());
      assertThat(verify.exitCode()).as("%s: %s", node, verify).isZero();
    }
  }
}
