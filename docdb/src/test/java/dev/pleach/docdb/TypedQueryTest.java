package dev.pleach.docdb;

import static dev.pleach.docdb.Expression.date;
import static dev.pleach.docdb.Expression.number;
import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the cases of typed queries that {@link TypedQueryProperties} does not draw. */
@Tag("long")
class TypedQueryTest {
  enum Level {
    LOW,
    MEDIUM,
    HIGH
  }

  static final class Settings {
    boolean mail = true;
    boolean push = true;
  }

  static final class Line {
    String name;
    int quantity = 1;
  }

  static final class Item {
    String id;
    String title;
    int stock = 10;
    Level level = Level.MEDIUM;
    Settings settings = new Settings();
    List<Line> lines;
  }

  private static final Mapping<Item> ITEMS = Mapping.of(Item.class).withRenamed("name", "title");
  private static final Filter A = Filter.eq("id", "a");

  private final Node node = Node.isolated();
  private final Collection stored = node.pleach().privateDatabase("app").createCollection("c");
  private final TypedCollection<Item> items = stored.as(ITEMS);

  @AfterEach
  void close() {
    node.close();
  }

  private void insert(String... documents) {
    stored.insertMany(Stream.of(documents).map(FilterTest::json).toList());
  }

  private static List<String> ids(TypedFind<Item> query) {
    return query.stream().map(item -> item.id).toList();
  }

  private static void assertRefused(String message, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining(message);
  }

  @Test
  void exists_testsTheStoredField_besideConditionsOnTheDefault() {
    insert("{'_id':'a'}", "{'_id':'b','stock':10}");
    assertThat(ids(items.find(Filter.exists("stock", false)))).containsExactly("a");
    assertThat(ids(items.find(Filter.parse(json("{'stock':{'$exists':true,'$gt':9}}")))))
        .containsExactly("b");
    assertThat(ids(items.find(Filter.eq("stock", 10)).collation(Collation.of(Locale.UK))))
        .containsExactly("a", "b");
  }

  @Test
  void indexedSort_byAnEnum_readsOnlyTheConstantsThatItReturns_andPlacesOtherValues() {
    insert(
        "{'_id':'a','level':'HIGH'}",
        "{'_id':'b','level':'EXTRA'}",
        "{'_id':'c','level':'LOW','stock':2}",
        "{'_id':'d','level':'LOW','stock':1}",
        "{'_id':'e','level':'MEDIUM'}");
    items.createIndex(Index.ascending("level"));
    Sort ascending = Sort.ascending("level");
    assertThat(items.documents().find().sort(ascending).limit(2).explain().documentsExamined())
        .isEqualTo(2);

    insert("{'_id':'da'}", "{'_id':'f'}", "{'_id':'g','level':-1}", "{'_id':'h','level':true}");
    Map.of(
            ascending,
            "g c d da e f a b h",
            ascending.thenAscending("stock"),
            "g d c da e f a b h",
            Sort.descending("level"),
            "h b a da e f c d g")
        .forEach(
            (sort, ids) ->
                assertThat(items.documents().find().sort(sort).toList())
                    .map(document -> document.id().orElseThrow())
                    .isEqualTo(Stream.of(ids.split(" ")).map(Value::of).toList()));
  }

  @Test
  void index_excludesOldDocumentsUnlessTheirDefaultMatches_andGivesTheOrder() {
    stored.insertMany(IntStream.range(0, 60).mapToObj(i -> Document.of("_id", "old" + i)).toList());
    stored.insertMany(
        IntStream.range(0, 60)
            .mapToObj(i -> Document.of("stock", i, "name", "n" + i, "level", Level.values()[i % 3]))
            .toList());
    Stream.of("stock", "title", "level").map(Index::ascending).forEach(items::createIndex);
    Collection documents = items.documents();

    assertThat(documents.find(Filter.eq("stock", 3)).explain().documentsExamined()).isOne();
    assertThat(documents.find(Filter.eq("title", "n3")).explain().documentsExamined()).isOne();
    assertThat(documents.countDocuments(Filter.eq("stock", 10))).isEqualTo(61);
    assertThat(documents.distinct("level", Filter.exists("level", false)))
        .containsExactly(Value.of("MEDIUM"));
    for (String path : List.of("stock", "level")) {
      assertThat(documents.find().sort(Sort.ascending(path)).limit(2).explain().documentsExamined())
          .isLessThan(10);
    }
  }

  @Test
  void documents_acceptsOtherPathsAndValues_andStillAppliesTheDefaults() {
    insert("{'_id':'a','extra':1}", "{'_id':'b','stock':'many'}");
    Collection documents = items.documents();
    assertThat(documents.countDocuments(Filter.eq("extra", 1))).isOne();
    assertThat(documents.countDocuments(Filter.eq("stock", "many"))).isOne();
    assertThat(documents.countDocuments(Filter.eq("stock", Value.NULL))).isOne();

    documents.bulkWrite(List.of(WriteModel.updateOne(A, Update.inc("stock", -1))));
    documents.updateOne(Filter.eq("id", "c"), Update.inc("stock", 2), UpdateOptions.upsert());

    assertThat(stored.findById("a")).hasValue(json("{'_id':'a','extra':1,'stock':9}"));
    assertThat(stored.findById("c")).hasValue(json("{'_id':'c','stock':12}"));
  }

