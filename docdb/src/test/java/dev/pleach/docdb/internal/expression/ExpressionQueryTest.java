package dev.pleach.docdb.internal.expression;

import static dev.pleach.docdb.Expression.date;
import static dev.pleach.docdb.Expression.literal;
import static dev.pleach.docdb.Expression.number;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collation;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Expression;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.WatchStart;
import dev.pleach.docdb.internal.subscription.EncodedFilter;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests expressions and collations together with indexes, watches, updates and subscriptions. */
class ExpressionQueryTest {
  private final Node node = Node.isolated();
  private final Collection orders =
      ApiBridge.createDatabase(node.pleach()).createCollection("orders");

  @AfterEach
  void close() {
    node.close();
  }

  private static Document json(String text) {
    return Document.parse(text.replace('\'', '"'));
  }

  private static String nonFinite(String text) {
    return "{'$numberDouble':'" + text + "'}";
  }

  @Test
  void comparison_nonFiniteValues_ordersThemAmongNumbersWithAndWithoutIndex() {
    List<String> ascending =
        List.of(
            "null",
            nonFinite("NaN"),
            nonFinite("-Infinity"),
            "{'$numberDecimal':'-1e400'}",
            "0",
            "1.5e308",
            nonFinite("Infinity"),
            "'text'",
            "true");
    int size = ascending.size();
    for (int i = 0; i < size; i++) {
      orders.insertOne(json("{'_id':" + i + ",'n':" + ascending.get(i) + "}"));
    }
    for (boolean isIndexed : List.of(false, true)) {
      if (isIndexed) {
        orders.createIndex(Index.ascending("n"));
      }
      for (int i = 0; i < size; i++) {
        String pair = "['$n'," + ascending.get(i) + "]";
        assertMatchesIds("{'$lt':" + pair + "}", 0, i);
        assertMatchesIds("{'$lte':" + pair + "}", 0, i + 1);
        assertMatchesIds("{'$eq':" + pair + "}", i, i + 1);
        assertMatchesIds("{'$gte':" + pair + "}", i, size);
        assertMatchesIds("{'$gt':" + pair + "}", i + 1, size);
        assertMatchesIds("{'$eq':[{'$cmp':" + pair + "},-1]}", 0, i);
      }
    }
  }

  private void assertMatchesIds(String expression, long from, long below) {
    assertThat(orders.find(json("{'$expr':" + expression + "}")).toList())
        .as(expression)
        .extracting(document -> document.id().orElseThrow())
        .containsExactlyInAnyOrderElementsOf(
            LongStream.range(from, below).<Value>mapToObj(Value::of).toList());
  }

  @Test
  void bucket_negativeInfiniteBoundary_returnsThatBucketFirst() {
    orders.insertMany(List.of(json("{'n':30}"), json("{'n':3}")));
    String boundaries = nonFinite("-Infinity") + ",10," + nonFinite("Infinity");
    Document bucket = json("{'$bucket':{'groupBy':'$n','boundaries':[" + boundaries + "]}}");
    assertThat(orders.aggregate(bucket).toList())
        .containsExactly(
            json("{'_id':" + nonFinite("-Infinity") + ",'count':1}"), json("{'_id':10,'count':1}"));
  }

  @Test
  void watch_expressionFailsOnAWrite_endsTheLiveListAndNotTheWrite() {
    Filter filter = Filter.expr(literal(1).asNumber().divide(number("n")).gt(0));
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    CompletableFuture<RuntimeException> failure = new CompletableFuture<>();
    CompletableFuture<ChangeEvent> event = new CompletableFuture<>();
    orders
        .as(Mapping.of(Document.class))
        .find(filter)
        .watch(all -> started.complete(true), failure::complete);
    orders.watch(filter, WatchStart.NOW, event::complete);
    started.join();
    orders.insertMany(List.of(json("{'_id':1,'n':0}"), json("{'_id':2,'n':1}")));
    assertThat(failure.join()).hasMessageContainingAll("document 1:", "division by zero");
    assertThat(event.join().id()).isEqualTo(Value.of(2L));
  }

