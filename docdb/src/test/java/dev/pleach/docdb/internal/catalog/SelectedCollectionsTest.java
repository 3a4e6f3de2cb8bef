package dev.pleach.docdb.internal.catalog;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.port.PeerAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests replicators that sync only selected collections of a database. */
class SelectedCollectionsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);

  @AfterEach
  void close() {
    alice.close();
    bob.close();
    networkExecutor.shutdown();
  }

  @Test
  void addReplicator_collectionNotSelected_isNotSynced() {
    Database aliceDatabase = ApiBridge.createDatabase(alice.pleach());
    aliceDatabase.createCollection("photos").insertOne(json("{'_id':'p'}"));
    aliceDatabase.createCollection("todos").insertOne(json("{'_id':'t'}"));
    Database bobDatabase = bob.join(aliceDatabase);
    PeerAddress bobAddress = bob.pleach().replica().listenAddresses().get(0);
    aliceDatabase.addReplicator(bobAddress, List.of("todos"));
    Eventually.contains(bobDatabase.awaitCollection("todos", TIMEOUT), json("{'_id':'t'}"));
    Collection photos = bobDatabase.awaitCollection("photos", TIMEOUT); // Only the name was synced.
    alice.pleach().replica().awaitInSync().toCompletableFuture().join();
    assertThat(photos.countDocuments(Filter.all())).isZero();
    aliceDatabase.addReplicator(bobAddress, List.of("photos"));
    Eventually.contains(photos, json("{'_id':'p'}"));
  }

  @Test
  void addReplicator_unknownCollectionOrEmptySelection_throws() {
    Database aliceDatabase = ApiBridge.createDatabase(alice.pleach());
    PeerAddress bobAddress = bob.pleach().replica().listenAddresses().get(0);
    assertThatThrownBy(() -> aliceDatabase.addReplicator(bobAddress, List.of("todoz")))
        .isInstanceOf(UnknownCollectionException.class)
        .hasMessageContaining("todoz");
    assertThatThrownBy(() -> aliceDatabase.addReplicator(bobAddress, List.of()))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
