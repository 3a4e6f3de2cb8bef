package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests where a mapping converts operands, and where it must not. */
@Tag("long")
class TypedOperandsTest {
  record Money(long cents) {}

  record BillId(String text) {}

  enum Status {
    OPEN,
    PAID
  }

  record Line(String name, Money price) {}

  record Bill(BillId id, Money sum, Status status, List<Line> lines) {}

  private static final Mapping<Bill> MAPPING =
      Mapping.of(Bill.class)
          .withConverter(Money.class, Long.class, Money::cents, Money::new)
          .withConverter(BillId.class, String.class, BillId::text, BillId::new)
          .withConverter(Status.class, Integer.class, Status::ordinal, i -> Status.values()[i]);

  private static final Line TEA = new Line("tea", new Money(400));
  private static final Line JAM = new Line("jam", new Money(500));
  private static final Bill OPEN =
      new Bill(new BillId("a"), new Money(900), Status.OPEN, List.of(TEA, JAM));
  private static final Bill PAID =
      new Bill(new BillId("b"), new Money(100), Status.PAID, List.of());
  private static final Filter IS_OPEN = Filter.eq("status", Status.OPEN);

  private final Node node = Node.isolated();
  private final Database database = node.pleach().createDatabase();
  private final Collection documents = database.createCollection("bills");
  private final TypedCollection<Bill> bills = documents.as(MAPPING);

  TypedOperandsTest() {
    bills.insertMany(List.of(OPEN, PAID));
  }

  @AfterEach
  void close() {
    node.close();
  }

  private static Value unconverted(Object operand) {
    return Mapping.of(Document.class).toValue(operand);
  }

  private Bill open() {
    return bills.findById(OPEN.id()).orElseThrow();
  }

  @Test
  void deleteMany_negatedConvertedOperand_deletesOnlyTheOthers() {
    bills.deleteMany(Filter.ne("status", Status.OPEN));
    assertThat(bills.find().toList()).containsExactly(OPEN);
  }

  @Test
  void filter_storedValues_stillMatch() {
    assertThat(bills.find(Filter.gt("sum", 500)).toList()).containsExactly(OPEN);
    assertThat(bills.find(Filter.gt("sum", MAPPING.toValue(new Money(500)))).count()).isOne();
  }

  @Test
  void filter_usedWithAndWithoutTheMapping_isConvertedForEachCollection() {
    Filter filter = Filter.eq("status", Status.OPEN);
    documents.insertOne(Document.of("_id", "named", "status", "OPEN"));
    assertThat(bills.find(filter).toList()).containsExactly(OPEN);
    assertThat(documents.distinct("_id", filter)).containsExactly(Value.of("named"));
  }

  @Test
  void listElements_areSelectedByConvertedOperands() {
    assertThat(bills.find(Filter.elemMatch("lines", Filter.gt("price", TEA.price()))).count())
        .isOne();
    bills
        .documents()
        .updateOne(
            IS_OPEN,
            Update.set("lines.$[line].price", new Money(1)),
            UpdateOptions.defaults().withArrayFilters(Filter.eq("line.price", JAM.price())));
    bills.updateOne(IS_OPEN, Update.pull("lines", Map.of("price", Map.of("$gte", TEA.price()))));
    assertThat(open().lines()).containsExactly(new Line("jam", new Money(1)));
  }

  @Test
  void documents_readsWritesAndErasures_useTheMapping() {
    Collection view = bills.documents();
    assertThat(view.countDocuments(IS_OPEN)).isOne();
    assertThat(view.findById(OPEN.id())).isPresent();
    assertThat(view.history(OPEN.id())).hasSize(1);
    assertThat(view.replaceOne(IS_OPEN, MAPPING.toDocument(OPEN)).matchedCount()).isOne();
    assertThat(view.findOneAndUpdate(IS_OPEN, Update.max("sum", new Money(901)))).isPresent();
    view.bulkWrite(
        List.of(
            WriteModel.updateOne(Filter.eq("_id", OPEN.id()), Update.push("lines", TEA)),
            WriteModel.updateMany(IS_OPEN, Update.pull("lines", JAM)),
            WriteModel.deleteMany(Filter.not(IS_OPEN))));
    assertThat(bills.find().toList())
        .containsExactly(new Bill(OPEN.id(), new Money(901), Status.OPEN, List.of(TEA, TEA)));
    assertThat(view.erase(Filter.not(IS_OPEN))).isOne();
    assertThat(view.deleteOne(IS_OPEN).deletedCount()).isOne();
  }

