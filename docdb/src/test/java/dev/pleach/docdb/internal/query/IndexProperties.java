package dev.pleach.docdb.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DocumentArbitraries;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Sort;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;

/** Tests that an index affects only the speed of a query and never its result. */
@Tag("long")
class IndexProperties {
  private static final List<Index> INDEXES =
      List.of(
          Index.ascending("a"),
          Index.ascending("b").then("a"),
          Index.ascending("a.b").then("c"),
          Index.ascending("c"));

  private static Node node;
  private static Collection collection;
  private static List<Document> documents;
  private static final Set<Index> USED_INDEXES = new HashSet<>();

  @BeforeContainer
  static void insertDocuments() {
    node = Node.isolated();
    collection = ApiBridge.createDatabase(node.pleach()).createCollection("all");
    Arbitrary<Document> anyDocument = DocumentArbitraries.documents();
    List<Document> samples = anyDocument.list().ofSize(300).sample();
    documents =
        IntStream.range(0, samples.size())
            .mapToObj(i -> samples.get(i).with(Document.ID, i % 2 == 0 ? i : "t" + i))
            .sorted(ApiBridge.order(Sort.BY_ID).comparator())
            .toList();
    collection.insertMany(documents.subList(0, 150));
    INDEXES.forEach(collection::createIndex);
    collection.insertMany(documents.subList(150, 300));
  }

  @AfterContainer
  static void close() {
    assertThat(USED_INDEXES).containsAll(INDEXES);
    node.close();
  }

  @Provide
  Arbitrary<Value> filters() {
    return DocumentArbitraries.filters(1);
  }

  @Provide
  Arbitrary<Sort> sorts() {
    Arbitrary<Sort> ascending =
        paths().map(all -> all.stream().reduce(Sort.BY_ID, Sort::thenAscending, (l, r) -> l));
    Arbitrary<Sort> descending =
        paths().map(all -> all.stream().reduce(Sort.BY_ID, Sort::thenDescending, (l, r) -> l));
    Arbitrary<Sort> mixed =
        Combinators.combine(Arbitraries.of("a", "b"), Arbitraries.of("a", "c", "_id"))
            .as((first, then) -> Sort.ascending(first).thenDescending(then));
    return Arbitraries.oneOf(ascending, descending, mixed);
  }

  private static Arbitrary<List<String>> paths() {
    return Arbitraries.of("a", "b", "c", "a.b", "_id").list().ofMaxSize(2);
  }

  @Property(tries = 3_000, edgeCases = EdgeCasesMode.NONE)
  void find_anyQuery_equalsFilteringAndSortingInMemory(
      @ForAll("filters") Value filter, @ForAll("sorts") Sort sort, @ForAll("limits") long limit) {
    Filter parsed = Filter.parse(Document.of(((Value.MapValue) filter).entries()));
    Find find = collection.find(parsed).sort(sort).skip(limit % 3).limit(limit);
    find.explain().index().ifPresent(USED_INDEXES::add);
    assertThat(find.toList())
        .as("%s, sort %s, limit %s: %s", filter, sort, limit, find.explain())
        .isEqualTo(
            documents.stream()
                .filter(parsed::matches)
                .sorted(ApiBridge.order(sort).comparator())
                .skip(limit % 3)
                .limit(limit == 0 ? Long.MAX_VALUE : limit)
                .toList());
  }

  @Provide
  Arbitrary<Long> limits() {
    return Arbitraries.of(0L, 1L, 5L, 100L, Long.MAX_VALUE);
  }
}
