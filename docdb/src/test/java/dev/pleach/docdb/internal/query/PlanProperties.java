package dev.pleach.docdb.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collation;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.PackageAccess;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * Compares every plan with a scan, for random indexes, documents and queries with few distinct
 * values.
 */
@Tag("long")
class PlanProperties {
  private static final Collation CASELESS =
      Collation.of(Locale.GERMAN).withStrength(Collation.Strength.SECONDARY);
  private static final String LONG = "x".repeat(210);
  private static final List<String> PATHS =
      List.of("a", "a", "a", "b", "b", "c", "a.b", "a.b", "a.0", "a.b.c");
  private static final List<Object> RARE =
      List.of(
          Value.NULL,
          Value.NULL,
          true,
          1.5,
          new BigDecimal("1.50"),
          new BigDecimal("2"),
          new BigDecimal("0.1"),
          new BigDecimal("-0.1"),
          0.1,
          new BigDecimal("-0.10000000000000000000001"),
          new BigDecimal("-1E+400"),
          (1L << 60) + 1,
          new BigDecimal((1L << 60) + 1),
          "",
          "a",
          "A",
          "ä",
          "ab",
          "aB",
          "a.",
          "a\0",
          "b",
          "\u212a",
          LONG + 1,
          LONG + 2,
          "\1".repeat(199),
          Instant.EPOCH,
          new UUID(1, 2),
          new byte[] {-1});
  private static final List<String> PATTERNS =
      List.of(
          "^a",
          "^ab",
          "^ab?",
          "^a|b",
          "b",
          "^a$",
          "^a\\.",
          "^\\Qa.\\E",
          "^\\Qab\\E*",
          "^a.*",
          "^k",
          "^Ä",
          "^" + LONG + 1,
          "^");

  private Random random = new Random(0);

  private <T> T pick(List<T> options) {
    return options.get(random.nextInt(options.size()));
  }

  private <T> List<T> some(int min, int max, Supplier<T> item) {
    return Stream.generate(item).limit(min + random.nextInt(max - min + 1)).toList();
  }

  private String path() {
    return random.nextInt(10) == 0 ? "_id" : pick(PATHS);
  }

  private Object value(int depth) {
    return switch (random.nextInt(depth == 0 ? 6 : 9)) {
      case 0, 1, 2, 3 -> random.nextInt(3);
      case 4, 5 -> pick(RARE);
      case 6 -> some(0, 5, () -> value(depth - 1));
      case 7 -> some(1, 2, () -> object(depth - 1));
      default -> object(depth - 1);
    };
  }

  private Document object(int depth) {
    Document object = Document.EMPTY;
    for (String field : List.of("a", "b", "c")) {
      object = random.nextInt(6) == 0 ? object : object.with(field, value(depth));
    }
    return object;
  }

  private Document operators(int depth) {
    return switch (random.nextInt(depth == 0 ? 11 : 15)) {
      case 0, 1 -> Document.of("$eq", value(1));
      case 2, 3 -> Document.of(pick(List.of("$ne", "$gt", "$gte", "$lt", "$lte")), value(1));
      case 4 -> Document.of("$gte", value(0), "$lt", value(0));
      case 5, 6 ->
          Document.of(pick(List.of("$in", "$in", "$nin", "$all")), some(0, 3, () -> value(1)));
      case 7 -> Document.of("$exists", random.nextBoolean());
      case 8 -> Document.of("$regex", pick(PATTERNS), "$options", pick(List.of("", "", "i", "m")));
      case 9 ->
          Document.of(
              "$type",
              pick(
                  List.of(
                      "null", "number", "decimal", "string", "object", "array", "binData", "bool",
                      "date")));
      case 10 ->
          pick(
              List.of(
                  Document.of("$size", 0),
                  Document.of("$size", 1),
                  Document.of("$mod", List.of(2, 0)),
                  Document.of("$in", IntStream.range(1, 100).boxed().toList())));
      case 11 -> Document.of("$not", operators(depth - 1));
      case 12 -> Document.of("$elemMatch", operators(depth - 1));
      default ->
          Document.of(
              "$elemMatch",
              Document.of(
                  pick(List.of("$and", "$or", "$nor")),
                  some(
                      1,
                      2,
                      () -> Document.of(pick(List.of("b", "b", "b.c")), operators(depth - 1)))));
    };
  }

