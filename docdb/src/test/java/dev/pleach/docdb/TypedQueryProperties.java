package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.TypedVersions.Field;
import dev.pleach.docdb.TypedVersions.Row;
import dev.pleach.docdb.TypedVersions.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.lifecycle.AfterProperty;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * Compares the calls of a typed collection with the same operations on a list of its objects. An
 * earlier version of the class has written some of the objects. See {@link TypedVersions}.
 */
@Tag("long")
class TypedQueryProperties {
  private final Node node = Node.isolated();
  private final Database database = node.pleach().privateDatabase("app");
  private int collections;

  /** An argument of a call, and its meaning for the objects. */
  record Call<A, M>(String text, A argument, M model) {
    @Override
    public String toString() {
      return text;
    }
  }

  record Query(Call<Filter, Predicate<Row>> filter, Call<Sort, Comparator<Row>> sort, int limit) {}

  record Change(Call<Filter, Predicate<Row>> filter, Call<Update, Consumer<Row>> update) {}

  /** The objects of both versions, and the indexed paths. */
  record Data(Version<?> version, List<Row> rows, List<List<Field>> indexes) {}

  @AfterProperty
  void close() {
    node.close();
  }

  @Property(tries = 200)
  void query_selectsAndSortsAsTheListDoes(
      @ForAll("data") Data data, @ForAll("queries") @Size(12) List<Query> queries) {
    List<Row> model = new ArrayList<>();
    TypedCollection<?> objects = store(data, model);
    for (Query query : queries) {
      List<Row> matching = model.stream().filter(query.filter.model).toList();
      List<String> expected =
          matching.stream()
              .sorted(query.sort.model.thenComparing(Row::id))
              .limit(query.limit)
              .map(Row::id)
              .toList();
      Filter filter = query.filter.argument;
      Sort sort = query.sort.argument;

      assertThat(objects.find(filter).sort(sort).limit(query.limit).stream().map(Row::of))
          .as("%s", query)
          .extracting(Row::id)
          .isEqualTo(expected);
      assertThat(objects.documents().countDocuments(filter))
          .as("%s", query)
          .isEqualTo(matching.size());
      // After the first stage, the filter and the sort no longer belong to the initial query.
      Stage first = Stage.set("other", Expression.literal(1));
      assertThat(
              objects.aggregate(first, Stage.match(filter), Stage.sort(sort)).stream()
                  .limit(query.limit)
                  .map(document -> document.text("_id").orElseThrow()))
          .as("%s", query)
          .isEqualTo(expected);
    }
  }

  @Property(tries = 150)
  void updateAndDelete_changeWhatTheyChangeInTheList(
      @ForAll("data") Data data,
      @ForAll("changes") @Size(4) List<Change> changes,
      @ForAll("filters") Call<Filter, Predicate<Row>> deleted) {
    List<Row> model = new ArrayList<>();
    TypedCollection<?> objects = store(data, model);
    for (Change change : changes) {
      List<Row> matching = model.stream().filter(change.filter.model).toList();
      matching.forEach(change.update.model);

      UpdateResult result = objects.updateMany(change.filter.argument, change.update.argument);

      assertThat(result.matchedCount()).as("%s", change).isEqualTo(matching.size());
      assertThat(objects.find().stream().map(Row::of)).as("%s", change).isEqualTo(model);
    }
    model.removeIf(deleted.model);
    objects.deleteMany(deleted.argument);
    assertThat(objects.find().stream().map(Row::of)).isEqualTo(model);
  }

  @Property(tries = 50)
  void mistake_isRefusedAndChangesNothing(
      @ForAll("data") Data data, @ForAll("mistakes") @Size(10) List<Mistake> mistakes) {
    TypedCollection<?> objects = store(data, new ArrayList<>());
    List<Document> before = objects.documents().find().toList();
    for (Mistake mistake : mistakes) {
      String path = mistake.path;
      Object operand = mistake.operand;
      List<ThrowingCallable> calls =
          List.of(
              () -> objects.find(Filter.eq(path, operand)).toList(),
              () -> objects.deleteMany(Filter.ne(path, operand)),
              () -> objects.deleteMany(Filter.not(Filter.in(path, operand, operand))),
              () -> objects.aggregate(Stage.match(Filter.eq(path, operand))).toList(),
              () -> objects.updateMany(Filter.all(), Update.set(path, operand)));
      for (ThrowingCallable call : calls) {
        assertThatThrownBy(call, "%s", mistake)
            .isInstanceOf(InvalidQueryException.class)
            .hasMessageContaining("documents()");
      }
    }
    assertThat(objects.documents().find().toList()).isEqualTo(before);
  }

