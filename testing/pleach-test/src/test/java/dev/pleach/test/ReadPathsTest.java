package dev.pleach.test;

import static dev.pleach.test.ShopApp.SPADE;
import static dev.pleach.test.ShopApp.add;
import static dev.pleach.test.ShopApp.shop;
import static dev.pleach.test.ShopApp.stock;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DataType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that all public methods that read a document return the same state. */
class ReadPathsTest {
  private final TestNetwork network = TestNetwork.of(3);
  private final TestDevice ann = network.device("ann");
  private final TestDevice bob = network.device("bob");

  @BeforeEach
  void shareTheShop() {
    add(ann, 10);
    shop(ann).createCollection("orders");
    shop(bob);
    network.settle();
    network.disconnectAll();
  }

  @AfterEach
  void close() {
    network.close();
  }

  @Test
  void read_documentHasIncompleteTransaction_returnsEarlierState() {
    shop(ann)
        .runInTransaction(
            tx -> {
              tx.collection("stock").updateOne(SPADE, Update.inc("count", -1));
              tx.collection("orders").insertOne(Document.EMPTY);
            });
    DeviceSnapshot complete = ann.snapshot();
    shop(ann).evictCollection("orders", UnsentChanges.DISCARD); // Bob gets only one part.
    shop(ann).createCollection("orders");
    Replica replica = bob.pleach().replica();
    for (int frames = 1;
        network.await(replica.documentsAwaitingTransactions()).isEmpty();
        frames++) {
      assertThat(frames).isLessThan(100);
      network.meet(ann, bob, frames); // The meeting ends before Bob can ask Ann about the rest.
    }

    assertAllReadsGive(Optional.of(Value.of(10)));
    ann.restore(complete);
    network.meet(ann, bob);
    assertAllReadsGive(Optional.of(Value.of(9)));
  }

  @Test
  void read_erasedDocument_returnsNothingUntilIdIsReused() {
    stock(bob).eraseById("spade");
    assertAllReadsGive(Optional.empty());

    add(bob, 3);
    assertAllReadsGive(Optional.of(Value.of(3)));
  }

  private void assertAllReadsGive(Optional<Value> count) {
    Replica replica = bob.pleach().replica();
    ScopeMembership scope = shop(bob).scope("stock");
    DocumentId id = stock(bob).documentId("spade");
    var handle = replica.document(scope, "spade", DataType.of(ContainerType.MAP));
    Map<String, Optional<Value>> results = new LinkedHashMap<>();

    results.put("findById", stock(bob).findById("spade").flatMap(spade -> spade.get("count")));
    results.put("read", network.await(replica.read(id)).flatMap(ReadPathsTest::count));
    results.put("handle", count(network.await(handle.read())));
    network.await(handle.watch(state -> results.put("watch", count(state)))).close();
    results.put("subscribe", Optional.empty());
    replica
        .scheduler()
        .run(
            () ->
                results.put(
                    "onLane", replica.internal().readOnLane(id).flatMap(ReadPathsTest::count)));
    network
        .await(
            replica.subscribe(
                scope.scopeId(),
                (any, state) -> results.put("subscribe", count(state)),
                change -> {}))
        .close();

    assertThat(results)
        .hasSize(6)
        .allSatisfy((method, found) -> assertThat(found).as(method).isEqualTo(count));
  }

  private static Optional<Value> count(DocumentSnapshot state) {
    return state.get(Path.of("count"));
  }
}