  @Test
  void unknownPath_isRefusedByEachCall() {
    assertRefused(
        "Item has no field 'stok'", () -> items.find().sort(Sort.ascending("stok")).toList());
    assertRefused("documents()", () -> items.createIndex(Index.ascending("stok")));
    assertRefused("'stok'", () -> items.watch(Filter.eq("stok", 1), WatchStart.NOW, _ -> {}));
    assertRefused("'stok'", () -> items.updateMany(Filter.all(), Update.unset("stok")));
    assertRefused("'stok'", () -> items.find(Filter.expr(number("stok").gt(1))).toList());
    assertRefused("'stok'", () -> items.aggregate(Stage.group("stok")).toList());
    assertRefused(
        "'lines.n'", () -> items.find(Filter.elemMatch("lines", Filter.eq("n", 1))).toList());
    assertRefused(
        "'title'",
        () -> items.aggregate(Stage.group("level"), Stage.sort(Sort.ascending("title"))).toList());
    assertThat(items.deleteManyAsync(Filter.ne("stok", 1))).isCompletedExceptionally();
  }

  sealed interface Shape {}

  record Circle(int radius) implements Shape {}

  record Open(
      String id,
      Map<String, Circle> map,
      Object any,
      Document document,
      Shape shape,
      ZonedDateTime start) {}

  @Test
  void pathsOfTheStoredForm_stayValid() {
    TypedCollection<Open> all = stored.as(Mapping.of(Open.class));
    for (String path :
        List.of("_id", "map.a.b.c", "any.a", "document.a", "shape._subtype", "shape.radius")) {
      assertThat(all.find(Filter.exists(path, true)).count()).isZero();
    }
    ZonedDateTime start = ZonedDateTime.parse("2026-05-01T10:00+02:00[Europe/Paris]");
    all.insertOne(new Open("a", Map.of(), 1, Document.EMPTY, new Circle(1), start));
    assertThat(all.find(Filter.gt("start.at", start.minusHours(1))).count()).isOne();
    assertThat(all.find(Filter.eq("start", start.toInstant())).count()).isOne();
    assertThat(all.find(Filter.expr(date("start").lt(start.toInstant().plusSeconds(1)))).count())
        .isOne();
  }

  @Test
  void nameOfOneFieldAndStoredNameOfAnother_isRefused() {
    record Moved(String id, String b, String a) {}
    TypedCollection<Moved> moved =
        stored.as(Mapping.of(Moved.class).withRenamed("a", "b").withRenamed("c", "a"));
    moved.insertOne(new Moved("x", "in b", "in a"));
    assertRefused("other name", () -> moved.deleteMany(Filter.ne("a", "in a")));
    assertThat(moved.find(Filter.and(Filter.eq("b", "in b"), Filter.eq("c", "in a"))).count())
        .isOne();
  }

  @Test
  void lift_filtersSeeItsFields_andAnUpdateWithoutEffectIsRefused() {
    record Person(String id, String shout) {}
    TypedCollection<Person> people =
        stored.as(
            Mapping.of(Person.class)
                .withLift(
                    one -> one.without("name").with("shout", one.text("name").orElse("") + "!"),
                    one ->
                        one.without("shout")
                            .with("name", one.text("shout").orElse("").replace("!", ""))));
    people.documents().createIndex(Index.ascending("shout"));
    people.insertMany(List.of(new Person("a", "ann!"), new Person("b", "bob!")));

    assertThat(people.find(Filter.eq("shout", "ann!")).count()).isOne();
    assertThat(people.find(Filter.eq("name", "ann")).count()).isOne();
    assertThatThrownBy(() -> people.updateOne(A, Update.set("shout", "al!")))
        .hasMessageContaining("a lift computes 'shout'");
  }

  @Test
  void lift_conversionThatOnlyTheUpcastMakes_isSeenOrRefused() {
    record Bill(String id, long cents, int visits) {}
    TypedCollection<Bill> bills =
        stored.as(
            Mapping.of(Bill.class)
                .withLift(
                    one ->
                        one.int64("version").isPresent()
                            ? one
                            : one.with("cents", one.int64("cents").orElse(0) * 100),
                    one -> one.with("version", 2)));
    insert("{'_id':'a','cents':5}", "{'_id':'b','cents':7,'version':2}");
    bills.createIndex(Index.ascending("cents"));

    assertThat(bills.find(Filter.gt("cents", 100)).toList()).containsExactly(new Bill("a", 500, 0));
    assertThat(bills.find().sort(Sort.ascending("cents")).first().map(Bill::id)).hasValue("b");
    assertThat(bills.find(Filter.exists("version", false)).count()).isOne();
    assertRefused("document \"a\"", () -> bills.aggregate(Stage.group("cents")).toList());
    assertRefused("document \"a\"", () -> bills.updateMany(Filter.all(), Update.inc("cents", 1)));
    assertThatThrownBy(() -> bills.updateOne(A, Update.set("cents", 9)))
        .hasMessageContaining("a lift computes 'cents'");
    assertRefused("'cnets'", () -> bills.deleteMany(Filter.exists("cnets", false)));

    bills.updateMany(Filter.all(), Update.inc("visits", 1));
    bills.updateOne(Filter.eq("id", "b"), Update.inc("cents", 1));
    assertThat(bills.find().toList()).containsExactly(new Bill("a", 500, 1), new Bill("b", 8, 1));
  }

