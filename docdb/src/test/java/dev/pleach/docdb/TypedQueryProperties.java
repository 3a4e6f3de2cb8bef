package dev.pleach.docdb;

import static dev.pleach.docdb.TypedVersions.pick;
import static dev.pleach.docdb.TypedVersions.plain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.TypedVersions.Column;
import dev.pleach.docdb.TypedVersions.Kind;
import dev.pleach.docdb.TypedVersions.Upcast;
import dev.pleach.docdb.TypedVersions.Version;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterProperty;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;

/**
 * Compares the calls of a typed collection with the same operations on a list of its objects. Each
 * property draws its own classes, and an earlier version of the class has written some of the
 * objects. See {@link TypedVersions}.
 */
@Tag("long")
@PropertyDefaults(shrinking = ShrinkingMode.OFF)
class TypedQueryProperties {
  private static final int CLASSES = 24;

  private final Node node = Node.isolated();
  private final Database database = node.pleach().privateDatabase("app");
  private @Nullable TypedVersions classes;
  private int collections;

  /** The fields of an object that are not null. */
  record Row(Map<String, Object> fields) {
    @SuppressWarnings("unchecked") // An object becomes a map.
    static Row of(Object object) {
      return new Row((Map<String, Object>) plain(object));
    }

    String id() {
      return (String) Objects.requireNonNull(fields.get("id"));
    }
  }

  /** An argument of a call, and its meaning for the objects. */
  record Call<A, M>(String text, A argument, M model) {
    @Override
    public String toString() {
      return text;
    }
  }

  /** A field, or a field of its objects, or its elements, with the operands that it may equal. */
  record Target(Column column, String suffix, List<?> operands) {
    String path() {
      return column.name() + suffix;
    }

    List<?> valuesIn(Row row) {
      Object value = row.fields.get(column.name());
      return (value instanceof java.util.Collection<?> items
              ? items.stream()
              : Stream.ofNullable(value))
          .map(one -> suffix.isEmpty() ? one : ((Map<?, ?>) one).get(suffix.substring(1)))
          .toList();
    }

    boolean isSingle() {
      return !column.kind().isCollection() && (column.kind() != Kind.SIZE || !suffix.isEmpty());
    }
  }

  @AfterProperty
  void close() throws IOException {
    node.close();
    if (classes != null) {
      classes.close();
    }
  }

  @Property(tries = 400)
  void query_selectsSortsAndGroupsAsTheListDoes(@ForAll Random random) throws Exception {
    Trial trial = new Trial(random);
    TypedCollection<?> objects = trial.objects;
    for (int i = 0; i < 12; i++) {
      Call<Filter, Predicate<Row>> filter = trial.filter();
      Call<Sort, Comparator<Row>> sort = trial.sort();
      int limit = pick(random, List.of(1, 3, 100));
      List<Row> matching = trial.model.stream().filter(filter.model).toList();
      List<String> expected =
          matching.stream()
              .sorted(sort.model.thenComparing(Row::id))
              .limit(limit)
              .map(Row::id)
              .toList();
      String text = trial.describe(filter + ", " + sort + ", limit " + limit);

      assertThat(
              objects.find(filter.argument).sort(sort.argument).limit(limit).stream().map(Row::of))
          .as("%s", text)
          .extracting(Row::id)
          .isEqualTo(expected);
      assertThat(objects.find(filter.argument).count()).as("%s", text).isEqualTo(matching.size());
      if (!trial.version.hasLift() && !filter.text.contains("whole")) {
        assertThat(objects.documents().countDocuments(filter.argument))
            .as("%s", text)
            .isEqualTo(matching.size());
      }
      // After the first stage, the filter and the sort no longer belong to the initial query.
      Stage first = Stage.set("other", Expression.literal(1));
      trial.unlessRefused(
          text,
          () ->
              assertThat(
                      objects
                          .aggregate(first, Stage.match(filter.argument), Stage.sort(sort.argument))
                          .stream()
                          .limit(limit)
                          .map(document -> document.text("_id").orElseThrow()))
                  .as("%s", text)
                  .isEqualTo(expected));
    }
    for (Target target : trial.targets.stream().filter(Target::isSingle).toList()) {
      String text = trial.describe("group " + target.path());
      List<? extends List<?>> groups =
          trial.model.stream().map(target::valuesIn).distinct().toList();
      trial.unlessRefused(
          text,
          () ->
              assertThat(objects.aggregate(Stage.group(target.path())).toList())
                  .as("%s", text)
                  .hasSameSizeAs(groups));
      if (target.column.upcast() == Upcast.NONE) {
        assertThat(objects.documents().distinct(target.path()))
            .as("%s", text)
            .hasSize(groups.stream().mapToInt(List::size).sum());
      }
    }
  }

