package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BulkWriteOptions;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DeleteResult;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.docdb.WriteModel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares random unawaited writes with a map that receives the same writes one at a time. */
@Tag("long")
class WriteOrderModelTest {
  private static final List<String> NAMES = List.of("a", "b");

  private final List<Map<Integer, Integer>> models = List.of(new TreeMap<>(), new TreeMap<>());
  private final List<String> expected = new ArrayList<>();
  private final List<CompletableFuture<String>> actual = new ArrayList<>();
  private long clockOffset;

  record Item(int id, int n) {}

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("pleach.order.seeds", 8));
  }

  /** Odd seeds use a subscriber. Half of the seeds have a fast clock, which defers evaluations. */
  @ParameterizedTest
  @MethodSource("seeds")
  void unawaitedWrites_equalSequentialWrites(int seed) {
    try (TestNetwork network = TestNetwork.of(seed)) {
      long step = seed % 4 < 2 ? 0 : 200_000;
      TestDevice device =
          network.device(
              "phone",
              options ->
                  options.clocks(
                      () -> network.elapsed().toNanos() + advanceClock(step),
                      () -> 1_800_000_000_000L));
      Database database = seed % 2 == 0 ? create(device) : subscribe(network, device);
      Random random = new Random(seed);
      run(database, random, 100, () -> network.await(device.pleach().replica().scopes()));
      device.restart();
      verify(device.pleach().database(database.id()));
    }
  }

  private long advanceClock(long step) {
    clockOffset += step;
    return clockOffset;
  }

  private static Database create(TestDevice device) {
    Database database = ApiBridge.createDatabase(device.pleach());
    NAMES.forEach(database::createCollection);
    return database;
  }

  private static Database subscribe(TestNetwork network, TestDevice device) {
    Database database =
        device.pleach().join(create(network.device("office")).invite(), "phone", List.of());
    NAMES.forEach(name -> database.subscriptions(name).subscribe("all", Filter.gte("n", 0)));
    network.pass(Duration.ofSeconds(10));
    return database;
  }

  private void run(Database database, Random random, int calls, Runnable runEngine) {
    List<Collection> collections = NAMES.stream().map(database::collection).toList();
    for (int i = 0; i < calls; i++) {
      int index = random.nextInt(NAMES.size());
      Map<Integer, Integer> model = models.get(index);
      switch (random.nextInt(30)) {
        case 0 -> {
          int id = random.nextInt(4);
          model.remove(id);
          collections.get(index).erase(Filter.and(Filter.gte("_id", id), Filter.lte("_id", id)));
        }
        case 1 -> runTransaction(database, index, random.nextLong());
        case 2, 3, 4, 5 -> runEngine.run();
        case 6, 7, 8, 9, 10 -> insert(collections.get(index), model, random);
        case 11, 12, 13 -> updateBySearches(collections.get(index), model, random);
        default -> change(collections.get(index), model, random);
      }
    }
  }

  private void runTransaction(Database database, int index, long seed) {
    Map<Integer, Integer> model = models.get(index);
    Map<Integer, Integer> before = new TreeMap<>(model);
    database.runInTransaction(
        tx -> {
          model.clear(); // The function may run again.
          model.putAll(before);
          Random random = new Random(seed);
          Collection within = tx.collection(NAMES.get(index));
          IntStream.range(0, 4).forEach(i -> change(within, model, random));
          within.deleteOne(Filter.eq("_id", "absent")); // Waits for the earlier writes.
        });
  }

  private void verify(Database database) {
    assertThat(actual.stream().map(result -> result.getNow("unfinished")))
        .containsExactlyElementsOf(expected);
    for (int i = 0; i < NAMES.size(); i++) {
      assertThat(database.collection(NAMES.get(i)).find().toList())
          .isEqualTo(
              models.get(i).entrySet().stream()
                  .map(entry -> item(entry.getKey(), entry.getValue()))
                  .toList());
    }
  }

  private static Document item(int id, int n) {
    return Document.of("_id", id, "n", n);
  }

  private void expect(Object result, CompletionStage<?> write) {
    String call = "call " + expected.size() + ": ";
    expected.add(call + result);
    actual.add(
        write
            .handle(
                (value, failure) ->
                    call
                        + (failure == null ? value : failure.getCause().getClass().getSimpleName()))
            .toCompletableFuture());
  }

  private void expectMatches(int count, CompletionStage<UpdateResult> write) {
    expect(count, write.thenApply(UpdateResult::matchedCount));
  }

  private void insert(Collection target, Map<Integer, Integer> model, Random random) {
    int first = random.nextInt(5);
    List<Integer> ids =
        IntStream.range(first, first + (first == 4 ? 18 : 1 + random.nextInt(2))).boxed().toList();
    boolean isDuplicate = ids.stream().anyMatch(model::containsKey);
    if (!isDuplicate) {
      ids.forEach(id -> model.put(id, 0));
    }
    expect(
        isDuplicate ? "DuplicateIdException" : ids.size(),
        target
            .insertManyAsync(ids.stream().map(id -> item(id, 0)).toList())
            .thenApply(result -> result.insertedIds().size()));
  }

  private void change(Collection target, Map<Integer, Integer> model, Random random) {
    int id = random.nextInt(4);
    int old = random.nextInt(3);
    int n = random.nextInt(3);
    int selection = random.nextInt(3);
    Filter byId = Filter.eq("_id", id);
    Filter byValue = Filter.eq("n", old);
    Filter filter = List.of(byId, byValue, Filter.and(byId, byValue)).get(selection);
    List<Integer> all =
        model.keySet().stream()
            .filter(
                key -> (selection == 1 || key == id) && (selection == 0 || model.get(key) == old))
            .toList();
    List<Integer> first = all.stream().limit(1).toList();
    Update set = random.nextInt(4) == 0 ? expensiveSet(n) : Update.set("n", n);
    switch (random.nextInt(12)) {
      case 0 -> {
        all.forEach(key -> model.put(key, n));
        expectMatches(all.size(), target.updateManyAsync(filter, set));
      }
      case 1 -> {
        all.forEach(model::remove);
        expect(all.size(), target.deleteManyAsync(filter).thenApply(DeleteResult::deletedCount));
      }
      case 2, 3 -> {
        first.forEach(model::remove);
        expect(first.size(), target.deleteOneAsync(filter).thenApply(DeleteResult::deletedCount));
      }
      case 4, 5 ->
          expectMatches(
              model.put(id, n) == null ? 0 : 1,
              target.updateOneAsync(byId, set, UpdateOptions.upsert()));
      case 6 ->
          expectMatches(
              model.put(id, n) == null ? 0 : 1,
              target.replaceOneAsync(byId, item(id, n), UpdateOptions.upsert()));
      case 7 ->
          expectMatches(
              model.replace(id, n) == null ? 0 : 1,
              target.as(Mapping.of(Item.class)).replaceOneAsync(new Item(id, n)));
      case 8 -> {
        first.forEach(key -> model.put(key, n));
        expect(
            List.of(first.size(), model.remove(old) == null ? 0 : 1),
            target
                .bulkWriteAsync(
                    List.of(
                        WriteModel.updateOne(filter, set),
                        WriteModel.deleteOne(Filter.eq("_id", old))),
                    random.nextBoolean() ? BulkWriteOptions.atomic() : BulkWriteOptions.defaults())
                .thenApply(result -> List.of(result.matchedCount(), result.deletedCount())));
      }
      default -> {
        first.forEach(key -> model.put(key, n));
        expectMatches(first.size(), target.updateOneAsync(filter, set, UpdateOptions.defaults()));
      }
    }
  }

  /** Starts consecutive updates, of which only some search a field that the others change. */
  private void updateBySearches(Collection target, Map<Integer, Integer> model, Random random) {
    for (int i = 0; i < 6; i++) {
      int bound = random.nextInt(3);
      int selection = random.nextInt(8);
      Filter filter =
          switch (selection) {
            case 0 -> Filter.gte("n", bound);
            case 1 -> Filter.not(Filter.lt("n", bound));
            case 2 -> Filter.parse(Document.of("$expr", Document.of("$gte", List.of("$n", bound))));
            default -> Filter.gte("_id", bound);
          };
      List<Integer> first =
          model.keySet().stream()
              .filter(key -> (selection < 3 ? model.get(key) : key) >= bound)
              .limit(1)
              .toList();
      int n = random.nextInt(3);
      boolean isIncrement = random.nextInt(3) == 0;
      first.forEach(key -> model.merge(key, n, (old, value) -> isIncrement ? old + n : n));
      Update update = isIncrement ? Update.inc("n", n) : Update.set("n", n);
      expectMatches(first.size(), target.updateOneAsync(filter, update, UpdateOptions.defaults()));
    }
  }

  private static Update expensiveSet(int n) {
    String stage =
        "{'$set': {'n': {'$last': {'$map': {'input': {'$range': [0, 200]}, 'in': " + n + "}}}}}";
    return Update.pipeline(Document.parse(stage.replace('\'', '"')));
  }
}