  @Test
  void transactionAndWatch_useTheMapping() {
    List<TypedChangeEvent<Bill>> events = new CopyOnWriteArrayList<>();
    try (Watch _ = bills.watch(IS_OPEN, WatchStart.NOW, events::add)) {
      database.runInTransaction(
          tx ->
              tx.collection("bills")
                  .as(MAPPING)
                  .updateMany(IS_OPEN, Update.set("sum", new Money(7))));
      await().until(() -> !events.isEmpty());
    }
    assertThat(events.get(0).after().map(Bill::sum)).hasValue(new Money(7));
  }

  @Test
  void stages_convertTheirOperands() {
    Expression sum = Expression.field("sum");
    List<Stage> stages =
        List.of(
            Stage.set("limit", Expression.literal(new Money(500))),
            Stage.match(Filter.and(IS_OPEN, Filter.expr(sum.gt(Expression.field("limit"))))),
            Stage.group("status", Accumulator.max("total", sum.ifNull(new Money(0)))),
            Stage.match(
                Filter.and(Filter.eq("_id", Status.OPEN), Filter.gt("total", new Money(5)))));
    assertThat(bills.documents().aggregate(stages).toList())
        .containsExactly(json("{'_id':0,'total':900}"));
    assertThat(
            bills
                .documents()
                .aggregate(Stage.bucket(sum, List.of(new Money(0), new Money(500)), "more"))
                .toList())
        .containsExactly(json("{'_id':0,'count':1}"), json("{'_id':'more','count':1}"));
    assertThat(documents.aggregate(Stage.match(Filter.eq("sum", OPEN.sum()))).as(MAPPING).toList())
        .containsExactly(OPEN);

    bills.updateOne(IS_OPEN, Update.pipeline(Stage.set("sum", Expression.literal(new Money(5)))));
    assertThat(open().sum()).isEqualTo(new Money(5));
  }

  @Test
  void converterOfABuiltInType_appliesOnlyWhereTheClassHasThatType() {
    record Item(int id, BigDecimal price, int count, Instant at, Document extra) {}
    TypedCollection<Item> items =
        database
            .createCollection("items")
            .as(
                Mapping.of(Item.class)
                    .withConverter(
                        BigDecimal.class,
                        Long.class,
                        price -> price.movePointRight(2).longValueExact(),
                        cents -> BigDecimal.valueOf(cents, 2))
                    .withConverter(
                        Instant.class, Long.class, Instant::toEpochMilli, Instant::ofEpochMilli));
    BigDecimal two = new BigDecimal("2.00");
    Instant at = Instant.ofEpochMilli(7);
    items.insertOne(new Item(1, two, 2, at, Document.of("at", at)));

    Filter filter =
        Filter.and(
            Filter.eq("price", two),
            Filter.eq("count", two),
            Filter.eq("at", at),
            Filter.eq("extra.at", at));
    items
        .documents()
        .updateOne(filter, Update.combine(Update.inc("price", two), Update.set("other", at)));

    Document stored = items.documents().findById(1).orElseThrow();
    assertThat(stored.int64("price")).hasValue(400);
    assertThat(stored.instant("other")).hasValue(at);
    assertThat(items.find(Filter.expr(Expression.number("price").multiply(two).eq(800))).count())
        .isOne();
  }

