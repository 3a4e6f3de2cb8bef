package dev.pleach.docdb.internal.filter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DocumentArbitraries;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.internal.value.DocumentOrder;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

/**
 * Tests filter matching and value ordering against {@link FilterOracle}, and JSON round trips, with
 * generated inputs.
 */
class FilterProperties {
  @Provide
  Arbitrary<Value> filters() {
    return DocumentArbitraries.filters(2);
  }

  @Provide
  Arbitrary<Document> documents() {
    return DocumentArbitraries.documents();
  }

  @Provide
  Arbitrary<Value> values() {
    return DocumentArbitraries.values(2);
  }

  @Property(tries = 5_000, edgeCases = EdgeCasesMode.NONE)
  @Tag("long")
  void matches_anyFilter_agreesWithTheOracle(
      @ForAll("filters") Value filter, @ForAll("documents") Document document) {
    Document filterDocument = Document.of(((Value.MapValue) filter).entries());
    assertThat(Filter.parse(filterDocument).matches(document))
        .isEqualTo(FilterOracle.matches(filterDocument.toValue(), document.toValue()));
  }

  @Property(tries = 2_000, edgeCases = EdgeCasesMode.NONE)
  void compare_anyValues_agreesWithTheOracle(
      @ForAll("values") Value left, @ForAll("values") Value right) {
    assertThat(Integer.signum(DocumentOrder.INSTANCE.compare(left, right)))
        .isEqualTo(Integer.signum(FilterOracle.compare(left, right)));
  }

  @Property(tries = 1_000, edgeCases = EdgeCasesMode.NONE)
  void json_anyDocument_roundTrips(@ForAll("documents") Document document) {
    assertThat(Document.parse(document.toJson())).isEqualTo(document);
  }
}
