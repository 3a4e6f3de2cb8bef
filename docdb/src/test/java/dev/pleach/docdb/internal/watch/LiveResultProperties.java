package dev.pleach.docdb.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.RecordingResultListener;
import dev.pleach.docdb.ResultChange;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * Tests that the result of a watched query equals the result of the plain query, and that the
 * reported changes transform each result into the next.
 */
@Tag("long")
class LiveResultProperties {
  private static final int IDS = 120;

  private static Document randomDocument(Random random, int id) {
    return Document.of("_id", id, "n", random.nextInt(30), "k", random.nextInt(4));
  }

  private static Find randomQuery(Random random, Collection collection) {
    Find find =
        collection
            .find(random.nextBoolean() ? Filter.all() : Filter.gt("k", 0))
            .sort(
                List.of(Sort.BY_ID, Sort.ascending("n"), Sort.descending("n"))
                    .get(random.nextInt(3)))
            .skip(random.nextInt(3))
            .limit(random.nextInt(6));
    return List.of(find, find.only("k"), find.without("_id")).get(random.nextInt(3));
  }

  private static void writeRandomly(Random random, Collection collection) {
    int id = random.nextInt(IDS);
    switch (random.nextInt(8)) {
      case 0 -> collection.deleteMany(Filter.lt("n", random.nextInt(20)));
      case 1 -> collection.updateMany(Filter.eq("k", random.nextInt(4)), Update.inc("n", 7));
      case 2 -> collection.eraseById(id);
      default ->
          collection.replaceOne(
              Filter.eq("_id", id), randomDocument(random, id), UpdateOptions.upsert());
    }
  }

  @Property(tries = 6, shrinking = ShrinkingMode.OFF)
  void watch_randomLocalAndRemoteWrites_convergesToQueryResult(@ForAll long seed) {
    Random random = new Random(seed);
    try (NodePair pair = new NodePair()) {
      pair.aliceCollection()
          .insertMany(IntStream.range(0, IDS).mapToObj(id -> randomDocument(random, id)).toList());
      if (random.nextBoolean()) {
        pair.aliceCollection().createIndex(Index.ascending("n"));
      }
      pair.sync();
      Map<Find, RecordingResultListener> listeners = new HashMap<>();
      for (int round = 0; round < 3; round++) {
        for (int i = 0; i < 10; i++) {
          Find find = randomQuery(random, pair.aliceCollection());
          find.watch(listeners.computeIfAbsent(find, any -> new RecordingResultListener()));
          writeRandomly(
              random, random.nextBoolean() ? pair.aliceCollection() : pair.bobCollection());
        }
        pair.sync();
        listeners.forEach((find, listener) -> listener.awaitResult(find.toList()));
      }
    }
  }

  /**
   * Simulates a query that runs concurrently with commits. Such a query may read each changed
   * document at a different moment, read the document twice, or miss the document.
   */
  @Property(tries = 300)
  void fill_queryConcurrentWithCommits_isCorrectOrNeedsRefill(@ForAll long seed) {
    Random random = new Random(seed);
    Sort sort = Sort.ascending("n");
    List<Document> current = new ArrayList<>();
    List<Document> readByQuery = new ArrayList<>();
    Map<Value, Optional<Document>> changes = new HashMap<>();
    for (int id = 0; id < 20; id++) {
      Document last = randomDocument(random, id);
      if (random.nextInt(3) == 0) {
        Optional<Document> after = Optional.of(last).filter(any -> random.nextBoolean());
        changes.put(Value.of((long) id), after);
        after.ifPresent(current::add);
        for (int times = random.nextInt(3); times > 0; times--) {
          readByQuery.add(randomDocument(random, id));
        }
      } else {
        current.add(last);
        readByQuery.add(last);
      }
    }
    List<Document> found =
        readByQuery.stream().sorted(ApiBridge.order(sort).comparator()).limit(6).toList();
    ResultWindow window = new ResultWindow(any -> true, sort, 1, 3, document -> document);
    window.fill(found, found.size() < 6, changes);
    if (!window.needsRefill()) {
      assertThat(window.result().stream().map(ResultWindow.Row::projected))
          .isEqualTo(
              current.stream()
                  .sorted(ApiBridge.order(sort).comparator())
                  .skip(1)
                  .limit(3)
                  .toList());
    }
  }

  @Property(tries = 500)
  void between_anyTwoLists_changesTransformFirstIntoSecond(@ForAll long seed) {
    Random random = new Random(seed);
    List<ResultWindow.Row> before = randomRows(random);
    List<ResultWindow.Row> after = randomRows(random);
    List<Document> list =
        new ArrayList<>(before.stream().map(ResultWindow.Row::projected).toList());
    for (ResultChange change : ResultDifference.between(before, after)) {
      if (change.from() >= 0) {
        assertThat(list.get(change.from()).id()).contains(change.id());
      }
      change.applyTo(list);
    }
    assertThat(list).isEqualTo(after.stream().map(ResultWindow.Row::projected).toList());
  }

  private static List<ResultWindow.Row> randomRows(Random random) {
    List<ResultWindow.Row> rows = new ArrayList<>();
    for (long id = 0; id < 12; id++) {
      Document document = Document.of("_id", id, "n", random.nextInt(2));
      rows.add(new ResultWindow.Row(Value.of(id), document, document));
    }
    Collections.shuffle(rows, random);
    return rows.subList(0, random.nextInt(13));
  }
}
