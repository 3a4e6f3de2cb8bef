package dev.pleach.docdb.internal.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Expression;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.mapping.TypedRoundTripTest.Box;
import dev.pleach.docdb.internal.mapping.TypedRoundTripTest.Result;
import dev.pleach.docdb.internal.mapping.TypedRoundTripTest.Sku;
import dev.pleach.docdb.internal.mapping.TypedRoundTripTest.Success;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Currency;
import java.util.Date;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that every type of a field works as an operand. Each test runs for each component of {@link
 * AllTypes}. The expected values are those that an insert of the same objects stores.
 */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OperandTypesTest {
  /** Has a field of a type, and a list of the same type. */
  record Slot<T>(T one, List<T> many) {}

  static class Plain {
    Sku sku = new Sku(0);
  }

  record AllTypes(
      int id,
      Slot<String> text,
      Slot<Character> character,
      Slot<Boolean> flag,
      Slot<Long> number,
      Slot<Short> convertedNumber,
      Slot<Float> fraction,
      Slot<BigDecimal> convertedDecimal,
      Slot<BigInteger> large,
      Slot<byte[]> bytes,
      Slot<UUID> uuid,
      Slot<Instant> instant,
      Slot<Date> convertedDate,
      Slot<LocalDate> day,
      Slot<LocalDateTime> dayAndTime,
      Slot<LocalTime> time,
      Slot<OffsetDateTime> offsetDateTime,
      Slot<Duration> duration,
      Slot<DayOfWeek> constant,
      Slot<Month> convertedConstant,
      Slot<Sku> convertedRecord,
      Slot<Path> convertedIterable,
      Slot<Pattern> convertedPattern,
      Slot<Plain> plainClass,
      Slot<Optional<Sku>> optional,
      Slot<Sku[]> array,
      Slot<List<Result<Sku>>> sealedInList,
      Slot<Map<String, Sku>> convertedInMap,
      Slot<Object> untyped,
      Slot<Document> document,
      Slot<Box<Result<Long>>> generic,
      Slot<TreeSet<String>> sorted,
      Slot<LinkedList<Long>> linked,
      Slot<EnumSet<DayOfWeek>> days,
      Slot<Deque<String>> queue,
      Slot<Set<Box<String>>> boxes,
      Slot<HashMap<String, Long>> textKeys,
      Slot<TreeMap<Long, String>> numberKeys,
      Slot<EnumMap<DayOfWeek, Long>> constantKeys,
      Slot<Map<UUID, Long>> uuidKeys,
      Slot<Map<LocalDate, Long>> dateKeys,
      Slot<Map<Boolean, Long>> flagKeys,
      Slot<ConcurrentMap<Sku, Long>> convertedKeys,
      Slot<ZonedDateTime> zoned,
      Slot<ZoneId> zone,
      Slot<ZoneOffset> offset,
      Slot<Year> year,
      Slot<YearMonth> month,
      Slot<MonthDay> monthDay,
      Slot<OffsetTime> offsetTime,
      Slot<Period> period,
      Slot<Locale> locale,
      Slot<Currency> currency,
      Slot<URI> site) {}

  private static final Mapping<AllTypes> MAPPING =
      Mapping.of(AllTypes.class)
          .withConverter(Sku.class, Integer.class, Sku::number, Sku::new)
          .withConverter(Short.class, String.class, String::valueOf, Short::valueOf)
          .withConverter(BigDecimal.class, String.class, String::valueOf, BigDecimal::new)
          .withConverter(Date.class, Long.class, Date::getTime, Date::new)
          .withConverter(Month.class, Integer.class, Month::getValue, Month::of)
          .withConverter(Path.class, String.class, Path::toString, Path::of)
          .withConverter(Pattern.class, String.class, Pattern::pattern, Pattern::compile);

  private static final AllTypes FIRST = sample(1);
  private static final AllTypes SECOND = sample(2);
  private static final Filter IS_FIRST = Filter.eq("_id", 1);

  private final Node node = Node.isolated();
  private final Collection documents =
      ApiBridge.createDatabase(node.pleach()).createCollection("objects");
  private final TypedCollection<AllTypes> objects = documents.as(MAPPING);

  @AfterAll
  void close() {
    node.close();
  }

  private static <T> Slot<T> slot(T value) {
    return new Slot<>(value, List.of(value));
  }

  @SuppressWarnings("JavaUtilDate")
  private static AllTypes sample(int n) {
    ZonedDateTime time = ZonedDateTime.of(2020 + n, n, n, n, 0, 0, 0, ZoneOffset.ofHours(n));
    Sku sku = new Sku(n);
    Plain plain = new Plain();
    plain.sku = sku;
    long number = n;
    return new AllTypes(
        n,
        slot("t" + n),
        slot((char) ('a' + n)),
        slot(n == 1),
        slot(number),
        slot((short) n),
        slot(n + 0.1f),
        slot(BigDecimal.valueOf(n, 2)),
        slot(BigInteger.TEN.pow(20 + n)),
        slot(new byte[] {(byte) n}),
        slot(new UUID(n, n)),
        slot(time.toInstant()),
        slot(new Date(n)),
        slot(time.toLocalDate()),
        slot(time.toLocalDateTime()),
        slot(time.toLocalTime()),
        slot(time.toOffsetDateTime()),
        slot(Duration.ofSeconds(n)),
        slot(DayOfWeek.of(n)),
        slot(Month.of(n)),
        slot(sku),
        slot(Path.of("a", "b" + n)),
        slot(Pattern.compile("a{" + n + "}")),
        slot(plain),
        slot(Optional.of(sku)),
        slot(new Sku[] {sku}),
        slot(List.of(new Success<>(sku))),
        slot(Map.of("a@b.org", sku)),
        slot(Map.of("a.b", List.of(sku))),
        slot(Document.of("n", n)),
        slot(new Box<>(new Success<>(number), List.of())),
        slot(new TreeSet<>(Set.of("m", "t" + n))),
        slot(new LinkedList<>(List.of(number))),
        slot(EnumSet.of(DayOfWeek.of(n), DayOfWeek.FRIDAY)),
        slot(new LinkedList<>(List.of("t" + n))),
        slot(Set.of(new Box<>("t" + n, List.of()), new Box<>("m", List.of()))),
        slot(new HashMap<>(Map.of("$", number, "", number))),
        slot(new TreeMap<>(Map.of(number, "t"))),
        slot(new EnumMap<>(Map.of(DayOfWeek.of(n), number))),
        slot(Map.of(new UUID(n, n), number)),
        slot(Map.of(time.toLocalDate(), number)),
        slot(Map.of(true, number)),
        slot(new ConcurrentHashMap<>(Map.of(sku, number))),
        slot(time),
        slot(time.getZone()),
        slot(time.getOffset()),
        slot(Year.from(time)),
        slot(YearMonth.from(time)),
        slot(MonthDay.from(time)),
        slot(OffsetTime.from(time)),
        slot(Period.ofDays(n)),
        slot(n == 1 ? Locale.UK : Locale.GERMANY),
        slot(Currency.getInstance(n == 1 ? "GBP" : "EUR")),
        slot(URI.create("urn:" + n)));
  }

  private static Stream<RecordComponent> slots() {
    return Arrays.stream(AllTypes.class.getRecordComponents()).skip(1);
  }

  static Stream<String> fields() {
    return slots().map(RecordComponent::getName);
  }

  private static Object valueOf(AllTypes object, String field) throws ReflectiveOperationException {
    return ((Slot<?>) AllTypes.class.getDeclaredMethod(field).invoke(object)).one();
  }

  private static Value storedValueOf(AllTypes object, String field) {
    return MAPPING.toDocument(object).get(field + ".one").orElseThrow();
  }

  private void reset() {
    documents.deleteMany(Filter.all());
    objects.insertMany(List.of(FIRST, SECOND));
  }

  private List<Integer> ids(Filter filter) {
    return objects.find(filter).stream().map(AllTypes::id).toList();
  }

  private Value updateFirst(Update update, String path) {
    objects.updateOne(IS_FIRST, update);
    assertThat(objects.schemaViolations()).isEmpty();
    return documents.findById(1).orElseThrow().get(path).orElseThrow();
  }

  @Test
  void allTypes_hasEachTypeOfTheRoundTripTest() {
    List<Type> covered =
        slots()
            .map(slot -> ((ParameterizedType) slot.getGenericType()).getActualTypeArguments()[0])
            .toList();
    assertThat(covered)
        .containsAll(
            Stream.of(
                    TypedRoundTripTest.Lists.class,
                    TypedRoundTripTest.Maps.class,
                    TypedRoundTripTest.Times.class,
                    TypedRoundTripTest.Shop.class,
                    TypedRoundTripTest.Untyped.class)
                .flatMap(type -> Arrays.stream(type.getRecordComponents()))
                .filter(component -> !component.getName().equals("id"))
                .map(RecordComponent::getGenericType)
                .toList());
  }

  @ParameterizedTest
  @MethodSource("fields")
  void filter_withTheValueOfAField_selectsItsObject(String field) throws Exception {
    reset();
    Object value = valueOf(FIRST, field);
    String one = field + ".one";

    assertThat(ids(Filter.eq(one, value))).containsExactly(1);
    assertThat(ids(Filter.eq(field + ".many", value))).containsExactly(1);
    assertThat(ids(Filter.eq(field + ".many", List.of(value)))).containsExactly(1);
    assertThat(ids(Filter.ne(one, value))).containsExactly(2);
    assertThat(ids(Filter.in(one, List.of(value)))).containsExactly(1);
    assertThat(ids(Filter.nin(one, value, value))).containsExactly(2);
    if (!(value instanceof Pattern)) { // A pattern is rejected as a bound, as in MongoDB.
      assertThat(ids(Filter.and(Filter.gte(one, value), Filter.lte(one, value))))
          .containsExactly(1);
    }
    assertThat(ids(Filter.expr(Expression.field(one).eq(value)))).containsExactly(1);
    assertThat(ids(Filter.expr(Expression.list(field + ".many").contains(value))))
        .containsExactly(1);
    assertThat(objects.documents().aggregate(Stage.match(Filter.eq(one, value))).toList())
        .containsExactly(MAPPING.toDocument(FIRST));
  }

  @ParameterizedTest
  @MethodSource("fields")
  void update_withTheValueOfAField_storesWhatAnInsertStores(String field) throws Exception {
    reset();
    Object first = valueOf(FIRST, field);
    Object second = valueOf(SECOND, field);
    Value a = storedValueOf(FIRST, field);
    Value b = storedValueOf(SECOND, field);
    String one = field + ".one";
    String many = field + ".many";

    assertThat(updateFirst(Update.set(one, second), one)).isEqualTo(b);
    assertThat(updateFirst(Update.set(field, slot(first)), one)).isEqualTo(a);
    assertThat(updateFirst(Update.addToSet(many, first), many)).isEqualTo(list(a));
    assertThat(updateFirst(Update.push(many, second), many)).isEqualTo(list(a, b));
    assertThat(updateFirst(Update.pull(many, first), many)).isEqualTo(list(b));
    assertThat(updateFirst(Update.pushEach(many, List.of(first)), many)).isEqualTo(list(b, a));
    assertThat(updateFirst(Update.pullAll(many, List.of(second)), many)).isEqualTo(list(a));
    assertThat(updateFirst(Update.set(many + ".$[]", second), many)).isEqualTo(list(b));

    objects
        .documents()
        .updateOne(Filter.eq("_id", 3), Update.setOnInsert(one, second), UpdateOptions.upsert());
    assertThat(documents.findById(3).orElseThrow().get(one)).hasValue(b);
  }

  private static Value list(Value... values) {
    return Value.of(List.of(values));
  }
}