  @Test
  void computedDefault_isSeenThroughAnIndex_andAnUpdateDoesNotChangeIt() {
    record Order(String id, String country, String currency, String note) {
      Order {
        currency = currency != null ? currency : "CH".equals(country) ? "CHF" : "EUR";
      }
    }
    TypedCollection<Order> orders = stored.as(Mapping.of(Order.class));
    insert("{'_id':'a','country':'CH'}", "{'_id':'b','country':'DE'}", "{'_id':'c','note':'x'}");
    Stream.of("currency", "note").map(Index::ascending).forEach(orders::createIndex);

    assertThat(orders.find(Filter.eq("currency", "CHF")).stream().map(Order::id))
        .containsExactly("a");
    assertThat(orders.documents().find(Filter.eq("note", "x")).explain().documentsExamined())
        .isOne();
    assertThatThrownBy(() -> orders.updateOne(A, Update.set("country", "DE")))
        .hasMessageContaining("the constructor computes 'currency'");
    orders.updateOne(Filter.eq("id", "b"), Update.set("country", "FR"));
    assertThat(orders.findById("b")).hasValue(new Order("b", "FR", "EUR", null));
  }

  @Test
  void index_ofDaysOrDoubles_stillGivesTheOrderOfTheNextField() {
    record Visit(String id, LocalDate day, double fee, int rank) {}
    TypedCollection<Visit> visits = stored.as(Mapping.of(Visit.class));
    LocalDate day = LocalDate.of(2026, 5, 1);
    visits.insertMany(
        IntStream.range(0, 60).mapToObj(i -> new Visit("v" + i, day, 0.1, i)).toList());
    stored.insertOne(
        Document.of("_id", "a", "day", day.atTime(9, 0), "fee", new BigDecimal("0.1"), "rank", -1));
    for (Map.Entry<String, Object> field :
        Map.<String, Object>of("day", day, "fee", 0.1).entrySet()) {
      visits.createIndex(Index.of(List.of(field.getKey(), "rank")));
      Find first =
          visits
              .documents()
              .find(Filter.eq(field.getKey(), field.getValue()))
              .sort(Sort.ascending("rank"))
              .limit(2);
      assertThat(first.stream().map(one -> one.text("_id").orElseThrow()))
          .containsExactly("a", "v0");
      assertThat(first.explain().documentsExamined()).isLessThan(10);
      assertThat(visits.documents().countDocuments(Filter.lte(field.getKey(), field.getValue())))
          .isEqualTo(61);
    }
  }

  @Test
  void arrayFilter_comparesTheElementsAsTheObjectShowsThem() {
    record Fee(BigDecimal amount) {}
    record Bill(String id, List<BigDecimal> prices, List<Fee> fees) {}
    TypedCollection<Bill> bills = stored.as(Mapping.of(Bill.class));
    insert("{'_id':'a','prices':[19.99,1],'fees':[{'amount':19.99}]}");
    BigDecimal price = new BigDecimal("19.99");

    bills
        .documents()
        .updateOne(
            A,
            Update.combine(
                Update.set("prices.$[p]", 5),
                Update.inc("fees.$[f].amount", new BigDecimal("0.01"))),
            UpdateOptions.defaults()
                .withArrayFilters(Filter.eq("p", price), Filter.gte("f.amount", price)));

    Bill bill = bills.findById("a").orElseThrow();
    assertThat(bill.prices()).containsExactly(new BigDecimal(5), BigDecimal.ONE);
    assertThat(bill.fees().get(0).amount()).isEqualByComparingTo("20");
  }

  @Test
  void set_withStoredDuplicates_hasEachElementOnceInStages() {
    record Tagged(String id, Set<String> labels, int count) {}
    TypedCollection<Tagged> all = stored.as(Mapping.of(Tagged.class));
    insert("{'_id':'a','labels':['x','y','x']}");
    Document count = json("{'$set':{'count':{'$size':'$labels'}}}");

    assertThat(all.aggregate(Stage.unwind("labels")).toList()).hasSize(2);
    assertThat(all.aggregate(count).toList().get(0).int64("count")).hasValue(2);
    assertRefused("duplicates", () -> all.updateOne(A, Update.pipeline(count)));
  }

