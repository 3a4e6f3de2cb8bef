package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.internal.query.AllPlans;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits a write before every store read of a call, and compares the call with a plain list. */
@Tag("long")
class QueriesBesideWritesTest {
  /** The documents fit into an index row, into a primary row, or into no row. */
  enum Size {
    SMALL(100, 0),
    MEDIUM(16, 1_100),
    LARGE(5, 66_000);

    final int count;
    final int padding;

    Size(int count, int padding) {
      this.count = count;
      this.padding = padding;
    }
  }

  private record Query(String filter, Sort sort, long limit) {}

  private static final List<Query> QUERIES =
      List.of(
          new Query("{}", Sort.BY_ID, 1_000),
          new Query("{}", Sort.descending("b"), 1_000),
          new Query("{'a': 1}", Sort.BY_ID, 1_000),
          new Query("{'a': {'$ne': 1}}", Sort.BY_ID, 1_000),
          new Query("{'a': {'$in': [0, 2]}}", Sort.ascending("b"), 4),
          new Query("{'a': {'$gte': 0}}", Sort.descending("a"), 1_000),
          new Query("{'b': {'$gt': 2}}", Sort.ascending("b"), 1),
          new Query("{'$or': [{'a': 0}, {'b': {'$lt': 5}}]}", Sort.ascending("b"), 1_000));

  private final Node node = Node.isolated();
  private final Collection items = node.pleach().publicDatabase("shop").createCollection("items");
  private final Map<Integer, Document> model = new TreeMap<>();
  private final Random random = new Random(1);
  private final ExecutorService writer = Executors.newSingleThreadExecutor();

  @AfterEach
  void close() {
    writer.shutdown();
    node.close();
  }

  @ParameterizedTest
  @EnumSource
  void query_writeBeforeEachRead_equalsTheListAtItsStart(Size size) {
    fill(size);
    List<Query> queries = new ArrayList<>(QUERIES);
    queries.add(new Query("{'$text': {'$search': 'red'}}", Sort.BY_ID, 1_000));
    // The first count of all documents is one scan, which would see the write before that scan.
    assertThat(items.countDocuments()).isEqualTo(size.count);
    beforeEachRead(() -> writeRandomly(size));

    for (Query query : queries) {
      Find all = items.find(filter(query)).sort(query.sort);
      Find limited = all.limit(query.limit);
      check(query, found -> found.limit(query.limit).toList(), limited::toList);
      check(query, found -> found.limit(query.limit).toList(), () -> limited.stream().toList());
      check(query, Stream::count, all::count);
    }
  }

  @Test
  void everyPlan_writeBeforeEachRead_equalsTheListAtItsStart() {
    fill(Size.MEDIUM);
    beforeEachRead(() -> writeRandomly(Size.MEDIUM));

    for (Query query : QUERIES) {
      List<Document> expected = expected(query).toList();
      boolean _ =
          items
              .access()
              .readLatest(
                  () -> {
                    AllPlans.assertResults(
                        items.local(),
                        filter(query),
                        SortImpl.orderOf(query.sort),
                        query.limit,
                        expected);
                    return true;
                  });
    }
  }

  @Test
  void distinctAndJoin_writeBeforeEachRead_equalTheListAtTheirStart() {
    fill(Size.MEDIUM);
    beforeEachRead(() -> writeRandomly(Size.MEDIUM));
    Query all = QUERIES.get(0);
    Aggregation joined = items.aggregate(Stage.lookup("items", "a", "a", "same"));
    Function<Stream<Document>, List<Document>> join =
        found ->
            found
                .map(
                    one ->
                        one.with(
                            "same",
                            model.values().stream()
                                .filter(other -> other.get("a").equals(one.get("a")))
                                .toList()))
                .toList();

    check(all, join, joined::toList);
    check(all, join, () -> joined.stream().toList());
    check(
        all,
        found -> found.map(one -> one.get("a").orElseThrow()).collect(Collectors.toSet()),
        () -> Set.copyOf(items.distinct("a")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"update", "delete", "erase", "upsert"})
  void write_documentsMoveWithinTheIndex_findsEachMatchOnce(String call) {
    items.insertMany(
        IntStream.range(0, 200)
            .mapToObj(id -> Document.of("_id", id, "a", id < 5 ? 0 : 1))
            .toList());
    items.createIndex(Index.ascending("a"));
    Filter matches = Filter.ne("a", 1);
    Filter ids = Filter.lt("_id", 5);
    assertThat(items.countDocuments(matches)).isEqualTo(5);
    AtomicInteger moves = new AtomicInteger();
    beforeEachRead(() -> items.updateMany(ids, Update.set("a", moves.incrementAndGet() % 2 * 2)));

    switch (call) {
      case "update" -> items.updateMany(matches, Update.inc("fee", 1));
      case "delete" -> items.deleteMany(matches);
      case "erase" -> items.erase(matches);
      default -> items.updateOne(matches, Update.inc("fee", 1), UpdateOptions.upsert());
    }

    node.beforeEachRead(() -> {});
    assertThat(moves).hasValueGreaterThan(1);
    assertThat(items.countDocuments(Filter.all())).isEqualTo(call.startsWith("up") ? 200 : 195);
    assertThat(items.countDocuments(Filter.eq("fee", 1)))
        .isEqualTo(Map.of("update", 5L, "upsert", 1L).getOrDefault(call, 0L));
  }

  private <T> void check(Query query, Function<Stream<Document>, T> plain, Supplier<T> call) {
    T expected = plain.apply(expected(query));
    assertThat(call.get()).as("%s", query).isEqualTo(expected);
  }

  private static Filter filter(Query query) {
    return Filter.parse(Document.parse(query.filter.replace('\'', '"')));
  }

  private Stream<Document> expected(Query query) {
    Filter filter = query.filter.contains("$text") ? Filter.eq("colour", "red") : filter(query);
    return model.values().stream()
        .filter(filter::matches)
        .sorted(SortImpl.orderOf(query.sort).comparator());
  }

  private void fill(Size size) {
    IntStream.range(0, size.count).forEach(id -> model.put(id, randomDocument(id, size)));
    items.insertMany(List.copyOf(model.values()));
    items.createIndex(Index.ascending("a").then("b"));
    items.createIndex(Index.ascending("b"));
    items.createIndex(Index.text("colour"));
  }

  /** The three forms of the field {@code b} are in different segments of an index. */
  private Document randomDocument(int id, Size size) {
    Document document =
        Document.of(
            "_id",
            id,
            "a",
            random.nextInt(3),
            "colour",
            random.nextBoolean() ? "red" : "blue",
            "padding",
            new byte[size.padding]);
    return switch (random.nextInt(5)) {
      case 0 -> document;
      case 1 -> document.with("b", List.of(random.nextInt(10), random.nextInt(10)));
      default -> document.with("b", random.nextInt(10));
    };
  }

  private void writeRandomly(Size size) {
    int id = random.nextInt(size.count);
    Document next = randomDocument(id, size);
    if (model.put(id, next) == null) {
      items.insertOne(next);
    } else if (random.nextInt(6) == 0) {
      model.remove(id);
      items.deleteOne(Filter.eq("_id", id));
    } else {
      items.replaceOne(Filter.eq("_id", id), next);
    }
  }

  private void beforeEachRead(Runnable write) {
    Thread caller = Thread.currentThread();
    node.beforeEachRead(
        () -> {
          if (Thread.currentThread().equals(caller)) {
            CompletableFuture.runAsync(write, writer).join();
          }
        });
  }
}