  @Test
  void builtInOperand_whereTheTypeIsUnknown_isRefusedUnlessItIsAValue() {
    record Event(int id, Instant at) {}
    Mapping<Event> mapping =
        Mapping.of(Event.class)
            .withConverter(Instant.class, Long.class, Instant::toEpochMilli, Instant::ofEpochMilli);
    Instant at = Instant.ofEpochMilli(7);
    Collection dated = database.createCollection("dated");
    dated.insertOne(Document.of("_id", 2, "at", at));
    Collection events = database.createCollection("events").as(mapping).documents();
    events.insertOne(mapping.toDocument(new Event(1, at)));
    Expression date = Expression.field("at").convertToDate();
    Stage isAt = Stage.match(Filter.eq("at", unconverted(at)));

    assertThat(events.aggregate(Stage.limit(9), Stage.match(Filter.eq("at", at))).toList())
        .hasSize(1);
    assertThatThrownBy(() -> events.countDocuments(Filter.expr(date.eq(at))))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("mapping.toValue(operand)");
    assertThat(events.countDocuments(Filter.expr(date.eq(unconverted(at))))).isOne();
    assertThat(events.aggregate(Stage.set("at", date), isAt).toList()).hasSize(1);
    assertThat(events.aggregate(Stage.unionWith("dated", isAt)).toList()).hasSize(2);
    assertThat(
            dated
                .aggregate(isAt, Stage.set("at", Expression.field("at").convertToLong()))
                .as(mapping)
                .toList())
        .containsExactly(new Event(2, at));
  }

  @Test
  void constantOfAnExpression_getsTheTypeOfTheComparedOrAssignedField() {
    record Task(int id, Status status, String label, Instant at) {}
    TypedCollection<Task> tasks =
        database
            .createCollection("tasks")
            .as(
                Mapping.of(Task.class)
                    .withConverter(
                        Status.class, Integer.class, Status::ordinal, i -> Status.values()[i])
                    .withConverter(
                        Instant.class, Long.class, Instant::toEpochMilli, Instant::ofEpochMilli));
    Instant at = Instant.ofEpochMilli(7);
    tasks.insertOne(new Task(1, Status.OPEN, "OPEN", Instant.EPOCH));
    Expression paid =
        Expression.now().gt(unconverted(Instant.EPOCH)).cond(Status.PAID, Status.OPEN);

    tasks.updateMany(
        Filter.all(),
        Update.pipeline(
            Stage.set("status", paid),
            Stage.set("label", paid),
            Stage.set("at", Expression.literal(at))));
    tasks.deleteMany(
        Filter.or(
            Filter.expr(Expression.field("label").ne(Expression.literal(Status.PAID))),
            Filter.expr(Expression.field("at").lt(Expression.literal(at)))));

    assertThat(tasks.find().toList()).containsExactly(new Task(1, Status.PAID, "PAID", at));
  }

  @Test
  void enumOperand_forAnotherCollection_mustBeItsName() {
    Collection named = database.createCollection("named");
    named.insertOne(Document.of("_id", "n", "status", Status.OPEN));
    Stage isOpen = Stage.match(IS_OPEN);
    Stage hasName = Stage.match(Filter.eq("status", "OPEN"));
    assertThatThrownBy(() -> bills.aggregate(isOpen, Stage.unionWith("named", isOpen)))
        .isInstanceOf(InvalidQueryException.class);
    assertThat(bills.aggregate(isOpen, Stage.unionWith("named", hasName)).toList()).hasSize(2);
    assertThat(named.aggregate(hasName, Stage.unset("status")).as(MAPPING).toList()).hasSize(1);
  }

  @Test
  void converterToTheSameTypeOrOfAList_convertsJavaOperandsButNoValues() {
    record Note(int id, String text, List<String> tags) {}
    TypedCollection<Note> notes =
        database
            .createCollection("notes")
            .as(
                Mapping.of(Note.class)
                    .withConverter(
                        String.class, String.class, text -> "#" + text, text -> text.substring(1))
                    .withConverter(
                        List.class, String.class, tags -> (String) tags.get(0), List::of));
    notes.insertOne(new Note(1, "a", List.of("x")));

    notes.updateOne(
        Filter.and(
            Filter.eq("text", "a"),
            Filter.eq("text", Value.of("#a")),
            Filter.in("tags", Value.of("x"), Value.of("y"))),
        Update.set("text", "b"));

    assertThat(notes.findById(1)).hasValue(new Note(1, "b", List.of("x")));
  }

