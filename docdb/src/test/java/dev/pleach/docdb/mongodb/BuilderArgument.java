package dev.pleach.docdb.mongodb;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Sorts;
import com.mongodb.client.model.Updates;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Update;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * A value that a programmer may pass to a builder, in the forms for Pleach and for MongoDB's
 * driver.
 *
 * @param label the name of the value in reports
 */
record BuilderArgument(String label, @Nullable Object pleach, @Nullable Object driver) {
  static final UUID ID = UUID.fromString("c8edabc3-f738-4ca3-b68d-ab92a91478a3");
  static final Instant DAY = Instant.parse("2026-05-01T00:00:00Z");

  /** An enum of an application. The driver's codecs need public types. */
  public enum Color {
    RED
  }

  /** A record of an application. */
  public record Point(int x, String y) {}

  static BuilderArgument of(String label, @Nullable Object value) {
    return new BuilderArgument(label, value, value);
  }

  static BuilderArgument string(String value) {
    return of('"' + value + '"', value);
  }

  /** Returns the values that every builder receives, alone and after a path. */
  static List<BuilderArgument> pool() {
    return Stream.of(scalars(), numbers(), patterns(), containers(), filters(), updatesAndSorts())
        .flatMap(Function.identity())
        .toList();
  }

  /** Returns further lists of arguments, which every builder receives as they are. */
  static List<List<BuilderArgument>> combinations() {
    BuilderArgument path = string("v");
    return List.of(
        List.of(),
        List.of(path, string("a"), of("1", 1)),
        List.of(path, string("A"), string("i")),
        List.of(path, of("List", List.of("a", "b")), of("1", 1)),
        List.of(path, of("Pattern", Pattern.compile("^a")), string("b")),
        filters().limit(2).toList(),
        updatesAndSorts().limit(2).toList());
  }

  @SuppressWarnings("JavaUtilDate") // Applications still pass this type.
  private static Stream<BuilderArgument> scalars() {
    return Stream.of(
        of("null", null),
        string("a"),
        string("v"),
        string("$v"),
        of("JSON text", "{\"$gt\": 1}"),
        of("emoji", "Party \ud83c\udf89"),
        of("cut emoji", "Cut \ud83c"),
        of("'a'", 'a'),
        of("true", true),
        of("false", false),
        of("enum", Color.RED),
        of("UUID", ID),
        of("Instant", DAY),
        of("Instant.MAX", Instant.MAX),
        of("Date", Date.from(DAY)),
        of("LocalDate", LocalDate.of(2026, 5, 1)),
        of("LocalDateTime", LocalDateTime.of(2026, 5, 1, 0, 0)));
  }

  private static Stream<BuilderArgument> numbers() {
    return Stream.of(
        of("1", 1),
        of("2", 2),
        of("0", 0),
        of("-1", -1),
        of("1L", 1L),
        of("1.0", 1.0),
        of("19.99", 19.99),
        of("19.99f", 19.99f),
        of("Infinity", Double.POSITIVE_INFINITY),
        of("-Infinity", Double.NEGATIVE_INFINITY),
        of("NaN", Double.NaN),
        of("Double.MAX_VALUE", Double.MAX_VALUE),
        of("BigDecimal", new BigDecimal("19.99")),
        of("BigInteger", BigInteger.ONE),
        of("AtomicInteger", new AtomicInteger(1)));
  }

  private static Stream<BuilderArgument> patterns() {
    return Stream.of(
        of("Pattern", Pattern.compile("^a")),
        of("quoted Pattern", Pattern.compile(Pattern.quote("a.b"))),
        of("Pattern with (?i)", Pattern.compile("(?i)^red")),
        of("CASE_INSENSITIVE", Pattern.compile("^red", Pattern.CASE_INSENSITIVE)),
        of("UNICODE_CASE", Pattern.compile("^ä", Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE)),
        of("MULTILINE", Pattern.compile("^b", Pattern.MULTILINE)),
        of("DOTALL", Pattern.compile("a.b", Pattern.DOTALL)),
        of("COMMENTS", Pattern.compile("R E D # a colour", Pattern.COMMENTS)),
        of("LITERAL", Pattern.compile("a.b", Pattern.LITERAL)));
  }

