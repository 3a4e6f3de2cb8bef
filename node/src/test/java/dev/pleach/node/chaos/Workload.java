package dev.pleach.node.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs one client for each node, and checks what the nodes report about the clients' writes. */
final class Workload implements AutoCloseable {
  private static final int SYNC_TIMEOUT_SECONDS = 2;

  final WriteLog log = new WriteLog();
  final List<Client> clients = new ArrayList<>();

  Workload(Cluster cluster, Random random, Consumer<Throwable> onViolation) {
    for (ClusterNode node : cluster.nodes()) {
      boolean writesSharedAccounts = !node.equals(cluster.sqlite);
      WriteGenerator generator =
          new WriteGenerator(log, node.name(), writesSharedAccounts, random.nextLong());
      clients.add(new Client(node, log, generator, onViolation));
    }
  }

  Client clientOf(ClusterNode node) {
    return clients.stream().filter(client -> client.node.equals(node)).findFirst().orElseThrow();
  }

  /** Waits until the nodes have together acknowledged a number of further writes. */
  void awaitWrites(int count) {
    int target = log.acknowledged().size() + count;
    Processes.await("the other nodes accept writes")
        .until(() -> log.acknowledged().size() >= target);
  }

  /** Waits until every node is healthy and accepts a write, and checks the node's documents. */
  void awaitRecovery() {
    int next = log.all().size();
    for (Client client : clients) {
      client.node.awaitHealthy();
      client.awaitRead();
      Processes.await(client.node + " accepts writes")
          .until(() -> client.acknowledged().stream().anyMatch(write -> write.number() >= next));
    }
  }

  /**
   * Syncs a node. If the sync is complete, asserts that the node and each synced peer have the
   * earlier writes of each other. A sync need not complete while clients write.
   *
   * @return true if the node was compared with a peer
   */
  boolean checkSync(ClusterNode node) {
    Map<Client, List<Write>> before =
        clients.stream().collect(Collectors.toMap(client -> client, Client::acknowledged));
    JsonNode result = node.call("sync", "timeout", SYNC_TIMEOUT_SECONDS);
    if (!result.required("outcome").asText().equals("complete")) {
      return false;
    }
    List<String> synced = result.required("synced").valueStream().map(JsonNode::asText).toList();
    List<Client> peers =
        clients.stream().filter(client -> synced.contains(client.node.process().peerId())).toList();
    Client own = clientOf(node);
    for (Client peer : peers) {
      own.awaitRead().assertContains(before.get(peer));
      peer.awaitRead().assertContains(before.get(own));
    }
    return !peers.isEmpty();
  }

  /** Waits until each write of a stopped node is on at least one other node. */
  void awaitCopiesOf(ClusterNode stopped) {
    List<Write> missing = new ArrayList<>(log.acknowledgedBy(stopped.name()));
    Processes.await("other nodes have the writes that " + stopped + " reported as saved")
        .until(
            () -> {
              clients.stream()
                  .filter(client -> client.node.isStarted())
                  .forEach(client -> missing.removeIf(client.read()::contains));
              return missing;
            },
            List::isEmpty);
  }

  @Override
  public void close() {
    clients.forEach(Client::close);
  }
}