  @Test
  void aggregation_afterAMergeOrAUnion_keepsDefaultsAndTheEnumOrder_andRefusesARenamedField() {
    insert("{'_id':'a','name':'x'}", "{'_id':'b','stock':1,'level':'HIGH'}");
    Document merge = json("{'$replaceWith':{'$mergeObjects':['$$ROOT',{'extra':1}]}}");
    Document union = json("{'$unionWith':{'coll':'c','pipeline':[{'$match':{'_id':'none'}}]}}");
    Stage byTitle = Stage.match(Filter.eq("title", "x"));
    for (Document stage : List.of(merge, union)) {
      assertThat(items.aggregate(stage, Stage.match(Filter.eq("stock", 10))).toList()).hasSize(1);
      assertThat(items.aggregate(stage, Stage.match(Filter.eq("name", "x"))).toList()).hasSize(1);
      assertThat(items.aggregate(stage, Stage.sort(Sort.ascending("level"))).as(ITEMS).toList())
          .extracting(item -> item.id)
          .containsExactly("a", "b");
      assertRefused("stored as 'name'", () -> items.aggregate(stage, byTitle).toList());
      assertRefused("documents()", () -> items.aggregate(stage).as(Stock.class).toList());
    }
    Document nested = json("{'$set':{'m':{'$mergeObjects':['$$ROOT',{'extra':1}]}}}");
    assertRefused(
        "stored as 'name'", () -> items.aggregate(nested, Stage.group("m.title")).toList());
  }

  @Test
  void projection_expressionHasTheNamesAndDefaultsOfTheClass() {
    insert("{'_id':'a','name':'x'}");
    Document computed = json("{'label':{'$toUpper':'$title'},'more':{'$add':['$stock',1]}}");
    assertThat(items.documents().find().projection(computed).toList())
        .containsExactly(json("{'_id':'a','label':'X','more':11}"));
  }

  @Test
  void emptyOptional_inTheDocumentOfAFilter_isRefused() {
    insert("{'_id':'a'}");
    Optional<String> none = Optional.empty();
    for (Document filter :
        List.of(
            Document.of("title", none),
            Document.of("stock", 10, "title", Document.of("$ne", none)),
            Document.of("title", Map.of("$in", List.of("x", none))),
            Document.of("$or", List.of(Document.of(Map.of("title", none)))))) {
      assertRefused("'title' is an empty Optional", () -> stored.deleteMany(filter));
      assertRefused("empty Optional", () -> items.find(Filter.parse(filter)).toList());
      assertRefused(
          "empty Optional", () -> items.aggregate(Document.of("$match", filter)).toList());
    }
    stored.insertOne(Document.of("_id", "b", "title", none));
    assertThat(stored.countDocuments(stored.findById("b").orElseThrow())).isOne();
  }

  @Test
  void id_ofAnotherType_isRefusedUnlessItIsAValue() {
    record Keyed(UUID id) {}
    TypedCollection<Keyed> keyed = stored.as(Mapping.of(Keyed.class));
    UUID id = new UUID(1, 2);
    keyed.insertOne(new Keyed(id));
    insert("{'_id':'a'}");

    assertRefused("UUID", () -> keyed.findById(id.toString()));
    assertRefused("UUID", () -> keyed.deleteById(id.toString()));
    assertRefused("UUID", () -> keyed.deleteMany(Filter.ne("id", id.toString())));
    keyed.schemaViolations().toList().forEach(misfit -> keyed.deleteById(misfit.id()));

    assertThat(keyed.find().toList()).containsExactly(new Keyed(id));
  }

  @Test
  void duration_isComparedByLength_andOnlyWithADurationField() {
    record Lap(String id, Duration time, long seconds) {}
    TypedCollection<Lap> laps = stored.as(Mapping.of(Lap.class));
    laps.insertOne(new Lap("a", Duration.ofSeconds(90), 90));
    assertThat(laps.find(Filter.gt("time", Duration.ofMinutes(1))).count()).isOne();
    assertRefused("Duration", () -> laps.find(Filter.gt("time", "PT1M")).count());
    assertRefused("Duration", () -> laps.find(Filter.gt("seconds", Duration.ofMinutes(1))).count());
  }

  @Test
  void update_whoseResultIsUnreadable_changesNoDocument() {
    insert("{'_id':'a','stock':1}", "{'_id':'b','stock':2147483647}", "{'_id':'c','level':'TOP'}");
    List<Document> before = stored.find().toList();

    assertThatThrownBy(() -> items.updateMany(Filter.all(), Update.inc("stock", 1)))
        .isInstanceOf(InvalidDocumentException.class)
        .hasMessageContainingAll("document \"b\"", "documents()");
    assertThatThrownBy(
            () -> items.updateOne(A, Update.pipeline(Stage.set("title", number("stock")))))
        .isInstanceOf(InvalidDocumentException.class);
    assertRefused("declared order", () -> items.updateOne(A, Update.max("level", Level.HIGH)));
    assertThat(stored.find().toList()).isEqualTo(before);

    items.updateOne(Filter.eq("id", "c"), Update.inc("stock", 1));
    assertThat(stored.findById("c").orElseThrow().int64("stock")).hasValue(11);
  }

  @Test
  void update_insideADefaultObjectOrOfSelectedElements_keepsTheOtherDefaults() {
    insert(
        "{'_id':'a','lines':[{'name':'x','quantity':2},{'name':'y'},{'name':'z','quantity':1}]}");

    items.updateOne(A, Update.set("settings.mail", false));
    items.updateOne(Filter.eq("lines.quantity", 1), Update.set("lines.$.name", "first"));
    items
        .documents()
        .updateOne(
            A,
            Update.inc("lines.$[one].quantity", 4),
            UpdateOptions.defaults().withArrayFilters(Filter.eq("one.quantity", 1)));

    Item item = items.findById("a").orElseThrow();
    assertThat(List.of(item.settings.mail, item.settings.push)).containsExactly(false, true);
    assertThat(item.lines)
        .extracting(line -> line.name + line.quantity)
        .containsExactly("x2", "first5", "z5");
  }