  @Property(tries = 300)
  void updateAndDelete_changeWhatTheyChangeInTheList(@ForAll Random random) throws Exception {
    Trial trial = new Trial(random);
    TypedCollection<?> objects = trial.objects;
    for (int i = 0; i < 4; i++) {
      Call<Filter, Predicate<Row>> filter = trial.filter();
      Call<Update, Consumer<Row>> update = trial.update();
      List<Row> matching = trial.model.stream().filter(filter.model).toList();
      String text = trial.describe(filter + ", " + update);

      trial.unlessRefused(
          text,
          () -> {
            UpdateResult result = objects.updateMany(filter.argument, update.argument);
            matching.forEach(update.model);
            assertThat(result.matchedCount()).as("%s", text).isEqualTo(matching.size());
          });

      assertThat(objects.find().stream().map(Row::of)).as("%s", text).isEqualTo(trial.model);
    }
    Call<Filter, Predicate<Row>> deleted = trial.filter();
    String text = trial.describe("delete " + deleted);
    trial.model.removeIf(deleted.model);
    objects.deleteMany(deleted.argument);
    assertThat(objects.find().stream().map(Row::of)).as("%s", text).isEqualTo(trial.model);
  }

  @Property(tries = 100)
  void mistake_isRefusedAndChangesNothing(@ForAll Random random) throws Exception {
    Trial trial = new Trial(random);
    TypedCollection<?> objects = trial.objects;
    List<Document> before = objects.documents().find().toList();
    for (int i = 0; i < 10; i++) {
      Column column = pick(random, trial.version.columns());
      // A lift may store any path in an absent field.
      String nested = (trial.version.hasLift() ? "f5" : column.name()) + ".depth";
      String path = i < 7 ? column.name() : pick(random, List.of("F1", "f5", nested));
      Object operand = pick(random, column.kind().wrongOperands);
      List<ThrowingCallable> calls =
          List.of(
              () -> objects.find(Filter.eq(path, operand)).toList(),
              () -> objects.deleteMany(Filter.ne(path, operand)),
              () -> objects.deleteMany(Filter.not(Filter.in(path, operand, operand))),
              () -> objects.aggregate(Stage.match(Filter.eq(path, operand))).toList(),
              () -> objects.updateMany(Filter.all(), Update.set(path, operand)));
      for (ThrowingCallable call : calls) {
        assertThatThrownBy(
                call, "%s", trial.describe(path + " " + operand + ", call " + calls.indexOf(call)))
            .isInstanceOf(InvalidQueryException.class)
            .hasMessageContaining("documents()");
      }
    }
    assertThat(objects.documents().find().toList()).isEqualTo(before);
  }

  /** A collection with drawn objects and indexes, which also draws the arguments of calls. */
  private final class Trial {
    final Random random;
    final Version version;
    final TypedCollection<?> objects;
    final List<Row> model = new ArrayList<>();
    final List<Target> targets = new ArrayList<>();
    final List<List<String>> indexes = new ArrayList<>();

    Trial(Random random) throws IOException, ClassNotFoundException {
      this.random = random;
      if (classes == null) {
        classes = new TypedVersions(random, CLASSES);
      }
      version = pick(random, classes.versions);
      for (Column column : version.columns()) {
        switch (column.kind()) {
          case LIST, SET -> targets.add(new Target(column, "", List.of("x", "y", "z")));
          case LINES -> targets.add(new Target(column, ".quantity", List.of(0, 1, 4)));
          default -> targets.add(new Target(column, "", version.values(column)));
        }
        if (column.kind() == Kind.SIZE) {
          targets.add(new Target(column, ".height", List.of(0, 3)));
        }
      }
      Collection documents = database.createCollection("c" + collections++);
      objects = documents.as(version.mapping());
      for (int i = random.nextInt(7); i > 0; i--) {
        indexes.add(
            Stream.generate(() -> pick(random, targets).path())
                .limit(1 + random.nextInt(2))
                .distinct()
                .toList());
      }
      indexes.forEach(paths -> objects.createIndex(Index.of(paths)));
      List<Document> stored = new ArrayList<>();
      for (String id : TypedVersions.IDS.subList(0, 3 + random.nextInt(6))) {
        Row row = new Row(new TreeMap<>());
        stored.add(version.draw(random, id, row.fields));
        model.add(row);
      }
      documents.insertMany(stored);
    }

