package dev.pleach.docdb.internal.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Node;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that the collection limit rejects new collections and never hides an existing collection.
 */
class CollectionLimitTest {
  private static final List<String> LOCAL_NAMES = List.of("m", "n");

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final Node alice = new Node(network).restartWithCollectionLimit(LOCAL_NAMES.size());
  private DatabaseId id;

  @BeforeEach
  void createCollections() {
    id = ApiBridge.createDatabase(alice.pleach()).id();
    LOCAL_NAMES.forEach(
        name -> database().createCollection(name).insertOne(Document.of("_id", name)));
  }

  @AfterEach
  void close() {
    alice.close();
    networkExecutor.shutdown();
  }

  private Database database() {
    return alice.database(id);
  }

  private void assertLocalCollectionsExist() {
    assertThat(database().collectionNames()).isEqualTo(LOCAL_NAMES);
    LOCAL_NAMES.forEach(name -> assertThat(database().collection(name).findById(name)).isPresent());
  }

  private int scopeCount() {
    return alice.pleach().replica().scopes().toCompletableFuture().join().size();
  }

  @Test
  void createCollection_atTheLimit_throwsAndStoresNothing() {
    int scopes = scopeCount();
    for (int i = 0; i < 8; i++) {
      String name = "new" + i;
      assertThatThrownBy(() -> database().createCollection(name))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("limit is 2")
          .hasMessageContaining(name);
    }
    for (int restarts = 0; restarts < 2; restarts++) {
      assertLocalCollectionsExist();
      assertThat(database().collectionsOverLimit()).isEmpty();
      assertThat(scopeCount()).isEqualTo(scopes);
      alice.restart();
    }
  }

  @Test
  void peerCollections_overTheLimit_areListedAndEvictNoCollection() {
    List<String> peerNames = List.of("a", "b", "c", "d", "x", "y", "z");
    try (Node bob = new Node(network)) {
      Database joined = bob.join(database());
      peerNames.forEach(joined::createCollection);
      alice.replicateWith(bob);
      await().until(() -> database().collectionsOverLimit().size() == peerNames.size());
    }
    for (int restarts = 0; restarts < 2; restarts++) {
      assertLocalCollectionsExist();
      assertThat(database().collectionsOverLimit()).isEqualTo(peerNames);
      alice.restart();
    }
    database().evictCollection("m");
    assertThat(database().createCollection("x").find().toList()).isEmpty();
    assertThat(database().collectionNames()).containsExactly("n", "x");
    assertThat(database().collectionsOverLimit()).isEqualTo(List.of("a", "b", "c", "d", "y", "z"));
  }

  @Test
  void restart_withALowerLimit_retainsExistingCollections() {
    alice.restartWithCollectionLimit(1);
    assertLocalCollectionsExist();
    assertThatThrownBy(() -> database().createCollection("a")).hasMessageContaining("limit is 1");
    assertThat(database().createCollection("m").findById("m")).isPresent();
  }
}