  @Test
  void inc_ofADefaultOnTwoOfflineDevices_addsUp() {
    try (NodePair pair = new NodePair()) {
      pair.aliceCollection().insertOne(Document.of("_id", "a"));
      pair.sync();
      for (Collection each : List.of(pair.aliceCollection(), pair.bobCollection())) {
        each.as(ITEMS).updateOne(A, Update.inc("stock", -1));
        each.as(ITEMS)
            .documents()
            .updateOne(Filter.eq("id", "new"), Update.inc("stock", -1), UpdateOptions.upsert());
      }
      pair.sync();
      assertThat(pair.bobCollection().as(ITEMS).find().stream().map(item -> item.stock))
          .containsExactly(8, 8);
    }
  }

  enum Tolerant {
    @FallbackConstant
    OTHER,
    OPEN,
    CLOSED
  }

  @Test
  void fallbackConstant_standsForUnknownConstantsInFiltersAndSorts() {
    record Bill(String id, Tolerant status) {}
    TypedCollection<Bill> bills = stored.as(Mapping.of(Bill.class));
    insert("{'_id':'a','status':'CLOSED'}", "{'_id':'b','status':'OVERDUE'}");
    bills.createIndex(Index.ascending("status"));

    assertThat(bills.find(Filter.eq("status", Tolerant.OTHER)).toList())
        .containsExactly(new Bill("b", Tolerant.OTHER));
    assertThat(bills.documents().countDocuments(Filter.ne("status", Tolerant.OTHER))).isOne();
    assertThat(bills.find().sort(Sort.ascending("status")).first().map(Bill::id)).hasValue("b");
    assertRefused("OPNE", () -> bills.updateMany(Filter.all(), Update.set("status", "OPNE")));
  }

  @Test
  void aggregation_seesDefaultsRenamesAndTheEnumOrder() {
    record Total(Level id, long stock, String title) {}
    insert("{'_id':'a','name':'x'}", "{'_id':'b','stock':1}", "{'_id':'c','level':'HIGH'}");

    assertThat(
            items
                .aggregate(
                    Stage.group(
                        "level",
                        Accumulator.sum("stock", "stock"),
                        Accumulator.max("title", "title")),
                    Stage.sort(Sort.ascending("_id")))
                .as(Total.class)
                .toList())
        .containsExactly(new Total(Level.MEDIUM, 11, "x"), new Total(Level.HIGH, 10, null));
    assertThat(items.aggregate(Stage.match(A), json("{'$project':{'title':1,'stock':1}}")).toList())
        .containsExactly(json("{'_id':'a','title':'x','stock':10}"));
    assertThat(
            items
                .aggregate(
                    json(
                        "{'$facet':{'top':[{'$sort':{'level':-1}},{'$limit':1},{'$project':{'_id':1}}]}}"))
                .toList())
        .containsExactly(json("{'top':[{'_id':'c'}]}"));
    assertRefused(
        "declared order",
        () -> items.aggregate(Stage.groupAll(Accumulator.max("top", "level"))).toList());
  }

  @Test
  void aggregation_thatWouldShiftADayOrLacksAField_isRefused() {
    record Expense(String id, LocalDate day, Instant at, long cents) {}
    record Month(LocalDate id, long cents) {}
    TypedCollection<Expense> expenses = stored.as(Mapping.of(Expense.class));
    LocalDate first = LocalDate.of(2026, 12, 1);
    expenses.insertOne(new Expense("a", first, Instant.parse("2026-12-01T12:00:00Z"), 9));
    ZoneId zone = ZoneId.of("Europe/Berlin");
    Accumulator sum = Accumulator.sum("cents", "cents");
    Stage byDay = Stage.group(date("day").truncatedTo(DateExpression.Unit.MONTH), sum);
    Stage byInstant =
        Stage.group(date("at").inZone(zone).truncatedTo(DateExpression.Unit.MONTH), sum);

    assertThat(expenses.aggregate(byDay).as(Month.class).toList())
        .containsExactly(new Month(first, 9));
    assertRefused(
        "omit the zone",
        () ->
            expenses.documents().aggregate(Stage.group(date("day").inZone(zone).month())).toList());
    assertRefused("declare an Instant", () -> stored.aggregate(byInstant).as(Month.class).toList());
    assertRefused(
        "no result has the field 'cents'",
        () ->
            stored
                .aggregate(Stage.group("day", Accumulator.sum("sum", "cents")))
                .as(Month.class)
                .toList());
    assertRefused(
        "no result has the field 'cents'",
        () -> stored.aggregate(byDay, Stage.unset("cents")).as(Month.class).toList());
    assertThat(
            expenses
                .aggregate(json("{'$group':{'_id':{'date':'$day','timezone':'$id'}}}"))
                .toList())
        .hasSize(1);
    assertRefused("time zone", () -> expenses.updateOne(A, Update.currentDate("day")));
  }

