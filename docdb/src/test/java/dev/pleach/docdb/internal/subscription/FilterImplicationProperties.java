package dev.pleach.docdb.internal.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Tests that a narrower filter is recognized, and that no recognized filter loses a document. */
class FilterImplicationProperties {
  private static final List<IntFunction<Object>> TIMES =
      List.of(
          day -> day,
          day -> day + 0.5,
          day -> BigDecimal.valueOf(day * 100L, 2),
          day -> Instant.ofEpochSecond(day * 86_400L),
          day -> LocalDate.ofEpochDay(day),
          day -> LocalDate.ofEpochDay(day).toString());

  private static final List<Object> SPECIAL_VALUES =
      List.of(
          Value.NULL,
          true,
          Map.of(),
          Map.of("b", 1),
          Value.of(Map.of("$numberDouble", Value.of("NaN"))),
          Value.of(Map.of("$numberDouble", Value.of("Infinity"))),
          Value.of(Map.of("$numberDouble", Value.of("-Infinity"))),
          Value.of(Map.of("$numberDecimal", Value.of("-Infinity"))),
          Document.of("a", Pattern.compile("1970")).toValue().entries().get("a"));

  private static final List<String> OPERATORS =
      List.of("$gt", "$gte", "$lt", "$lte", "$eq", "$ne", "$in", "$nin", "$all");

  private static boolean implies(Filter narrow, Filter wide) {
    return FilterImplication.implies(EncodedFilter.encode(narrow), EncodedFilter.encode(wide));
  }

  private static Filter parse(String json) {
    return Filter.parse(Document.parse(json.replace('\'', '"')));
  }