  /** Stores the objects, and adds to the model what the second version must show for them. */
  private TypedCollection<?> store(Data data, List<Row> model) {
    Collection documents = database.createCollection("c" + collections++);
    TypedCollection<?> objects = documents.as(data.version.mapping());
    for (List<Field> fields : data.indexes) {
      objects.createIndex(Index.of(fields.stream().map(Field::path).toList()));
    }
    List<Document> stored = new ArrayList<>();
    for (Row row : data.rows) {
      Row numbered = row.withId(TypedVersions.IDS.get(stored.size()));
      stored.add(data.version.toDocument(numbered));
      model.add(data.version.expected(numbered));
    }
    documents.insertMany(stored);
    model.sort(Comparator.comparing(Row::id));
    return objects;
  }

  @Provide
  Arbitrary<Data> data() {
    Arbitrary<Field> indexed = Arbitraries.of(Field.class).filter(field -> field != Field.ID);
    return Combinators.combine(
            TypedVersions.versions(),
            TypedVersions.rows().list().ofMinSize(3).ofMaxSize(TypedVersions.IDS.size()),
            indexed.list().uniqueElements().ofMinSize(1).ofMaxSize(2).list().ofMaxSize(6))
        .as(Data::new);
  }

  @Provide
  Arbitrary<List<Query>> queries() {
    return Combinators.combine(filters(), sorts(), Arbitraries.of(1, 3, 100)).as(Query::new).list();
  }

  @Provide
  Arbitrary<List<Change>> changes() {
    return Combinators.combine(filters(), updates()).as(Change::new).list();
  }

  record Mistake(String path, Object operand) {}

  @Provide
  Arbitrary<List<Mistake>> mistakes() {
    Arbitrary<Mistake> ofType =
        Arbitraries.of(Field.class)
            .filter(field -> field != Field.ID)
            .flatMap(one -> Arbitraries.of(one.wrongOperands).map(x -> new Mistake(one.path(), x)));
    Arbitrary<Mistake> ofPath =
        Arbitraries.of("titel", "title.length", "size.depth", "Stock", "lines.count")
            .map(path -> new Mistake(path, 1));
    return Arbitraries.oneOf(ofType, ofType, ofPath).list();
  }

  @Provide
  Arbitrary<Call<Filter, Predicate<Row>>> filters() {
    Arbitrary<Call<Filter, Predicate<Row>>> simple =
        Arbitraries.of(Field.class).flatMap(TypedQueryProperties::conditions);
    return Arbitraries.oneOf(
        simple,
        Arbitraries.just(new Call<>("all", Filter.all(), _ -> true)),
        simple.map(a -> new Call<>("not " + a, Filter.not(a.argument), a.model.negate())),
        Combinators.combine(simple, simple)
            .as(
                (a, b) ->
                    new Call<>(
                        a + " and " + b, Filter.and(a.argument, b.argument), a.model.and(b.model))),
        Combinators.combine(simple, simple)
            .as(
                (a, b) ->
                    new Call<>(
                        a + " or " + b, Filter.or(a.argument, b.argument), a.model.or(b.model))));
  }

  private static Arbitrary<Call<Filter, Predicate<Row>>> conditions(Field field) {
    List<String> operators = new ArrayList<>(List.of("eq", "ne", "in"));
    if (field.isOrdered()) {
      operators.addAll(List.of("gt", "gte", "lt", "lte"));
    }
    if (field == Field.STOCK || field == Field.LEVEL) {
      operators.add("expr");
    }
    if (field == Field.QUANTITY) {
      operators.add("elemMatch");
    }
    Arbitrary<Object> values = Arbitraries.of(field.values);
    return Combinators.combine(
            Arbitraries.of(field.names), Arbitraries.of(operators), values, values)
        .as((path, operator, a, b) -> condition(field, path, operator, a, b));
  }

  private static Call<Filter, Predicate<Row>> condition(
      Field field, String path, String operator, Object a, Object b) {
    String text = path + " " + operator + " " + a + " (" + b + ")";
    Predicate<Row> equal = row -> field.valuesIn(row).contains(a);
    return switch (operator) {
      case "eq" -> new Call<>(text, Filter.eq(path, a), equal);
      case "ne" -> new Call<>(text, Filter.ne(path, a), equal.negate());
      case "in" ->
          new Call<>(text, Filter.in(path, a, b), equal.or(row -> field.valuesIn(row).contains(b)));
      case "gt" -> new Call<>(text, Filter.gt(path, a), range(field, a, order -> order > 0));
      case "gte" -> new Call<>(text, Filter.gte(path, a), range(field, a, order -> order >= 0));
      case "lt" -> new Call<>(text, Filter.lt(path, a), range(field, a, order -> order < 0));
      case "lte" -> new Call<>(text, Filter.lte(path, a), range(field, a, order -> order <= 0));
      case "expr" ->
          new Call<>(
              text, Filter.expr(Expression.field(path).gt(a)), range(field, a, order -> order > 0));
      default ->
          new Call<>(
              text,
              Filter.elemMatch("lines", Filter.gt("quantity", a)),
              range(field, a, order -> order > 0));
    };
  }