  @Test
  void aggregation_stageReadsAFieldThatItRemovesOrReplaces() {
    insert("{'_id':'a'}", "{'_id':'b'}");
    Stage group = Stage.group("level", Accumulator.count("n"));
    Document project = json("{'$project':{'_id':0,'level':'$_id','n':1}}");
    Document set = json("{'$set':{'_id':'$$REMOVE','level':'$_id'}}");
    for (Document stage : List.of(project, set)) {
      assertThat(items.aggregate(group, stage).toList())
          .containsExactly(json("{'level':'MEDIUM','n':2}"));
    }
    assertThat(
            items.aggregate(json("{'$count':'n'}"), json("{'$project':{'_id':0,'n':1}}")).toList())
        .containsExactly(json("{'n':2}"));
    assertRefused("'_id'", () -> items.aggregate(group, project, set).toList());
  }

  @Test
  void otherStoredForm_isComparedAsTheObjectShowsIt_withAndWithoutAnIndex() {
    record Offer(String id, BigDecimal price, float share, LocalTime time) {}
    TypedCollection<Offer> offers = stored.as(Mapping.of(Offer.class));
    BigDecimal price = new BigDecimal("19.99");
    LocalTime time = LocalTime.of(8, 30);
    insert(
        "{'_id':'a','price':19.99,'share':0.1,'time':'08:30'}",
        "{'_id':'low','price':19.98,'share':0.09,'time':'08:29:59'}");
    offers.insertOne(new Offer("b", price, 0.1f, time));
    Map<String, List<Object>> operands =
        Map.of(
            "price", List.of(price, 19.99),
            "share", List.of(0.1f, 0.1),
            "time", List.of(time, "08:30"));
    for (String path : operands.keySet()) {
      for (int round = 0; round < 2; round++) {
        for (Object operand : operands.get(path)) {
          assertThat(
                  Stream.of(
                          Filter.eq(path, operand),
                          Filter.in(path, operand, operand),
                          Filter.gte(path, operand),
                          Filter.expr(Expression.field(path).eq(operand)),
                          Filter.lte(path, operand),
                          Filter.lt(path, operand),
                          Filter.ne(path, operand),
                          Filter.gt(path, operand))
                      .map(offers.documents()::countDocuments))
              .as("%s %s", path, operand)
              .containsExactly(2L, 2L, 2L, 2L, 3L, 1L, 1L, 0L);
        }
        offers.createIndex(Index.ascending(path));
      }
      Filter equal = Filter.eq(path, operands.get(path).get(0));
      assertThat(offers.documents().find(equal).explain().documentsExamined()).isLessThan(3);
      assertThat(offers.aggregate(Stage.group(path)).toList()).hasSize(2);
    }
    assertThat(offers.deleteMany(Filter.lt("price", price)).deletedCount()).isOne();
    offers.updateOne(A, Update.set("price", 9.99));
    assertThat(stored.countDocuments(Filter.eq("price", new BigDecimal("9.99")))).isOne();
  }

  record Stock(String id, String title, int stock, Level level) {}

  @Test
  void aggregation_wholeDocuments_keepTheirRenamesDefaultsAndEnumOrder() {
    record Group(Level id, List<Stock> items) {}
    TypedCollection<Stock> stocks =
        stored.as(Mapping.of(Stock.class).withRenamed("name", "title").withDefault("stock", 10));
    insert(
        "{'_id':'a','name':'y','level':'LOW'}", "{'_id':'b','name':'x','stock':1,'level':'HIGH'}");
    Stock a = new Stock("a", "y", 10, Level.LOW);
    Stock b = new Stock("b", "x", 1, Level.HIGH);
    Document push = json("{'$group':{'_id':'$level','items':{'$push':'$$ROOT'}}}");
    Document first = json("{'$group':{'_id':'$level','one':{'$first':'$$ROOT'}}}");
    Document replace = json("{'$replaceRoot':{'newRoot':'$one'}}");

    assertThat(stocks.aggregate(Stage.match(A)).as(Stock.class).toList()).containsExactly(a);
    assertThat(
            stocks
                .aggregate(push, Stage.match(Filter.eq("items.title", "y")))
                .as(Group.class)
                .toList())
        .containsExactly(new Group(Level.LOW, List.of(a)));
    assertThat(
            stocks
                .aggregate(first, replace, Stage.sort(Sort.descending("title")))
                .as(Stock.class)
                .toList())
        .containsExactly(a, b);
    assertThat(
            stocks
                .aggregate(first, replace, Stage.sort(Sort.ascending("level")))
                .as(stocks.mapping())
                .toList())
        .containsExactly(a, b);
  }

  @Test
  void write_ofNull_clearsAFieldWithADefault() {
    TypedCollection<Stock> stocks =
        stored.as(Mapping.of(Stock.class).withDefault("name", "none").withRenamed("name", "title"));
    Stock cleared = new Stock("a", null, 1, null);
    Stock named = new Stock("a", "x", 1, null);
    stocks.insertOne(cleared);
    assertThat(stocks.findById("a")).hasValue(cleared);

    stored.updateOne(Filter.all(), Update.unset("name"));
    Stock defaulted = stocks.findById("a").orElseThrow();
    assertThat(defaulted.title()).isEqualTo("none");
    stocks.updateOne(defaulted, cleared);
    assertThat(stocks.find(Filter.eq("title", Value.NULL)).toList()).containsExactly(cleared);
    stocks.updateOne(cleared, named);
    assertThat(stocks.findById("a")).hasValue(named);
    stocks.replaceOne(cleared);
    assertThat(stocks.findById("a")).hasValue(cleared);
    assertThat(stocks.replaceOne(cleared).modifiedCount()).isZero();
  }