  private static void assertNarrower(Filter narrow, Filter wide) {
    assertThat(implies(narrow, wide)).as("the narrow filter implies the wide filter").isTrue();
    assertThat(implies(wide, narrow)).as("the wide filter implies the narrow filter").isFalse();
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static Object value(Random random) {
    return switch (random.nextInt(8)) {
      case 0, 1 -> pick(random, SPECIAL_VALUES);
      case 2 -> values(random);
      case 3, 4 -> random.nextInt(3);
      default -> pick(random, TIMES).apply(random.nextInt(3));
    };
  }

  private static List<Object> values(Random random) {
    return Stream.generate(() -> value(random)).limit(random.nextInt(3)).toList();
  }

  /** Draws a filter. Filters with equal seeds of {@code shape} differ only in some conditions. */
  private static Document filter(Random shape, Random changes, int depth) {
    if (depth > 0 && shape.nextBoolean()) {
      List<String> logical = List.of("$and", "$or", "$nor");
      String operator = pick(shape, logical);
      return Document.of(
          changes.nextInt(8) == 0 ? pick(changes, logical) : operator,
          List.of(filter(shape, changes, depth - 1), filter(shape, changes, depth - 1))
              .subList(changes.nextInt(6) / 5, 2));
    }
    String path = pick(shape, List.of("a", "a", "b", "a.b"));
    Random own = new Random(shape.nextLong());
    Random random = changes.nextBoolean() ? own : changes;
    Document operators = Document.of(Map.of());
    for (int count = random.nextInt(5) / 4; count >= 0; count--) {
      String operator = pick(random, OPERATORS);
      boolean takesList = OPERATORS.indexOf(operator) >= OPERATORS.indexOf("$in");
      operators = operators.with(operator, takesList ? values(random) : value(random));
    }
    return Document.of(path, random.nextInt(8) == 0 ? value(random) : operators);
  }

  private static Document document(Random random) {
    Document document =
        random.nextInt(5) == 0 ? Document.of(Map.of()) : Document.of("a", value(random));
    return random.nextInt(3) == 0 ? document : document.with("b", value(random));
  }

  @Property(tries = 300)
  @Tag("long")
  void implies_randomFilters_losesNoDocument(@ForAll long seed) {
    Random random = new Random(seed);
    List<Document> documents = Stream.generate(() -> document(random)).limit(100).toList();
    List<Document> sources =
        Stream.generate(() -> filter(new Random(seed), random, 3)).limit(30).toList();
    List<Filter> filters = sources.stream().map(Filter::parse).toList();
    List<Value.ByteString> encoded = filters.stream().map(EncodedFilter::encode).toList();
    for (int narrow = 0; narrow < filters.size(); narrow++) {
      List<Document> matching = documents.stream().filter(filters.get(narrow)::matches).toList();
      for (int wide = 0; wide < filters.size(); wide++) {
        if (FilterImplication.implies(encoded.get(narrow), encoded.get(wide))) {
          assertThat(matching)
              .as("%s implies %s", sources.get(narrow), sources.get(wide))
              .allMatch(filters.get(wide)::matches);
        } else {
          assertThat(narrow).as("%s implies itself", sources.get(narrow)).isNotEqualTo(wide);
        }
      }
    }
  }

  @Example
  void implies_movedTimeLimit_holdsForEveryType() {
    for (IntFunction<Object> time : TIMES) {
      IntFunction<Filter> recent = day -> Filter.gte("at", time.apply(day));
      List<IntFunction<Filter>> filters =
          List.of(
              recent,
              day -> Filter.gt("at", time.apply(day)),
              day -> Filter.lt("at", time.apply(40 - day)),
              day -> Filter.lte("at", time.apply(40 - day)),
              day -> Filter.not(Filter.lt("at", time.apply(day))),
              day ->
                  Filter.parse(Document.of("at", Document.of("$gte", time.apply(day), "$ne", 0))),
              day ->
                  Filter.and(
                      Filter.eq("owner", "ann"),
                      Filter.or(
                          Filter.eq("open", true),
                          Filter.and(Filter.eq("open", false), recent.apply(day)))));
      filters.forEach(filter -> assertNarrower(filter.apply(10), filter.apply(9)));
    }
  }

  @Example
  void implies_furtherConditionOrFewerAlternatives_holds() {
    Filter mine = Filter.eq("owner", "ann");
    assertNarrower(mine, Filter.all());
    assertNarrower(Filter.and(Filter.regex("title", "^a", "i"), mine), mine);
    assertNarrower(mine, Filter.or(Filter.text("roof"), mine));
    assertNarrower(mine, Filter.in("owner", "bob", "ann"));
    assertNarrower(Filter.in("team", 3, 1), Filter.in("team", 1.0, 2, new BigDecimal("3.0")));
    assertNarrower(
        parse("{'a': 1, 'b': 2, 'c': 3}"), parse("{'$or': [{'a': 1, 'b': 2}, {'d': 4}]}"));
    assertNarrower(Filter.gt("at", 1), Filter.gte("at", 1));
  }

  @Example
  void implies_similarFilterThatMatchesOtherDocuments_isFalse() {
    List<List<String>> pairs =
        List.of(
            List.of("{'a': {'$gte': 2, '$lt': 9}}", "{'a': {'$gte': 1, '$lt': 8}}"),
            List.of("{'a': {'$gte': 2}}", "{'b': {'$gte': 1}}"),
            List.of("{'a': {'$gte': '2'}}", "{'a': {'$gte': 1}}"),
            List.of("{'a': {'$regex': 'x', '$options': 'i'}}", "{'a': {'$regex': 'x'}}"),
            List.of("{'a': {'$gt': 1, '$lt': 3}}", "{'a': {'$elemMatch': {'$gt': 1, '$lt': 3}}}"),
            List.of("{'$and': [{'$expr': {'$divide': [1, '$b']}}, {'a': 1}]}", "{'a': 1}"));
    for (List<String> pair : pairs) {
      assertThat(implies(parse(pair.get(0)), parse(pair.get(1)))).as("%s", pair).isFalse();
    }
    Pattern pattern = Pattern.compile("x");
    Filter equalValue = Filter.parse(Document.of("a", Document.of("$eq", pattern)));
    assertThat(implies(Filter.in("a", pattern), equalValue)).isFalse();
  }

  /** A comparison of every path through these two filters would not end. */
  @Example
  void implies_deeplyNestedFilters_ends() {
    Filter narrow = Filter.eq("a", 0);
    Filter wide = Filter.eq("b", 0);
    for (int depth = 1; depth < 28; depth++) {
      narrow = Filter.and(narrow, Filter.eq("a", depth));
      wide = Filter.or(wide, Filter.eq("b", depth));
    }
    assertThat(implies(narrow, wide)).isFalse();
  }

  @Example
  void implies_longLists_holds() {
    assertNarrower(
        Filter.in("a", IntStream.range(1, 20_000).boxed().toList()),
        Filter.in("a", IntStream.range(0, 20_000).boxed().toList()));
  }
}
