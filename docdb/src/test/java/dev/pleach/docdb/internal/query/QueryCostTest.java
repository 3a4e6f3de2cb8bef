package dev.pleach.docdb.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collation;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.PackageAccess;
import dev.pleach.docdb.QueryPlan;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.value.FieldPath;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bounds the keys and documents that the queries of ordinary screens examine. */
@Tag("long")
class QueryCostTest {
  private static final int DOCUMENTS = 3_000;
  private static Node node;
  private static Collection tasks;

  @BeforeAll
  static void fill() {
    node = Node.isolated();
    Database database = ApiBridge.createDatabase(node.pleach());
    tasks = database.createCollection("tasks");
    Random random = new Random(1);
    tasks.insertMany(
        IntStream.range(0, DOCUMENTS)
            .mapToObj(
                i ->
                    Document.of(
                            "_id",
                            "u" + i / 10 + ":" + i,
                            "owner",
                            random.nextInt(300),
                            "helper",
                            random.nextInt(300))
                        .with("name", Long.toString(random.nextLong() >>> 2, 36))
                        .with("at", i / 2)
                        .with("priority", random.nextInt(3))
                        .with("status", i % 300 == 0 ? "open" : "done")
                        .with("tags", List.of("t" + i % 3, "x" + i / 10))
                        .with("items", List.of(Document.of("sku", i / 10, "qty", 2)))
                        .with(i % 300 == 1 ? "due" : "other", i)
                        .with("price", new BigDecimal(i % 3 + ".99"))
                        .with("place", Document.of("room", i / 10)))
            .toList());
    for (String paths :
        List.of(
            "owner",
            "helper",
            "name",
            "at",
            "priority,at",
            "status",
            "due",
            "tags,at",
            "items.sku",
            "price",
            "place")) {
      tasks.createIndex(Index.of(List.of(paths.split(",", -1))));
    }
    tasks.createIndex(Index.ascending("name").withCollation(Collation.of(Locale.GERMAN)));
    node.restart();
    tasks = node.database(database.id()).collection("tasks");
    tasks.indexes().forEach(status -> tasks.createIndex(status.index()));
  }

  @AfterAll
  static void close() {
    node.close();
  }

  private static Find find(String filter) {
    return tasks.find(Document.parse(filter.replace('\'', '"')));
  }

  private static void assertCheap(Find find) {
    int returned = find.toList().size();
    QueryPlan plan = find.explain();
    assertThat(returned).isBetween(1, 200);
    assertThat(plan.documentsExamined())
        .as("documents: %s", plan)
        .isBetween((long) returned, 2L * returned + 10);
    assertThat(plan.keysExamined())
        .as("keys: %s", plan)
        .isBetween((long) returned, 3L * returned + 100);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'owner':7}",
        "{'$or':[{'owner':7},{'helper':7}]}",
        "{'status':'done','$or':[{'owner':7},{'helper':7}]}",
        "{'name':{'$regex':'^ab'}}",
        "{'name':{'$regex':'^AB','$options':'i'}}",
        "{'name':{'$in':['x',{'$regularExpression':{'pattern':'^ab','options':''}}]}}",
        "{'status':{'$ne':'done'}}",
        "{'status':{'$nin':['done','lost']}}",
        "{'at':{'$not':{'$gt':5}}}",
        "{'priority':1,'status':'open'}",
        "{'priority':1,'at':{'$lt':30}}",
        "{'items':{'$elemMatch':{'sku':7,'qty':2}}}",
        "{'items':{'$elemMatch':{'sku':{'$gt':100,'$lt':103}}}}",
        "{'tags':{'$elemMatch':{'$gte':'x200','$lt':'x202'}}}",
        "{'tags':{'$all':['t1','x7']}}",
        "{'due':{'$exists':true}}",
        "{'due':{'$ne':null}}",
        "{'due':{'$type':'number'}}",
        "{'_id':{'$regex':'^u7:'}}",
        "{'$or':[{'_id':'u0:1'},{'owner':7}]}",
        "{'place':{'room':7}}",
        "{'$expr':{'$eq':['$owner',7]}}"
      })
  void selectiveFilter_examinesFewDocuments(String filter) {
    assertCheap(find(filter));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{} {'at':-1}",
        "{} {'_id':-1}",
        "{} {'priority':-1,'at':1}",
        "{} {'priority':1,'at':-1}",
        "{} {'at':1,'name':1}",
        "{} {'price':-1}",
        "{} {'due':-1}",
        "{'due':null} {}",
        "{'$or':[{'at':{'$gt':700}},{'at':700,'_id':{'$gt':'u'}}]} {'at':1,'_id':1}",
        "{'priority':{'$in':[0,1]}} {'at':-1}",
        "{'status':'done'} {'at':-1}",
        "{'status':'open'} {'at':-1}",
        "{'tags':'t1'} {'at':-1}",
        "{'$or':[{'tags':'t1'},{'priority':2}]} {'at':-1}"
      })
  void firstPage_examinesFewDocuments(String filterAndSort) {
    String[] parts = filterAndSort.replace('\'', '"').split(" ", -1);
    assertCheap(find(parts[0]).sort(Sort.parse(parts[1])).limit(20));
  }

  @Test
  void collatedIndex_servesSortsAndRanges() {
    assertCheap(tasks.find().sort(Sort.ascending("name").in(Locale.GERMAN)).limit(20));
    assertCheap(find("{'name':{'$gte':'AB','$lt':'AD'}}").collation(Collation.of(Locale.GERMAN)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{'priority':1}",
        "{'tags':{'$in':['t1','x7']}}",
        "{'due':null}",
        "{'status':{'$ne':'open'}}",
        "{'$or':[{'owner':7},{'helper':7}]}"
      })
  void count_decodesNoDocument(String filter) {
    PlannedQuery query = PackageAccess.planned(find(filter));
    assertThat(query.count()).isEqualTo(find(filter).toList().size());
    assertThat(query.documentsExamined()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"status,2,0", "tags,303,0", "priority,3,3"})
  void distinct_decodesOneDocumentForEachNumber(String path, int values, int decoded) {
    PlannedQuery query = PackageAccess.planned(tasks.find());
    assertThat(query.values(FieldPath.parse(path))).hasSize(values);
    assertThat(query.documentsExamined()).isEqualTo(decoded);
  }
}