  @Test
  void insert_ofNullThatALiftWouldFill_isStoredOrRefused() {
    Stock cleared = new Stock("a", null, 1, null);
    Mapping<Stock> always = Mapping.of(Stock.class).withLift(d -> d.with("title", "x"), d -> d);
    assertThatThrownBy(() -> stored.as(always).insertOne(cleared))
        .hasMessageContaining("at 'title': null would be read as");

    TypedCollection<Stock> stocks =
        stored.as(
            Mapping.of(Stock.class)
                .withLift(d -> d.fields().containsKey("title") ? d : d.with("title", "x"), d -> d));
    stocks.insertOne(cleared);
    assertThat(stocks.findById("a")).hasValue(cleared);
  }

  @Test
  void update_insideAListElement_doesNotChangeItsComputedDefault() {
    record Price(String country, String currency, int cents) {
      Price {
        currency = currency != null ? currency : "CH".equals(country) ? "CHF" : "EUR";
      }
    }
    record Offer(String id, List<Price> prices) {}
    TypedCollection<Offer> offers = stored.as(Mapping.of(Offer.class));
    insert("{'_id':'a','prices':[{'country':'CH','cents':1},{'country':'DE','cents':2}]}");

    for (String path : List.of("prices.0.country", "prices.$[].country", "prices.$.country")) {
      assertThatThrownBy(
              () -> offers.updateOne(Filter.eq("prices.cents", 1), Update.set(path, "FR")))
          .hasMessageContaining("the constructor computes 'prices'");
    }
    offers.updateOne(A, Update.set("prices.1.country", "FR"));
    offers.updateOne(A, Update.inc("prices.$[].cents", 1));
    assertThat(offers.findById("a").orElseThrow().prices())
        .containsExactly(new Price("CH", "CHF", 2), new Price("FR", "EUR", 3));
    offers.updateOne(A, Update.set("prices.0", json("{'country':'IT','cents':4}")));
    assertThat(offers.findById("a").orElseThrow().prices()).startsWith(new Price("IT", "EUR", 4));
  }

  @Test
  void indexedSort_ordersValuesThatAreReadAsEqualById_andReadsNoFurtherDocument() {
    record Sale(String id, double fee, LocalDate day, LocalTime time) {}
    TypedCollection<Sale> sales = stored.as(Mapping.of(Sale.class));
    List<Object> fees = List.of(0.1, new BigDecimal("0.1"), 0.1, 0.5, 0.5, 0.5, 7);
    List<Integer> hours = List.of(-1, -24, -2, 0, 0, 0, 24);
    List<String> times =
        List.of("08:00:00", "08:00", "08:00:00", "09:00", "09:00", "09:00", "10:00");
    for (int i = 0; i < fees.size(); i++) {
      Instant day = Instant.EPOCH.plus(Duration.ofHours(hours.get(i)));
      stored.insertOne(
          Document.of("_id", "s" + i, "fee", fees.get(i), "day", day).with("time", times.get(i)));
    }

    for (String path : List.of("fee", "day", "time")) {
      sales.createIndex(Index.ascending(path));
      assertThat(sales.find().sort(Sort.ascending(path)).limit(4).stream().map(Sale::id))
          .as(path)
          .containsExactly("s0", "s1", "s2", "s3");
      assertThat(sales.find().sort(Sort.descending(path)).limit(6).stream().map(Sale::id))
          .as(path)
          .containsExactly("s6", "s3", "s4", "s5", "s0", "s1");
      Find firstTwo = sales.documents().find().sort(Sort.descending(path)).limit(2);
      assertThat(firstTwo.explain().documentsExamined()).as(path).isEqualTo(2);
    }
    Map.of("fee", 0.1, "day", LocalDate.ofEpochDay(-1))
        .forEach(
            (path, lowest) ->
                assertThat(
                        Stream.of(
                                Filter.lt(path, lowest),
                                Filter.lte(path, lowest),
                                Filter.gt(path, lowest),
                                Filter.gte(path, lowest))
                            .map(sales.documents()::countDocuments))
                    .as(path)
                    .containsExactly(0L, 3L, 4L, 7L));
  }

  @Test
  void set_isGroupedInAnyStoredOrder() {
    record Box(Set<String> labels) {}
    record Tagged(String id, Set<String> labels, Box box, List<Set<String>> sets) {}
    TypedCollection<Tagged> all = stored.as(Mapping.of(Tagged.class));
    insert(
        "{'_id':'a','labels':['z','b'],'box':{'labels':['z','b']},'sets':[['z','b']]}",
        "{'_id':'b','labels':['b','z'],'box':{'labels':['b','z']},'sets':[['b','z']]}");

    for (String path : List.of("labels", "box", "sets")) {
      Stage group = Stage.parse(json("{'$group':{'_id':'$" + path + "'}}"));
      assertThat(all.aggregate(group).toList()).as(path).hasSize(1);
    }
    assertThat(all.documents().distinct("box")).hasSize(1);
    assertThat(all.documents().distinct("sets")).hasSize(1);
    assertThat(
            all.find(Filter.parse(json("{'$expr':{'$eq':['$labels',{'$literal':['z','b']}]}}")))
                .count())
        .isEqualTo(2);
  }

