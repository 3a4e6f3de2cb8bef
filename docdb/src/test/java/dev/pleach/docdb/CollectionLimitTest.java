package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.DatabaseId;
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
  private static final List<String> MINE = List.of("m", "n");

  private final ExecutorService wires = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(wires);
  private final Node alice = new Node(network).restartWithRoomFor(MINE.size());
  private DatabaseId id;

  @BeforeEach
  void fill() {
    id = alice.pleach().createDatabase().id();
    MINE.forEach(name -> mine().createCollection(name).insertOne(Document.of("_id", name)));
  }

  @AfterEach
  void close() {
    alice.close();
    wires.shutdown();
  }

  private Database mine() {
    return alice.database(id);
  }

  private void assertMineAreHere() {
    assertThat(mine().collectionNames()).isEqualTo(MINE);
    MINE.forEach(name -> assertThat(mine().collection(name).findById(name)).isPresent());
  }

  private int scopes() {
    return alice.pleach().replica().scopes().toCompletableFuture().join().size();
  }

  @Test
  void createCollection_withoutRoom_leavesNothingBehind() {
    int scopes = scopes();
    for (int i = 0; i < 8; i++) {
      String name = "new" + i;
      assertThatThrownBy(() -> mine().createCollection(name))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("limit is 2")
          .hasMessageContaining(name);
    }
    for (int starts = 0; starts < 2; starts++) {
      assertMineAreHere();
      assertThat(mine().collectionsLeftOut()).isEmpty();
      assertThat(scopes()).isEqualTo(scopes);
      alice.restart();
    }
  }

  @Test
  void collectionsOfAPeer_withoutRoom_areNamedAndDisplaceNone() {
    List<String> theirs = List.of("a", "b", "c", "d", "x", "y", "z");
    try (Node bob = new Node(network)) {
      Database joined = bob.join(mine());
      theirs.forEach(joined::createCollection);
      alice.follow(bob);
      await().until(() -> mine().collectionsLeftOut().size() == theirs.size());
    }
    for (int starts = 0; starts < 2; starts++) {
      assertMineAreHere();
      assertThat(mine().collectionsLeftOut()).isEqualTo(theirs);
      alice.restart();
    }
    mine().dropCollection("m");
    assertThat(mine().createCollection("x").find().toList()).isEmpty();
    assertThat(mine().collectionNames()).containsExactly("n", "x");
    assertThat(mine().collectionsLeftOut()).isEqualTo(List.of("a", "b", "c", "d", "y", "z"));
  }

  @Test
  void restart_withLessRoom_keepsWhatWasJoined() {
    alice.restartWithRoomFor(1);
    assertMineAreHere();
    assertThatThrownBy(() -> mine().createCollection("a")).hasMessageContaining("limit is 1");
    assertThat(mine().createCollection("m").findById("m")).isPresent();
  }
}