  @Test
  void updateMany_expressionFailsOnOneDocument_writesNothing() {
    orders.insertMany(List.of(json("{'_id':1,'n':1}"), json("{'_id':2,'n':'x'}")));
    Update update = Update.pipeline(Stage.set("m", number("n").add(1)));
    assertThatThrownBy(() -> orders.updateMany(Filter.all(), update)).hasMessageContaining("_id 2");
    assertThat(orders.countDocuments(Filter.exists("m", true))).isZero();
  }

  @Test
  void upsert_pipelineChangesFieldsOfTheFilter_storesTheResult() {
    Update update =
        Update.pipeline(json("{'$set':{'a':{'$concatArrays':[[0],'$a']},'b.c':'$$REMOVE'}}"));
    orders.updateOne(json("{'_id':1,'a':[1],'b.c':2,'b.d':3}"), update, UpdateOptions.upsert());
    assertThat(orders.find().toList()).containsExactly(json("{'_id':1,'a':[0,1],'b':{'d':3}}"));
  }

  @Test
  void now_inFiltersAndUpdates_isTheTimeOfTheCall() {
    orders.insertOne(Document.of("at", Instant.EPOCH.minusSeconds(1)));
    Filter isPast = Filter.expr(date("at").lt(Expression.now()));
    orders.updateMany(isPast, Update.pipeline(Stage.set("seen", Expression.now())));
    assertThat(orders.find(isPast).first().orElseThrow().instant("seen")).isPresent();
    assertThatThrownBy(() -> EncodedFilter.encode(isPast)).hasMessageContaining("pass a date");
  }

  @Test
  void now_inALiveQueryOrAWatch_isRefused() {
    Filter isPast = Filter.expr(date("at").lt(Expression.now()));
    Document withTime = json("{'time':'$$NOW'}");

    assertThat(
            List.<Runnable>of(
                () -> orders.find(isPast).watch((_, _) -> {}),
                () -> orders.find(Filter.not(isPast)).watch((_, _) -> {}),
                () -> orders.find().projection(withTime).watch((_, _) -> {}),
                () -> orders.watch(isPast, WatchStart.NOW, _ -> {})))
        .allSatisfy(
            call ->
                assertThatThrownBy(call::run)
                    .isInstanceOf(InvalidQueryException.class)
                    .hasMessageContainingAll("live query", "pass a date"));
  }

  @Test
  void collation_withIndexes_findsAllSpellings() {
    orders.createIndex(Index.ascending("name"));
    orders.insertMany(List.of(json("{'_id':'a','name':'Bob'}"), json("{'_id':'A','name':'BOB'}")));
    Collation ignoringCase =
        Collation.of(Locale.ENGLISH).withStrength(Collation.Strength.SECONDARY);
    List<Document> found = orders.find(Filter.eq("name", "bob")).collation(ignoringCase).toList();

    assertThat(found).hasSize(2);
    assertThat(orders.find(Filter.eq("_id", "a")).collation(ignoringCase).count()).isEqualTo(2);
    assertThat(
            orders
                .aggregate(Stage.lookup("orders", "name", "name", "x"), Stage.unwind("x"))
                .collation(ignoringCase)
                .toList())
        .hasSize(4);
  }

  @Test
  void byTextScore_inFindsAndAggregations_returnsTheBestMatchFirst() {
    orders.insertMany(List.of(json("{'_id':1,'t':'a cup of tea'}"), json("{'_id':2,'t':'tea'}")));
    Filter tea = Filter.text("tea");
    assertThat(orders.find(tea).sort(Sort.byTextScore()).only("_id").first())
        .hasValue(json("{'_id':2}"));
    assertThat(
            orders
                .aggregate(Stage.match(tea), Stage.unset("t"), Stage.sort(Sort.byTextScore()))
                .first())
        .hasValue(json("{'_id':2}"));
    assertThatThrownBy(() -> orders.find().sort(Sort.byTextScore()).toList())
        .hasMessageContaining("needs a $text search");
  }

  @Test
  void densify_tooManySteps_throws() {
    Document stage = json("{'$densify':{'field':'n','range':{'step':1,'bounds':[0,1e15]}}}");
    assertThatThrownBy(() -> orders.aggregate(stage).toList())
        .hasMessageContaining("more than 500000");
  }
}
