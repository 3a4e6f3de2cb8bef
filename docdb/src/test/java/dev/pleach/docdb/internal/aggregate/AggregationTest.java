package dev.pleach.docdb.internal.aggregate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.Aggregation;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Expression;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.UnknownCollectionException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the edge cases of aggregation stages and the rejection of invalid stages. */
class AggregationTest {
  private final Node node = Node.isolated();
  private final Database database = ApiBridge.createDatabase(node.pleach());
  private final Collection defects = database.createCollection("defects");

  @AfterEach
  void close() {
    node.close();
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static List<Document> documents(String text) {
    List<Value> all = ((Value.ListValue) Json.parse(json("[" + text + "]"))).values();
    return all.stream().map(one -> ApiBridge.mergedDocument((Value.MapValue) one)).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'n':9007199254740993},{'n':2},{'n':'3'},{'n':[4]} \
            | {'$group':{'_id':null,'s':{'$sum':'$n'}}} \
            | {'_id':null,'s':9007199254740995}
          {'n':9223372036854775807},{'n':1} \
            | {'$group':{'_id':0,'s':{'$sum':'$n'}}} \
            | {'_id':0,'s':{'$numberDecimal':'9223372036854775808'}}
          {'n':{'$numberDecimal':'0.10'}},{'n':0.2},{'n':1} \
            | {'$group':{'_id':0,'s':{'$sum':'$n'}}} \
            | {'_id':0,'s':{'$numberDecimal':'1.30'}}
          {'n':1},{'n':2},{} \
            | {'$group':{'_id':0,'a':{'$avg':'$n'},'c':{'$count':{}},'m':{'$min':'$x'}}} \
            | {'_id':0,'a':1.5,'c':3,'m':null}
          {'a':1},{'a':1,'b':null} | {'$group':{'_id':{'x':'$a','y':'$b'}}},{'$count':'n'} | {'n':2}
          {'a':[{'b':1},{},{'b':2}]} | {'$group':{'_id':'$a.b'}} | {'_id':[1,2]}
          {'a':1} | {'$match':{'a':2}},{'$count':'n'} | ``
          {'a':[]},{'a':[5]} \
            | {'$unwind':{'path':'$a','preserveNullAndEmptyArrays':true,'includeArrayIndex':'i'}} \
            | {'_id':0,'i':null},{'_id':1,'a':5,'i':0}
          {'a':{'b':1,'c':2},'d':3} \
            | {'$project':{'_id':0,'a':{'b':1},'e.f':'$d','g':'$no','h':{'$literal':1}}} \
            | {'a':{'b':1},'e':{'f':3},'h':1}
          {'a':1,'b':2} | {'$project':{'a':0}} | {'_id':0,'b':2}
          {'a':1,'b':2} | {'$project':{'_id':'$b'}} | {'_id':2}
          {'a':1,'b':2},{'a':2,'b':1} | {'$sort':{'b':1,'a':1}},{'$limit':1} | {'_id':1,'a':2,'b':1}
          """)
  void aggregate_examplePipeline_returnsExpectedDocuments(
      String input, String stages, String expected) {
    List<Document> all = documents(input);
    defects.insertMany(
        IntStream.range(0, all.size()).mapToObj(i -> all.get(i).with("_id", i)).toList());
    assertThat(defects.aggregate(Stage.parseAll(json("[" + stages + "]"))).toList())
        .isEqualTo(documents(expected));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'$out':'a'} | unknown stage $out
          {'$group':{'_id':null,'s':{'$accumulator':{}}}} | unknown operator $accumulator
          {'$group':{'_id':{'$tolower':'$a'}}} | write $toLower
          {'$group':{'_id':'$$id'}} | unknown variable $$id
          {'$group':{'n':{'$sum':1}}} | needs an _id
          {'$lookup':{'from':'a','pipeline':[]}} | needs the option 'as'
          {'$lookup':{'from':'a'}} | needs the option 'localField'
          {'$unwind':'a'} | a path that begins with $
          {'$limit':0} | at least 1
          {'$project':{'a':0,'b':'$c'}} | cannot mix included and excluded fields
          {'$skip':1,'$limit':1} | a stage takes exactly one field
          """)
  void aggregate_invalidStage_throwsAndNamesTheProblem(String stage, String message) {
    assertThatThrownBy(() -> defects.aggregate(Document.parse(json(stage))))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aggregate_tooManyStages_throws() {
    assertThatThrownBy(
            () -> defects.aggregate(Collections.nCopies(Stage.STAGES_MAX + 1, Stage.skip(0))))
        .hasMessageContaining("at most 100 stages");
  }

  private static List<Document> costs(Collection defects) {
    return defects
        .aggregate(
            Stage.match(Filter.eq("done", false)),
            Stage.group("flat", Accumulator.count("defects"), Accumulator.sum("total", "cost")),
            Stage.lookup("flats", "_id", "_id", "flat"),
            Stage.sort(Sort.descending("total")))
        .toList();
  }

  @Test
  void aggregate_inATransaction_seesUncommittedWritesInBothCollections() {
    database.createCollection("flats");
    defects.insertOne(Document.of("flat", 1, "cost", 5, "done", false));
    List<Document> expected = documents("{'_id':1,'defects':2,'total':12,'flat':[{'_id':1}]}");
    database.runInTransaction(
        tx -> {
          tx.collection("flats").insertOne(Document.of("_id", 1));
          tx.collection("defects").insertOne(Document.of("flat", 1, "cost", 7, "done", false));
          assertThat(costs(tx.collection("defects"))).isEqualTo(expected);
        });
    assertThat(costs(defects)).isEqualTo(expected);
  }

  @Test
  void lookup_withoutAnIndex_readsTheOtherCollectionOnce() {
    defects.insertMany(IntStream.range(0, 200).mapToObj(i -> Document.of("n", i)).toList());
    int before = node.scanCount();
    assertThat(defects.aggregate(Stage.lookup("defects", "n", "n", "same")).toList()).hasSize(200);
    Stage same = Stage.match(Filter.expr(Expression.field("n").eq(Expression.variable("n"))));
    Stage correlated =
        Stage.lookup("defects", Map.of("n", Expression.field("n")), List.of(same), "same");
    assertThat(defects.aggregate(correlated, Stage.unwind("same")).toList()).hasSize(200);
    assertThat(node.scanCount() - before).isLessThan(50);
    assertThatThrownBy(() -> defects.aggregate(Stage.lookup("none", "n", "n", "same")).toList())
        .isInstanceOf(UnknownCollectionException.class);
  }

  @Test
  void explain_leadingMatch_usesAnIndexAndSortsOnlyIfOrderMatters() {
    defects.createIndex(Index.ascending("cost"));
    defects.insertMany(IntStream.range(-200, 10).mapToObj(i -> Document.of("cost", i)).toList());
    Stage expensive = Stage.match(Filter.gt("cost", 5));
    assertThat(defects.aggregate(expensive, Stage.group(List.of("a.b", "c"))).explain())
        .hasToString("reads part of the index on cost, in order");
    assertThat(defects.aggregate(expensive, Stage.groupAll(Accumulator.first("a", "a"))).explain())
        .hasToString("reads part of the index on cost, then sorts");
  }

  @Test
  void sort_withLocale_usesTheLocaleCollationEvenIfAnIndexExists() {
    List.of("Zucker", "Äpfel", "birnen")
        .forEach(name -> defects.insertOne(Document.of("name", name)));
    defects.createIndex(Index.ascending("name"));
    Sort byName = Sort.ascending("name").in(Locale.GERMAN);
    assertThat(defects.find().sort(byName).stream().map(one -> one.text("name").orElseThrow()))
        .containsExactly("Äpfel", "birnen", "Zucker");
    Aggregation sorted = defects.aggregate(Stage.skip(0), Stage.sort(Sort.ascending("name")));
    assertThat(
            sorted.sortingIn(Locale.forLanguageTag("sv")).stream()
                .map(one -> one.text("name").orElseThrow()))
        .containsExactly("birnen", "Zucker", "Äpfel");
  }
}
