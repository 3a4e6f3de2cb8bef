package dev.pleach.docdb.internal.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Aggregation;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.QueryMemoryException;
import dev.pleach.docdb.QueryTimeoutException;
import dev.pleach.docdb.RequestMemory;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.Update;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the memory budget, the time limit and the interruption of queries. */
@Tag("long")
class QueryLimitsTest {
  private static final String UNWOUND = "{'$set':{'r':{'$range':[0,100]}}},{'$unwind':'$r'},";
  private static final Duration SHORT = Duration.ofMillis(20);

  private final Thread caller = Thread.currentThread();
  private final AtomicLong nanos = new AtomicLong();

  /** Runs whenever the thread of the test reads the clock. */
  private Runnable onClockRead = () -> {};

  private final MemoryBudget budget = new MemoryBudget(2 << 20);
  private final Pleach pleach =
      Pleach.open(
          PleachOptions.builder(InMemStore.create(), InMemKeyStore.create())
              .clocks(this::readClock, () -> 0)
              .offline()
              .build());
  private final Database database = ApiBridge.createDatabase(pleach);
  private final Collection items = database.createCollection("c");

  record Item(int id, int g) {}

  private long readClock() {
    if (Thread.currentThread().equals(caller)) {
      onClockRead.run();
    }
    return nanos.get();
  }

  @BeforeEach
  void insert() {
    items.insertMany(
        IntStream.range(0, 100)
            .mapToObj(i -> Document.of("_id", i, "g", i % 2, "s", i + "x".repeat(2_000)))
            .toList());
  }

  @AfterEach
  void close() {
    onClockRead = () -> {};
    var _ = Thread.interrupted();
    pleach.close();
  }

  private Aggregation pipeline(String stages) {
    return items.aggregate(
        Stage.parseAll("[" + stages.replace("UNWOUND", UNWOUND).replace('\'', '"') + "]"));
  }

  /** Leaves the root open, so that only the query can release its memory. */
  private <T> T inSmallBudget(Supplier<T> query) {
    return Reservation.root(budget).run(query);
  }

  @Test
  void aggregate_beyondBudget_namesTheStageAndReleasesItsMemory() {
    """
      $project: $range | {'$project':{'x':{'$size':{'$range':[0,100000]}}}}
      $set | {'$set':{'x':{'$map':{'input':{'$range':[0,500]},'in':{'$range':[0,500]}}}}}
      $set | {'$set':{'a':{'$range':[0,10000]}}},{'$set':{'b':{'$range':[0,10000]}}}
      $range | {'$match':{'$expr':{'$range':[0,100000]}}}
      $sort | UNWOUND {'$sort':{'r':1}}
      $sample | UNWOUND {'$sample':{'size':10000}}
      $group | UNWOUND {'$group':{'_id':['$_id','$r']}}
      $group | UNWOUND {'$group':{'_id':0,'all':{'$push':'$$ROOT'}}}
      $facet | UNWOUND {'$facet':{'a':[]}}
      $bucketAuto | UNWOUND {'$bucketAuto':{'groupBy':'$r','buckets':2}}
      $setWindowFields | UNWOUND {'$setWindowFields':{'output':{'n':{'$sum':1}}}}
      $densify | {'$densify':{'field':'g','range':{'step':1,'bounds':[0,100000]}}}
      $lookup | {'$lookup':{'from':'c','as':'o','pipeline':[UNWOUND {'$skip':0}]}}
      $unwind | UNWOUND UNWOUND {'$skip':0}
      """
        .lines()
        .map(line -> line.split(" \\| ", 2))
        .forEach(
            test -> {
              assertThatThrownBy(() -> inSmallBudget(pipeline(test[1])::toList), "%s", test[1])
                  .isInstanceOf(QueryMemoryException.class)
                  .hasMessageContainingAll(test[0], "-Xmx");
              assertThat(budget.used()).isZero();
            });
  }

  @Test
  void aggregate_discardedOrSharedValues_fitTheBudget() {
    """
      UNWOUND {'$sort':{'_id':-1}},{'$limit':5}
      UNWOUND {'$group':{'_id':'$g','last':{'$last':'$$ROOT'},'set':{'$addToSet':'$s'}}}
      UNWOUND {'$limit':1500},{'$sort':{'r':1}},{'$sort':{'g':1}},\
      {'$sort':{'r':1}},{'$sort':{'g':1}}
      {'$lookup':{'from':'c','localField':'g','foreignField':'g','as':'o'}},{'$sort':{'g':1}}
      {'$lookup':{'from':'c','let':{'a':1},'as':'o','pipeline':[{'$sort':{'g':1}},{'$limit':20}]}}
      {'$limit':1},{'$set':{'x':{'$map':{'input':{'$range':[0,200]},\
      'in':{'$max':{'$range':[0,500]}}}}}}
      {'$limit':1},{'$set':{'x':{'$reduce':{'input':{'$range':[0,200]},\
      'initialValue':0,'in':{'$range':[0,500]}}}}}
      """
        .lines()
        .forEach(
            stages -> assertThat(inSmallBudget(pipeline(stages)::toList)).as(stages).isNotEmpty());
    Find computed = items.find().projection(Document.parse("{\"x\": {\"$range\": [0, 1000]}}"));
    assertThat(inSmallBudget(computed::toList)).hasSize(100);
    assertThat(budget.used()).isZero();
  }