  private static Predicate<Row> range(Field field, Object bound, IntPredicate test) {
    return row -> field.valuesIn(row).stream().anyMatch(x -> test.test(Field.compare(x, bound)));
  }

  private static Arbitrary<Call<Sort, Comparator<Row>>> sorts() {
    Arbitrary<Field> fields =
        Arbitraries.of(Field.class).filter(field -> field.isOrdered() && !field.isList());
    return Combinators.combine(fields, Arbitraries.of(true, false))
        .as((field, isAscending) -> List.<Object>of(field, isAscending))
        .list()
        .ofMaxSize(2)
        .map(TypedQueryProperties::sort);
  }

  private static Call<Sort, Comparator<Row>> sort(List<List<Object>> keys) {
    Sort sort = Sort.BY_ID;
    Comparator<Row> model = (_, _) -> 0;
    for (List<Object> key : keys) {
      Field field = (Field) key.get(0);
      boolean isAscending = key.get(1).equals(true);
      Comparator<Row> order =
          Comparator.comparing(
              row -> field.valuesIn(row).stream().findFirst().orElse(null),
              Comparator.nullsFirst(Field::compare));
      sort = isAscending ? sort.thenAscending(field.path()) : sort.thenDescending(field.path());
      model = model.thenComparing(isAscending ? order : order.reversed());
    }
    return new Call<>("sort " + keys, sort, model);
  }

  private static Arbitrary<Call<Update, Consumer<Row>>> updates() {
    Arbitrary<Call<Update, Consumer<Row>>> sets =
        Arbitraries.of(Field.class)
            .filter(field -> field != Field.ID && !field.isList() && !field.path().contains("."))
            .flatMap(
                field ->
                    Combinators.combine(Arbitraries.of(field.names), Arbitraries.of(field.values))
                        .as(
                            (path, x) ->
                                update(
                                    "set " + path + " " + x,
                                    Update.set(path, x),
                                    row -> row.put(field.path(), x))));
    return Arbitraries.oneOf(
        sets,
        Arbitraries.of(-1, 0, 3, 12).flatMap(n -> Arbitraries.of(arithmetic(n))),
        Arbitraries.of("new", "x", "y").flatMap(tag -> Arbitraries.of(listUpdates(tag))));
  }

  private static List<Call<Update, Consumer<Row>>> arithmetic(int n) {
    Expression sum = Expression.number("stock").add(n);
    return List.of(
        update("inc " + n, Update.inc("stock", n), row -> row.put("stock", row.stock() + n)),
        update("mul " + n, Update.mul("stock", n), row -> row.put("stock", row.stock() * n)),
        update("max " + n, Update.max("stock", n), r -> r.put("stock", Math.max(r.stock(), n))),
        update("min " + n, Update.min("stock", n), r -> r.put("stock", Math.min(r.stock(), n))),
        update(
            "pipeline " + n,
            Update.pipeline(Stage.set("stock", sum)),
            row -> row.put("stock", row.stock() + n)),
        update(
            "inc all quantities " + n,
            Update.inc("lines.$[].quantity", n),
            row -> row.lines().replaceAll(line -> line.plus(n))),
        update(
            "pull lines above " + n,
            Update.pull("lines", Document.of("quantity", Document.of("$gt", Value.of(n)))),
            row -> row.lines().removeIf(line -> line.quantity > n)));
  }

  private static List<Call<Update, Consumer<Row>>> listUpdates(String tag) {
    return List.of(
        update("push " + tag, Update.push("tags", tag), row -> row.tags().add(tag)),
        update(
            "pull " + tag,
            Update.pull("tags", tag),
            row -> row.tags().removeIf(one -> Objects.equals(one, tag))),
        update(
            "addToSet " + tag,
            Update.addToSet("tags", tag),
            row -> row.tags().addAll(row.tags().contains(tag) ? List.of() : List.of(tag))));
  }

  private static Call<Update, Consumer<Row>> update(
      String text, Update update, Consumer<Row> model) {
    return new Call<>(text, update, model);
  }
}