  @Test
  void emptyOptional_insideAnArrayOfAFilter_isRefused() {
    Object[] names = {"x", Optional.empty()};
    for (Object operand : List.of(names, List.of(Optional.empty()), Optional.of(names))) {
      assertRefused("empty Optional", () -> items.deleteMany(Filter.ne("title", operand)));
      assertRefused(
          "empty Optional",
          () -> stored.deleteMany(Filter.parse(Document.of("name", Map.of("$in", operand)))));
    }
  }

  @Test
  void pathBelowAZonedTime_isKnownOnlyIfItIsStored() {
    record Meeting(String id, ZonedDateTime start, List<ZonedDateTime> breaks) {}
    TypedCollection<Meeting> all = stored.as(Mapping.of(Meeting.class));
    ZonedDateTime time = Instant.EPOCH.atZone(ZoneId.of("Europe/Paris"));
    all.insertOne(new Meeting("a", time, List.of(time)));

    for (String path : List.of("start.zoen", "start.0", "start.at.x", "breaks.0.zoen")) {
      assertRefused(path, () -> all.deleteMany(Filter.ne(path, "UTC")));
    }
    for (String path : List.of("start.zone", "breaks.zone", "breaks.0.zone")) {
      assertThat(all.find(Filter.eq(path, "Europe/Paris")).count()).isOne();
    }
  }

  @Test
  void set_isComparedInAnyOrder_andGetsNoDuplicate() {
    record Tagged(String id, Set<String> labels, List<BigDecimal> fees) {}
    TypedCollection<Tagged> all = stored.as(Mapping.of(Tagged.class));
    insert(
        "{'_id':'a','labels':['z','b'],'fees':[0.1]}",
        "{'_id':'b','labels':['z','b','c']}",
        "{'_id':'c','labels':['b']}");
    all.createIndex(Index.ascending("labels"));
    Set<String> labels = Set.of("b", "z");

    all.updateOne(A, Update.combine(Update.push("labels", "z"), Update.pull("fees", 0.1)));

    assertThat(all.find(Filter.and(Filter.eq("labels", labels), Filter.size("labels", 2))).toList())
        .containsExactly(new Tagged("a", labels, List.of()));
    assertThat(all.find(Filter.ne("labels", labels)).count()).isEqualTo(2);
    assertThat(all.find(Filter.in("labels", labels, Set.of("b"))).count()).isEqualTo(2);
  }

  @Test
  void projection_acceptsTheNamesOfTheClass_andAddsTheSelectedDefaults() {
    insert("{'_id':'a','name':'x','extra':1}");
    Find all = items.documents().find();
    assertThat(all.only("id", "title", "stock").toList())
        .containsExactly(json("{'_id':'a','name':'x','stock':10}"));
    assertThat(all.without("title").toList()).containsExactly(json("{'_id':'a','extra':1}"));
    assertThat(all.projection(json("{'title':1,'_id':0}")).toList())
        .containsExactly(json("{'name':'x'}"));
  }

  @Test
  void aggregation_rangeOverAnUnknownConstant_failsAndNamesTheDocument() {
    insert("{'_id':'a'}", "{'_id':'b','level':'TOP'}");
    Stage count = Stage.groupAll(Accumulator.count("n"));
    for (Filter filter :
        List.of(Filter.gte("level", Level.MEDIUM), Filter.not(Filter.lt("level", Level.MEDIUM)))) {
      Stage match = Stage.match(filter);
      for (Stage first : List.of(Stage.limit(9), Stage.set("x", Expression.literal(1)))) {
        assertThatThrownBy(() -> items.aggregate(first, match, count).toList())
            .isInstanceOf(InvalidDocumentException.class)
            .hasMessageContainingAll("document \"b\"", "TOP");
      }
      assertThat(items.aggregate(match, Stage.match(A)).toList()).hasSize(1);
      assertThat(items.documents().aggregate(match).toList()).isNotEmpty();
    }
  }

  @Test
  void unknownSubtypeName_orUnknownFieldOfAnAssignedObject_isRefused() {
    TypedCollection<Open> all = stored.as(Mapping.of(Open.class));
    assertRefused("[Circle]", () -> all.deleteMany(Filter.ne("shape._subtype", "circle")));
    assertThat(all.find(Filter.eq("shape._subtype", "Circle")).count()).isZero();
    assertThat(all.find(Filter.eq("document._subtype", "any")).count()).isZero();

    insert("{'_id':'a'}");
    Document misspelt = json("{'nmae':'x'}");
    assertRefused("nmae", () -> items.updateOne(A, Update.push("lines", misspelt)));
    assertRefused("nmae", () -> items.updateOne(A, Update.set("lines", List.of(misspelt))));
    items.updateOne(A, Update.push("lines", json("{'name':'x'}")));
    assertThat(items.findById("a").orElseThrow().lines).hasSize(1);
  }
}
