package dev.pleach.docdb.internal.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Update;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests resolving conflicts with {@link Update#resolve}. */
class ResolveTest {
  private static final Update RESOLVE_TO_MAX =
      Update.resolve("v", values -> Collections.max(values, Sort.ofValues()));

  private final NodePair pair = new NodePair();
  private final Collection aliceCollection = pair.aliceCollection();
  private final Collection bobCollection = pair.bobCollection();

  @BeforeEach
  void insertDocuments() {
    aliceCollection.insertMany(
        List.of(Document.of("_id", 1, "v", 0), Document.of("_id", 2, "v", 0)));
    pair.sync();
  }

  @AfterEach
  void close() {
    pair.close();
  }

  private static Set<Value> union(List<Value> lists) {
    Set<Value> all = new TreeSet<>(Sort.ofValues());
    lists.forEach(list -> all.addAll(((Value.ListValue) list).values()));
    return all;
  }

  private static void resolveTagsOnEveryChange(Collection tasks) {
    Update join = Update.resolve("tags", ResolveTest::union);
    tasks.watch(event -> tasks.updateOne(Filter.eq("_id", event.id()), join));
    tasks.updateMany(Filter.all(), join); // what came while this program was away
  }

  private void writeConcurrently(Object aliceValue, Object bobValue) {
    aliceCollection.updateOne(Filter.eq("_id", 1), Update.set("v", aliceValue));
    bobCollection.updateOne(Filter.eq("_id", 1), Update.set("v", bobValue));
    pair.sync();
    assertThat(aliceCollection.conflicts(1, "v")).hasSize(2);
  }

  @Test
  void resolve_conflictingValues_writesResultOfFunction() {
    writeConcurrently(List.of("a", "b"), List.of("b", "c"));
    Update union = Update.resolve("v", ResolveTest::union);
    assertThat(aliceCollection.updateMany(Filter.all(), union).modifiedCount()).isEqualTo(1);
    assertThat(aliceCollection.conflicts(1, "v"))
        .containsExactly(Value.of(List.of(Value.of("a"), Value.of("b"), Value.of("c"))));
    assertThat(aliceCollection.updateMany(Filter.all(), union).commits()).isEmpty();
    pair.sync();
    assertThat(bobCollection.conflicts(1, "v")).isEqualTo(aliceCollection.conflicts(1, "v"));
  }

  @Test
  void resolve_toVisibleValue_endsConflict() {
    writeConcurrently(3, "three");
    Value visible = aliceCollection.findById(1).flatMap(one -> one.get("v")).orElseThrow();
    aliceCollection.updateOne(Filter.eq("_id", 1), Update.resolve("v", values -> values.get(0)));
    assertThat(aliceCollection.conflicts(1, "v")).containsExactly(visible);
  }

  @Test
  void resolve_concurrentlyOnBothNodes_convergesWithoutFurtherWrites() {
    writeConcurrently(3, 5);
    aliceCollection.updateMany(Filter.all(), RESOLVE_TO_MAX);
    bobCollection.updateMany(Filter.all(), RESOLVE_TO_MAX);
    pair.sync();
    for (Collection collection : List.of(aliceCollection, bobCollection)) {
      assertThat(collection.findById(1)).contains(Document.of("_id", 1, "v", 5));
      assertThat(collection.updateMany(Filter.all(), RESOLVE_TO_MAX).commits()).isEmpty();
    }
  }

  @Test
  void resolve_onEveryChange_mergesConcurrentWrites() {
    ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
    InMemNetwork network = InMemNetwork.on(networkExecutor);
    try (Node alice = new Node(network);
        Node bob = new Node(network)) {
      Database database = ApiBridge.createDatabase(alice.pleach());
      Collection one = database.createCollection("tasks");
      Collection other = bob.join(database).createCollection("tasks");
      one.insertOne(Document.of("_id", 1, "tags", List.of("a")));
      other.insertOne(Document.of("_id", 1, "tags", List.of("b")));
      resolveTagsOnEveryChange(one);
      resolveTagsOnEveryChange(other);
      alice.replicateWith(bob);
      Document merged = Document.of("_id", 1, "tags", List.of("a", "b"));
      Eventually.contains(one, merged);
      Eventually.contains(other, merged);
    } finally {
      networkExecutor.shutdown();
    }
  }

  @Test
  void resolve_idField_throws() {
    assertThatThrownBy(() -> Update.resolve("_id", values -> values.get(0)))
        .isInstanceOf(InvalidQueryException.class);
  }
}