    String describe(String call) {
      return call + "\nindexes " + indexes + "\nobjects " + model + "\n" + version;
    }

    /** A stage or an update may refuse the field that a lift converts, and no other field. */
    void unlessRefused(String text, Runnable call) {
      try {
        call.run();
      } catch (InvalidQueryException | InvalidDocumentException e) {
        assertThat(version.hasLift()).as("%s\n%s", e, text).isTrue();
        assertThat(e)
            .as("%s", text)
            .hasMessageFindingMatch("a lift (converts|computes) '(f0|old0)'");
      }
    }

    Call<Filter, Predicate<Row>> filter() {
      Call<Filter, Predicate<Row>> a = condition();
      Call<Filter, Predicate<Row>> b = condition();
      return switch (random.nextInt(6)) {
        case 0 -> new Call<>("all", Filter.all(), _ -> true);
        case 1 -> new Call<>("not " + a, Filter.not(a.argument), a.model.negate());
        case 2 ->
            new Call<>(a + " and " + b, Filter.and(a.argument, b.argument), a.model.and(b.model));
        case 3 ->
            new Call<>(a + " or " + b, Filter.or(a.argument, b.argument), a.model.or(b.model));
        default -> a;
      };
    }

    private String name(Column column) {
      return random.nextBoolean() ? column.name() : column.stored();
    }

    private Call<Filter, Predicate<Row>> condition() {
      Target target =
          random.nextInt(12) > 0
              ? pick(random, targets)
              : new Target(
                  new Column("id", "_id", Kind.TEXT, TypedVersions.Default.NONE, 0, Upcast.NONE),
                  "",
                  List.of("a", "c", "dd"));
      Column column = target.column;
      List<String> operators = new ArrayList<>(List.of("eq", "ne", "in"));
      if (target.isSingle() || column.kind().isCollection()) {
        operators.addAll(List.of("gt", "gte", "lt", "lte"));
      }
      switch (column.kind()) {
        case LINES -> operators.addAll(List.of("elemMatch", "whole size"));
        case LIST, SET -> operators.addAll(List.of("whole size", "whole"));
        case INT, ENUM, DOUBLE, DECIMAL, DAY -> operators.add("expr");
        default -> {}
      }
      String operator = pick(random, operators);
      String path = name(column) + target.suffix;
      Object a = pick(random, target.operands);
      Object b = pick(random, target.operands);
      String text = path + " " + operator + " " + plain(a) + " (" + plain(b) + ")";
      Predicate<Row> equal = row -> target.valuesIn(row).contains(plain(a));
      Predicate<Row> above = range(target, a, order -> order > 0);
      return switch (operator) {
        case "eq" -> new Call<>(text, Filter.eq(path, a), equal);
        case "ne" -> new Call<>(text, Filter.ne(path, a), equal.negate());
        case "in" ->
            new Call<>(
                text,
                Filter.in(path, a, b),
                equal.or(row -> target.valuesIn(row).contains(plain(b))));
        case "gt" -> new Call<>(text, Filter.gt(path, a), above);
        case "gte" -> new Call<>(text, Filter.gte(path, a), range(target, a, order -> order >= 0));
        case "lt" -> new Call<>(text, Filter.lt(path, a), range(target, a, order -> order < 0));
        case "lte" -> new Call<>(text, Filter.lte(path, a), range(target, a, order -> order <= 0));
        case "expr" -> new Call<>(text, Filter.expr(Expression.field(path).gt(a)), above);
        case "elemMatch" ->
            new Call<>(text, Filter.elemMatch(name(column), Filter.gt("quantity", a)), above);
        case "whole size" -> {
          int size = random.nextInt(4);
          yield new Call<>(
              text + size,
              Filter.size(name(column), size),
              row -> target.valuesIn(row).size() == size);
        }
        default -> {
          Object whole = pick(random, version.values(column));
          yield new Call<>(
              text + whole,
              Filter.eq(path, whole),
              row -> whole.equals(row.fields.get(column.name())));
        }
      };
    }

    Call<Sort, Comparator<Row>> sort() {
      Call<Sort, Comparator<Row>> sort = new Call<>("sort", Sort.BY_ID, (_, _) -> 0);
      for (Target key :
          Stream.generate(() -> pick(random, targets))
              .limit(random.nextInt(3))
              .filter(Target::isSingle)
              .toList()) {
        Comparator<Row> order =
            Comparator.comparing(
                row -> key.valuesIn(row).stream().findFirst().orElse(null),
                Comparator.nullsFirst(TypedQueryProperties::compare));
        boolean isAscending = random.nextBoolean();
        sort =
            new Call<>(
                sort + (isAscending ? " +" : " -") + key.path(),
                isAscending
                    ? sort.argument.thenAscending(key.path())
                    : sort.argument.thenDescending(key.path()),
                sort.model.thenComparing(isAscending ? order : order.reversed()));
      }
      return sort;
    }

