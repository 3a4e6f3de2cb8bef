package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.port.PeerAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests replicators that sync only selected collections of a database. */
class SelectedCollectionsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final ExecutorService wires = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(wires);
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);

  @AfterEach
  void close() {
    alice.close();
    bob.close();
    wires.shutdown();
  }

  @Test
  void collectionThatIsNotNamed_staysWhereItIs() {
    Database hers = alice.pleach().createDatabase();
    hers.createCollection("photos").insertOne(json("{'_id':'p'}"));
    hers.createCollection("todos").insertOne(json("{'_id':'t'}"));
    Database his = bob.join(hers);
    PeerAddress there = bob.pleach().replica().listenAddresses().get(0);
    hers.addReplicator(there, List.of("todos"));
    Eventually.shows(his.awaitCollection("todos", PATIENCE), json("{'_id':'t'}"));
    Collection photos = his.awaitCollection("photos", PATIENCE); // Only the name was synced.
    alice.pleach().replica().awaitInSync().toCompletableFuture().join();
    assertThat(photos.countDocuments(Filter.all())).isZero();
    hers.addReplicator(there, List.of("photos"));
    Eventually.shows(photos, json("{'_id':'p'}"));
  }

  @Test
  void collectionThatIsNotThere_isNamed() {
    Database hers = alice.pleach().createDatabase();
    PeerAddress there = bob.pleach().replica().listenAddresses().get(0);
    assertThatThrownBy(() -> hers.addReplicator(there, List.of("todoz")))
        .isInstanceOf(UnknownCollectionException.class)
        .hasMessageContaining("todoz");
    assertThatThrownBy(() -> hers.addReplicator(there, List.of()))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