  @Test
  void pull_conditionOnMaps_keepsItsOperatorsAndPaths() {
    record Sheet(int id, List<Map<String, Object>> rows) {}
    TypedCollection<Sheet> sheets = database.createCollection("sheets").as(Mapping.of(Sheet.class));
    sheets.insertOne(
        new Sheet(
            1,
            List.of(
                Map.of("q", 1), Map.of("q", 3), Map.of("m", Map.of("k", 1)), Map.of("m.k", 1))));

    sheets.updateOne(Filter.all(), Update.pull("rows", Map.of("q", Map.of("$gt", 2))));
    sheets.updateOne(Filter.all(), Update.pull("rows", Map.of("m.k", 1)));

    assertThat(sheets.findById(1)).hasValue(new Sheet(1, List.of(Map.of("q", 1))));
  }

  @Test
  void combine_oneUpdateAtATime_reachesTheLimitOfPaths() {
    Update all =
        IntStream.range(1, Update.PATHS_MAX)
            .mapToObj(i -> Update.set("f" + i, i))
            .reduce(Update.set("sum", new Money(1)), Update::combine);
    bills.documents().updateOne(IS_OPEN, all);
    assertThat(open().sum()).isEqualTo(new Money(1));
  }

  @Test
  void operand_changedAfterTheBuilder_hasNoEffect() {
    List<Line> lines = new ArrayList<>(List.of(JAM));
    StringBuilder name = new StringBuilder("tea");
    Update update = Update.set("lines", lines);
    Filter filter = Filter.eq("lines.name", name);
    lines.clear();
    name.setLength(0);

    bills.updateOne(filter, update);

    assertThat(open().lines()).containsExactly(JAM);
  }

  @Test
  void operandThatNeedsAMapping_isRejectedWhereverNoMappingApplies() {
    Filter filter = Filter.not(Filter.eq("month", YearMonth.of(2026, 5)));
    Update update = Update.combine(Update.inc("n", 1), Update.set("month", YearMonth.of(2026, 5)));
    List<Runnable> calls =
        List.of(
            () -> documents.deleteMany(filter),
            () -> documents.updateMany(Filter.all(), update),
            () -> documents.bulkWrite(List.of(WriteModel.deleteOne(filter))),
            () -> documents.aggregate(Stage.match(filter)).toList(),
            () -> database.subscriptions("bills").subscribe("month", filter),
            () -> filter.matches(Document.EMPTY));
    for (Runnable call : calls) {
      assertThatThrownBy(call::run)
          .isInstanceOf(InvalidDocumentException.class)
          .hasMessageContaining("cannot contain a java.time.YearMonth");
    }
    assertThat(bills.find().toList()).containsExactly(OPEN, PAID);
  }

  @Test
  void operandThatNoMappingStores_isRejected() {
    assertThatThrownBy(() -> Update.pull("lines", IS_OPEN)).hasMessageContaining("cannot contain");
    assertThatThrownBy(() -> Filter.eq("sum", Map.of("$gt", 1))).hasMessageContaining("literally");
    CompletionStage<DeleteResult> deletion =
        bills.deleteManyAsync(Filter.nin("_id", List.of("a").stream()));
    assertThat(deletion).isCompletedExceptionally();
    assertThat(bills.find().count()).isEqualTo(2);
  }

  @Test
  void id_objectOrList_isRejectedByWrites() {
    List<Runnable> calls =
        List.of(
            () -> bills.deleteById(OPEN),
            () -> bills.deleteById(List.of("a", "b")),
            () -> bills.deleteById(Document.of("_id", "a")),
            () -> documents.findById(List.of("a")),
            () -> documents.findByIdAndDelete(List.of("a")),
            () -> documents.findByIdAndUpdate(OPEN.id(), Update.inc("sum", 1), Returned.AFTER));
    for (Runnable call : calls) {
      assertThatThrownBy(call::run).hasMessageContaining("an _id cannot be an object or a list");
    }
    assertThat(documents.findById(Value.of(List.of()))).isEmpty();
  }
}