  private static Stream<BuilderArgument> containers() {
    return Stream.of(
        of("record", new Point(1, "a")),
        of("Map", new TreeMap<>(Map.of("x", 1, "y", "a"))),
        of("partial Map", Map.of("x", 1)),
        of("Map with operator", Map.of("$gt", 1)),
        of("empty Map", Map.of()),
        of("List", List.of("a", "b")),
        of("empty List", List.of()),
        of("List of paths", List.of("v")),
        of("List with duplicates", List.of(1, "c", 1)),
        of("List of Lists", List.of(List.of("a", "b"))),
        of("List of records", List.of(new Point(1, "a"))),
        of("List of partial Maps", List.of(Map.of("x", 1))),
        of("List of Patterns", List.of(Pattern.compile("^a"), Pattern.compile("D$"))),
        of("Set", new TreeSet<>(Set.of(1, 2))),
        of("Iterable", (Iterable<String>) List.of("a", "b")::iterator),
        of("String[]", new String[] {"a", "b"}),
        of("empty String[]", new String[0]),
        of("int[]", new int[] {1, 2}),
        of("double[]", new double[] {1, 2}),
        of("byte[]", new byte[] {1}),
        of("Optional", Optional.of("a")),
        of("Optional.empty", Optional.empty()),
        of("Optional of List", Optional.of(List.of("a", "b"))));
  }

  private static Stream<BuilderArgument> filters() {
    Filter isA = Filter.eq("v", "a");
    Filter isLate = Filter.gt("_id", 11);
    Bson driverIsA = Filters.eq("v", "a");
    Bson driverIsLate = Filters.gt("_id", 11);
    return Stream.of(
        new BuilderArgument("filter", isA, driverIsA),
        new BuilderArgument("id filter", isLate, driverIsLate),
        new BuilderArgument(
            "List of filters", List.of(isA, isLate), List.of(driverIsA, driverIsLate)),
        new BuilderArgument(
            "array of filters", new Filter[] {isA, isLate}, new Bson[] {driverIsA, driverIsLate}),
        new BuilderArgument("filter for all", Filter.all(), Filters.empty()),
        new BuilderArgument("element filter", Filter.eq("x", 1), Filters.eq("x", 1)),
        new BuilderArgument("negated element filter", Filter.ne("x", 1), Filters.ne("x", 1)),
        new BuilderArgument(
            "filter that no single element matches",
            Filter.and(Filter.eq("x", 2), Filter.eq("y", "a")),
            Filters.and(Filters.eq("x", 2), Filters.eq("y", "a"))),
        new BuilderArgument(
            "alternative element filters",
            Filter.or(Filter.eq("x", 2), Filter.eq("y", "b")),
            Filters.or(Filters.eq("x", 2), Filters.eq("y", "b"))));
  }

  private static Stream<BuilderArgument> updatesAndSorts() {
    Update set = Update.set("w", 1);
    Update inc = Update.inc("n", 1);
    Bson driverSet = Updates.set("w", 1);
    Bson driverInc = Updates.inc("n", 1);
    return Stream.of(
        new BuilderArgument("update", set, driverSet),
        new BuilderArgument("increment", inc, driverInc),
        new BuilderArgument("List of updates", List.of(set, inc), List.of(driverSet, driverInc)),
        new BuilderArgument(
            "List of updates with one operator",
            List.of(set, Update.set("n", 5)),
            List.of(driverSet, Updates.set("n", 5))),
        new BuilderArgument(
            "List of updates of one field", List.of(inc, inc), List.of(driverInc, driverInc)),
        new BuilderArgument("sort", Sort.descending("_id"), Sorts.descending("_id")));
  }
}