    @SuppressWarnings("unchecked") // The kind of a column decides the classes of its values.
    private List<Call<Update, UnaryOperator<Object>>> assignments(
        Column column, String path, Object x) {
      List<Call<Update, UnaryOperator<Object>>> all = new ArrayList<>();
      all.add(new Call<>("set", Update.set(path, x), _ -> plain(x)));
      if (Set.of(Kind.INT, Kind.DOUBLE, Kind.DECIMAL, Kind.DAY, Kind.TIME)
          .contains(column.kind())) {
        all.add(
            new Call<>(
                "max", Update.max(path, x), v -> v == null || compare(x, v) > 0 ? plain(x) : v));
        all.add(
            new Call<>(
                "min", Update.min(path, x), v -> v == null || compare(x, v) < 0 ? plain(x) : v));
      }
      return all;
    }

    Call<Update, Consumer<Row>> update() {
      Column column = pick(random, version.columns());
      String path = name(column);
      Object x = pick(random, version.values(column));
      List<Call<Update, UnaryOperator<Object>>> all = assignments(column, path, x);
      int n = pick(random, List.of(-1, 0, 3));
      String tag = pick(random, List.of("x", "y", "z"));
      switch (column.kind()) {
        case INT -> {
          Update sum = Update.pipeline(Stage.set(path, Expression.number(path).add(n)));
          all.add(new Call<>("inc", Update.inc(path, n), v -> (int) v + n));
          all.add(new Call<>("mul", Update.mul(path, n), v -> (int) v * n));
          all.add(new Call<>("pipeline", sum, v -> (int) v + n));
        }
        case DOUBLE ->
            all.add(
                new Call<>(
                    "inc", Update.inc(path, (double) x), v -> plain((double) v + (double) x)));
        case DECIMAL ->
            all.add(
                new Call<>(
                    "inc",
                    Update.inc(path, (BigDecimal) x),
                    v ->
                        plain(((BigDecimal) x).add(v == null ? BigDecimal.ZERO : (BigDecimal) v))));
        case LIST, SET -> {
          all.add(change("push", Update.push(path, tag), tags -> tags.add(tag)));
          all.add(change("pull", Update.pull(path, tag), tags -> tags.removeIf(tag::equals)));
          all.add(
              change(
                  "addToSet",
                  Update.addToSet(path, tag),
                  tags -> tags.addAll(tags.contains(tag) ? List.of() : List.of(tag))));
        }
        case LINES -> {
          Update pull = Update.pull(path, Document.of("quantity", Document.of("$gt", n)));
          all.add(
              change(
                  "pull",
                  pull,
                  lines ->
                      lines.removeIf(
                          line -> ((Map<String, Integer>) line).getOrDefault("quantity", 0) > n)));
          all.add(
              change(
                  "inc all",
                  Update.inc(path + ".$[].quantity", n),
                  lines ->
                      lines.forEach(
                          line ->
                              ((Map<String, Integer>) line).merge("quantity", n, Integer::sum))));
        }
        default -> {}
      }
      Call<Update, UnaryOperator<Object>> one = pick(random, all);
      return new Call<>(
          one + " " + path + " " + List.of(plain(x), n, tag),
          one.argument,
          row -> row.fields.compute(column.name(), (_, value) -> one.model.apply(value)));
    }
  }

  @SuppressWarnings("unchecked") // The value is a collection of the model.
  private static Call<Update, UnaryOperator<Object>> change(
      String text, Update update, Consumer<java.util.Collection<Object>> model) {
    return new Call<>(
        text,
        update,
        items -> {
          model.accept((java.util.Collection<Object>) items);
          return items;
        });
  }

  private static Predicate<Row> range(Target target, Object bound, IntPredicate test) {
    return row -> target.valuesIn(row).stream().anyMatch(x -> test.test(compare(x, bound)));
  }

  @SuppressWarnings("unchecked") // Both values belong to one field.
  private static int compare(Object left, Object right) {
    return left instanceof ZonedDateTime time
        ? time.toInstant().compareTo(((ZonedDateTime) right).toInstant())
        : ((Comparable<Object>) left).compareTo(right);
  }
}