  @Test
  void aggregate_fitsOnlyAsEncodedRows_returnsTheSameResults() {
    items.updateMany(Filter.all(), Update.set("s", IntStream.range(100, 400).boxed().toList()));
"""
{'$sort':{'g':-1}}
{'$project':{'z':'$g','s':1,'a':{'y':[[true]],'b':'$_id'}}},{'$sort':{'z':-1}}
{'$sort':{'g':-1}},{'$group':{'_id':'$g','first':{'$first':'$_id'}}}
{'$sample':{'size':100}},{'$sort':{'_id':1}}
{'$limit':2},{'$lookup':{'from':'c','localField':'_id','foreignField':'g','as':'o'}}
{'$bucketAuto':{'groupBy':'$_id','buckets':3}}
{'$setWindowFields':{'partitionBy':{'$mod':['$_id',5]},'output':{'n':{'$sum':1}}}}
"""
        .lines()
        .map(this::pipeline)
        .forEach(
            query ->
                assertThat(inSmallBudget(query::toList))
                    .isNotEmpty()
                    .hasToString(query.toList().toString()));
    assertThat(budget.used()).isZero();
  }

  @Test
  void transaction_beyondBudget_writesNothingAndReleasesItsMemory() {

    try (Reservation other = Reservation.root(MemoryBudget.PROCESS)) {
      other.add(
          Runtime.getRuntime().maxMemory() / 5 * 2 - (1 << 20),
          new MemoryUse("another call", "wait"));
      assertThatThrownBy(
              () ->
                  database.runInTransaction(
                      tx -> {
                        for (int i = 0; i < 100; i++) {
                          tx.collection("c")
                              .updateMany(Filter.all(), Update.push("t", "x".repeat(100_000)));
                        }
                      }))
          .isInstanceOf(QueryMemoryException.class)
          .hasMessageContaining("the transaction");
    }
    assertThat(items.countDocuments(Filter.eq("t", Value.NULL))).isEqualTo(100);
    assertThat(MemoryBudget.PROCESS.used()).isZero();
  }

  @Test
  void query_otherCallUsesTheBudget_onlyLargeQueriesFail() {
    Supplier<List<Document>> sort = items.find().sort(Sort.ascending("g"))::toList;
    try (Reservation other = Reservation.root(budget)) {
      other.add(1_600 << 10, new MemoryUse("another call", "wait"));
      assertThatThrownBy(() -> inSmallBudget(sort))
          .isInstanceOfSatisfying(
              QueryMemoryException.class, e -> assertThat(e.isRetryable()).isTrue());
      assertThat(inSmallBudget(items.find().sort(Sort.ascending("g"))::explain).isInOrder())
          .isFalse();
      assertThatThrownBy(() -> inSmallBudget(() -> items.distinct("s")))
          .hasMessageContaining("distinct");
      assertThat(inSmallBudget(() -> items.distinct("g"))).hasSize(2);
    }
    assertThat(inSmallBudget(sort)).hasSize(100);
  }

  @Test
  void stream_abandoned_leaksNothing() {
    Find sorted = items.find().sort(Sort.ascending("g"));
    assertThat(sorted.stream().findFirst()).isPresent();
    assertThat(pipeline("UNWOUND {'$sort':{'r':1}}").stream().findFirst()).isPresent();
    assertThat(MemoryBudget.PROCESS.used()).isZero();
    try (RequestMemory request = new RequestMemory()) {
      assertThat(request.runQueries(() -> {}, () -> sorted.stream().findFirst())).isPresent();
      assertThat(MemoryBudget.PROCESS.used()).isPositive();
    }
    assertThat(MemoryBudget.PROCESS.used()).isZero();
  }

  private List<Supplier<?>> queriesWithTimeLimit() {
    Filter none = Filter.eq("g", 2);
    Find find = items.find(none).maxTime(SHORT);
    Aggregation loop = pipeline("{'$limit':1},{'$set':{'x':{'$sum':{'$range':[0,100]}}}}");
    return List.of(
        find::toList,
        find::first,
        find::count,
        () -> find.stream().toList(),
        () -> items.distinct("g", none, SHORT),
        items.as(Mapping.of(Item.class)).find(none).maxTime(SHORT)::toList,
        loop.maxTime(SHORT)::toList,
        () -> loop.as(Item.class).maxTime(SHORT).stream().toList());
  }

  @Test
  void query_beyondMaxTime_throws() {
    queriesWithTimeLimit().forEach(query -> assertThat(query.get()).isNotNull());
    onClockRead = () -> nanos.addAndGet(1_000_000);
    for (Supplier<?> query : queriesWithTimeLimit()) {
      assertThatThrownBy(query::get)
          .isInstanceOf(QueryTimeoutException.class)
          .hasMessageContaining("20 ms");
    }
    assertThat(items.find().maxTime(Duration.ZERO).toList()).hasSize(100);
    assertThat(items.find().maxTime(Duration.ofMillis(Long.MAX_VALUE)).toList()).hasSize(100);
    assertThatThrownBy(() -> items.find().maxTime(SHORT.negated()))
        .isInstanceOf(InvalidQueryException.class);
  }

  @Test
  void query_interruptedWhileRunning_throwsAndKeepsTheStatus() {
    for (Supplier<?> query : queriesWithTimeLimit()) {
      AtomicLong reads = new AtomicLong();
      onClockRead =
          () -> {
            if (reads.incrementAndGet() == 30) {
              caller.interrupt();
            }
          };
      assertThatThrownBy(query::get)
          .isInstanceOf(IllegalStateException.class)
          .hasCauseInstanceOf(InterruptedException.class);
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void regex_longString_stopsAtTheDeadline() {
    Filter filter = Filter.regex("s", "[ab]+c");
    Document document = Document.of("s", "a".repeat(100_000));
    assertThatThrownBy(
            () ->
                new QueryRun(() -> nanos.addAndGet(1_000_000), SHORT, () -> true)
                    .collect(Supplier::get, () -> filter.matches(document)))
        .isInstanceOf(QueryTimeoutException.class);
  }
}
