package dev.pleach.docdb.internal.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.Node;
import dev.pleach.replica.ReplicaStatus;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests peer discovery among nodes that share a database and initially know only one of its peers.
 */
class DatabasePeerDiscoveryTest {
  private final InMemNetwork network = InMemNetwork.create();
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);
  private final Node carol = new Node(network);

  @AfterEach
  void close() {
    alice.close();
    bob.close();
    carol.close();
  }

  private static void awaitPeers(Node node, int count) {
    await().untilAsserted(() -> assertThat(status(node).peers()).hasSize(count));
  }

  private static ReplicaStatus status(Node node) {
    return node.pleach().replica().status().toCompletableFuture().join();
  }

  @Test
  void peersOfOneDatabase_discoverEachOtherAndSyncWithoutTheInitialPeer() {
    Database database = ApiBridge.createDatabase(alice.pleach());
    Database bobDatabase = bob.join(database);
    Database carolDatabase = carol.join(database);
    bob.replicateWith(alice);
    carol.replicateWith(alice);
    awaitPeers(bob, 2);
    awaitPeers(carol, 2);
    alice.pleach().close();
    bobDatabase.createCollection("todos").insertOne(Document.of("_id", 1));
    Collection todos = carolDatabase.awaitCollection("todos", Duration.ofMinutes(1));
    Eventually.contains(todos, Document.of("_id", 1));
  }

  @Test
  void peersWithoutASharedDatabase_doNotConnect() {
    bob.join(ApiBridge.createDatabase(alice.pleach()));
    ApiBridge.createDatabase(carol.pleach());
    bob.replicateWith(alice);
    carol.replicateWith(alice);
    awaitPeers(alice, 2);
    awaitPeers(bob, 1);
    awaitPeers(carol, 1); // one side may register a connection before the other
    assertThat(status(carol).peers()).hasSize(1);
  }
}
