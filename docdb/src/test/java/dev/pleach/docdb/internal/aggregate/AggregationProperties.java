package dev.pleach.docdb.internal.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DocumentArbitraries;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.From;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import org.assertj.core.data.Offset;

/**
 * Tests that an aggregation returns the same result as simple loops over the documents, with and
 * without indexes.
 */
class AggregationProperties {
  private static Node node;
  private static Collection collection;
  private static List<Document> documents;

  @BeforeContainer
  static void insertDocuments() {
    node = Node.isolated();
    collection = ApiBridge.createDatabase(node.pleach()).createCollection("all");
    List<Document> samples = DocumentArbitraries.documents().list().ofSize(80).sample();
    collection.insertMany(
        IntStream.range(0, 80).mapToObj(i -> samples.get(i).with("_id", i)).toList());
    collection.createIndex(Index.ascending("a"));
    documents = collection.find().toList();
  }

  @AfterContainer
  static void close() {
    node.close();
  }

  @Provide
  Arbitrary<Filter> filters() {
    return Arbitraries.oneOf(
        Arbitraries.of(Filter.all(), Filter.gte("a", 0)),
        DocumentArbitraries.filters(0)
            .map(form -> Filter.parse(ApiBridge.mergedDocument((Value.MapValue) form))));
  }

  @Provide
  Arbitrary<String> fields() {
    return Arbitraries.of("a", "b", "0", "_id");
  }

  private static Value valueOrNull(Document document, String field) {
    return document.get(field).orElse(Value.NULL);
  }

  @Property(tries = 100, edgeCases = EdgeCasesMode.NONE)
  void group_anyKey_equalsAFoldOverEachGroup(
      @ForAll("filters") Filter filter,
      @ForAll("fields") String key,
      @ForAll("fields") String field,
      @ForAll boolean isOrdered) {
    List<Accumulator> fields =
        new ArrayList<>(
            List.of(
                Accumulator.count("n"),
                Accumulator.sum("sum", field),
                Accumulator.avg("avg", field),
                Accumulator.min("min", field),
                Accumulator.max("max", field)));
    if (isOrdered) {
      fields.addAll(
          List.of(
              Accumulator.first("first", field),
              Accumulator.last("last", field),
              Accumulator.push("all", field)));
    }
    List<Document> groups =
        collection
            .aggregate(Stage.match(filter), Stage.group(key, fields.toArray(Accumulator[]::new)))
            .toList();
    List<Document> remaining = new ArrayList<>(documents.stream().filter(filter::matches).toList());
    for (Document group : groups) {
      List<Document> groupMembers =
          remaining.stream()
              .filter(one -> DocumentOrder.equal(valueOrNull(one, key), valueOrNull(group, "_id")))
              .toList();
      remaining.removeAll(groupMembers);
      assertThat(group.int64("n")).hasValue(groupMembers.size());
      List<Value> values = groupMembers.stream().flatMap(one -> one.get(field).stream()).toList();
      checkSumAndAverage(group, values);
      checkMinAndMax(group, values);
      if (isOrdered) {
        assertThat(group.get("first")).contains(valueOrNull(groupMembers.get(0), field));
        assertThat(group.get("last"))
            .contains(valueOrNull(groupMembers.get(groupMembers.size() - 1), field));
        assertThat(group.list("all")).contains(values);
      }
    }
    assertThat(remaining).isEmpty();
  }

  private static void checkSumAndAverage(Document group, List<Value> values) {
    List<BigDecimal> numbers =
        values.stream().flatMap(one -> TypedValue.number(one).stream()).toList();
    double sum = numbers.stream().reduce(BigDecimal.ZERO, BigDecimal::add).doubleValue();
    Offset<Double> tolerance = Offset.offset(Math.abs(sum) * 1e-15);
    assertThat(group.number("sum")).hasValueCloseTo(sum, tolerance);
    if (numbers.isEmpty()) {
      assertThat(group.get("avg")).contains(Value.NULL);
    } else {
      assertThat(group.number("avg")).hasValueCloseTo(sum / numbers.size(), tolerance);
    }
  }

  private static void checkMinAndMax(Document group, List<Value> values) {
    List<Value> nonNull = values.stream().filter(one -> !one.equals(Value.NULL)).toList();
    assertThat(valueOrNull(group, "min"))
        .usingComparator(Sort.ofValues())
        .isEqualTo(nonNull.stream().min(Sort.ofValues()).orElse(Value.NULL));
    assertThat(valueOrNull(group, "max"))
        .usingComparator(Sort.ofValues())
        .isEqualTo(nonNull.stream().max(Sort.ofValues()).orElse(Value.NULL));
  }

  private static List<Value> elements(Document document, String field) {
    return document.list(field).orElse(List.of(valueOrNull(document, field)));
  }

  @Property
  @Tag("long")
  void lookup_anyFields_equalsOneQueryPerDocument(
      @ForAll("fields") String local, @ForAll("fields") String foreign) {
    List<Document> expected = new ArrayList<>();
    for (Document document : documents) {
      List<Value> keys = elements(document, local);
      Filter equal = Filter.in(foreign, (keys.isEmpty() ? List.of(Value.NULL) : keys).toArray());
      expected.add(document.with("found", documents.stream().filter(equal::matches).toList()));
    }
    assertThat(collection.aggregate(Stage.lookup("all", local, foreign, "found")).toList())
        .isEqualTo(expected);
  }

  @Property(tries = 100, edgeCases = EdgeCasesMode.NONE)
  void sort_withOrWithoutUnwind_returnsASliceOfTheSortedList(
      @ForAll("filters") Filter filter,
      @ForAll Optional<@From("fields") String> unwound,
      @ForAll("fields") String sortField) {
    List<Document> rows = new ArrayList<>();
    List<Stage> stages = new ArrayList<>(List.of(Stage.match(filter)));
    unwound.map(Stage::unwind).ifPresent(stages::add);
    for (Document document : documents.stream().filter(filter::matches).toList()) {
      if (unwound.isEmpty()) {
        rows.add(document);
      } else if (!valueOrNull(document, unwound.get()).equals(Value.NULL)) {
        elements(document, unwound.get())
            .forEach(one -> rows.add(document.with(unwound.get(), one)));
      }
    }
    Sort sort = Sort.descending(sortField);
    stages.addAll(List.of(Stage.sort(sort), Stage.skip(2), Stage.limit(5)));
    assertThat(collection.aggregate(stages).toList())
        .isEqualTo(
            rows.stream().sorted(ApiBridge.order(sort).comparator()).skip(2).limit(5).toList());
  }
}
