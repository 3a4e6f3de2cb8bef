package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.Value;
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
  private static final Update GREATEST =
      Update.resolve("v", values -> Collections.max(values, Sort.ofValues()));

  private final Pair pair = new Pair();
  private final Collection hers = pair.hers();
  private final Collection his = pair.his();

  @BeforeEach
  void insert() {
    hers.insertMany(List.of(Document.of("_id", 1, "v", 0), Document.of("_id", 2, "v", 0)));
    pair.meet();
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

  private static void joinTags(Collection tasks) {
    Update join = Update.resolve("tags", ResolveTest::union);
    tasks.watch(event -> tasks.updateOne(Filter.eq("_id", event.id()), join));
    tasks.updateMany(Filter.all(), join); // what came while this program was away
  }

  private void writeApart(Object herValue, Object hisValue) {
    hers.updateOne(Filter.eq("_id", 1), Update.set("v", herValue));
    his.updateOne(Filter.eq("_id", 1), Update.set("v", hisValue));
    pair.meet();
    assertThat(hers.conflicts(1, "v")).hasSize(2);
  }

  @Test
  void resolve_writesWhatTheFunctionMakesOfAllValues() {
    writeApart(List.of("a", "b"), List.of("b", "c"));
    Update union = Update.resolve("v", ResolveTest::union);
    assertThat(hers.updateMany(Filter.all(), union).modifiedCount()).isEqualTo(1);
    assertThat(hers.conflicts(1, "v"))
        .containsExactly(Value.of(List.of(Value.of("a"), Value.of("b"), Value.of("c"))));
    assertThat(hers.updateMany(Filter.all(), union).commits()).isEmpty();
    pair.meet();
    assertThat(his.conflicts(1, "v")).isEqualTo(hers.conflicts(1, "v"));
  }

  @Test
  void resolve_byTheValueThatShows_endsTheConflictToo() {
    writeApart(3, "three");
    Value shown = hers.findById(1).flatMap(one -> one.get("v")).orElseThrow();
    hers.updateOne(Filter.eq("_id", 1), Update.resolve("v", values -> values.get(0)));
    assertThat(hers.conflicts(1, "v")).containsExactly(shown);
  }

  @Test
  void resolve_onBothApart_comesToOneValueAndRests() {
    writeApart(3, 5);
    hers.updateMany(Filter.all(), GREATEST);
    his.updateMany(Filter.all(), GREATEST);
    pair.meet();
    for (Collection each : List.of(hers, his)) {
      assertThat(each.findById(1)).contains(Document.of("_id", 1, "v", 5));
      assertThat(each.updateMany(Filter.all(), GREATEST).commits()).isEmpty();
    }
  }

  @Test
  void resolve_onEachChange_joinsWhatWasWrittenApart() {
    ExecutorService wires = Executors.newSingleThreadExecutor();
    InMemNetwork network = InMemNetwork.on(wires);
    try (Node alice = new Node(network);
        Node bob = new Node(network)) {
      Database database = alice.pleach().createDatabase();
      Collection one = database.createCollection("tasks");
      Collection other = bob.join(database).createCollection("tasks");
      one.insertOne(Document.of("_id", 1, "tags", List.of("a")));
      other.insertOne(Document.of("_id", 1, "tags", List.of("b")));
      joinTags(one);
      joinTags(other);
      alice.follow(bob);
      Document joined = Document.of("_id", 1, "tags", List.of("a", "b"));
      Eventually.shows(one, joined);
      Eventually.shows(other, joined);
    } finally {
      wires.shutdown();
    }
  }

  @Test
  void resolve_ofAnId_isRefused() {
    assertThatThrownBy(() -> Update.resolve("_id", values -> values.get(0)))
        .isInstanceOf(InvalidQueryException.class);
  }
}