  private Document filter(int depth) {
    return switch (random.nextInt(depth == 0 ? 9 : 18)) {
      case 0 ->
          random.nextBoolean()
              ? Document.EMPTY
              : Document.of(
                  "$expr",
                  Document.of(
                      pick(List.of("$eq", "$gt", "$lte")), List.of("$" + path(), value(0))));
      case 1, 2, 3, 4, 5, 6, 7, 8 -> Document.of(path(), operators(2));
      default ->
          Document.of(
              pick(List.of("$and", "$and", "$or", "$or", "$nor")),
              some(1, 3, () -> filter(depth - 1)));
    };
  }

  private Collation collation() {
    return random.nextInt(5) == 0 ? CASELESS : Collation.SIMPLE;
  }

  @Property(tries = 50, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
  void everyPlan_equalsAScan(@ForAll long seed) {
    random = new Random(seed);
    try (Node node = Node.isolated()) {
      Collection collection = ApiBridge.createDatabase(node.pleach()).createCollection("all");
      List<Index> indexes =
          some(
              3,
              5,
              () ->
                  Index.of(
                          Stream.concat(Stream.of(pick(PATHS)), some(0, 2, this::path).stream())
                              .distinct()
                              .toList())
                      .withCollation(collation()));
      indexes.forEach(collection::createIndex);
      int depth = random.nextInt(3);
      List<Document> documents =
          IntStream.range(0, 80)
              .mapToObj(
                  i ->
                      object(depth)
                          .with("_id", pick(List.<Object>of(i, i, "a" + i, "B" + i, LONG + i))))
              .toList();
      collection.insertMany(documents);
      for (int i = 0; i < 60; i++) {
        Document filter = filter(2);
        Sort sort = Sort.BY_ID;
        for (String path :
            random.nextBoolean()
                ? some(0, 2, this::path)
                : pick(indexes).paths().stream().skip(random.nextInt(2)).toList()) {
          sort = random.nextBoolean() ? sort.thenAscending(path) : sort.thenDescending(path);
        }
        try {
          check(collection, documents, Filter.parse(filter), sort);
        } catch (AssertionError e) {
          throw new AssertionError(
              filter + ", " + ApiBridge.order(sort).keys() + ": " + e.getMessage(), e);
        }
      }
    }
  }

  private void check(Collection collection, List<Document> documents, Filter filter, Sort sort) {
    Collation collation = collation();
    long limit = pick(List.of(1L, 4L, 30L, Long.MAX_VALUE));
    QueryContext context =
        PackageAccess.local(collection)
            .newQueryContext()
            .withCollation(PackageAccess.strings(collation));
    Filter bound = ApiBridge.bind(filter, context);
    SortOrder order = ApiBridge.order(sort).withValues(context.equality());
    List<Document> expected =
        documents.stream().filter(bound::matches).sorted(order.comparator()).toList();
    AllPlans.assertResults(PackageAccess.local(collection), bound, order, limit, expected);
    Find find = collection.find(filter).collation(collation);
    assertThat(find.sort(sort).limit(limit).toList())
        .isEqualTo(expected.stream().limit(limit).toList());
    assertThat(find.count()).isEqualTo(expected.size());
    FieldPath path = FieldPath.parse(path());
    Set<Value> values = new TreeSet<>(Sort.ofValues());
    expected.forEach(document -> values.addAll(PathValues.of(path, document.toValue()).elements()));
    assertThat(PackageAccess.distinct(find, path))
        .as("distinct %s", path)
        .usingElementComparator(Sort.ofValues())
        .containsExactlyElementsOf(values);
  }
}
