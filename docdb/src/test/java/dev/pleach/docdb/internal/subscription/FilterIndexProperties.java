package dev.pleach.docdb.internal.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Tests that the index of filters finds every matching filter, and few others. */
class FilterIndexProperties {
  private static Object value(Random random, boolean mayBeList) {
    return switch (random.nextInt(mayBeList ? 9 : 7)) {
      case 0 -> Value.NULL;
      case 1 -> random.nextBoolean();
      case 2 -> "a".repeat(random.nextInt(3) * 700) + random.nextInt(2);
      case 3 -> random.nextInt(8) / 2.0;
      case 7, 8 -> Stream.generate(() -> value(random, false)).limit(random.nextInt(3)).toList();
      default -> random.nextInt(5);
    };
  }

  private static Filter filter(Random random) {
    String path = random.nextBoolean() ? "a" : "b";
    Object value = value(random, true);
    return switch (random.nextInt(12)) {
      case 0 -> Filter.gt(path, value);
      case 1 -> Filter.gte(path, value);
      case 2 -> Filter.lt(path, value);
      case 3 -> Filter.lte(path, value);
      case 4 -> Filter.in(path, value, value(random, false));
      case 5, 6, 7 -> Filter.and(filter(random), filter(random));
      case 8 -> Filter.or(filter(random), filter(random));
      case 9 ->
          random.nextBoolean() ? Filter.ne(path, value) : Filter.exists(path, random.nextBoolean());
      case 10 -> random.nextBoolean() ? Filter.regex(path, "A+1", "i") : Filter.text("1");
      default -> Filter.eq(path, value);
    };
  }

  private static Document document(Random random) {
    Document document = Document.of("a", value(random, true));
    return random.nextInt(4) == 0 ? document : document.with("b", value(random, true));
  }

  @Property(tries = 1_000)
  @Tag("long")
  void candidates_containEveryMatchingFilter(@ForAll long seed) {
    Random random = new Random(seed);
    FilterIndex<Filter> index = new FilterIndex<>();
    List<Filter> filters = new ArrayList<>();
    for (int step = 0; step < 30; step++) {
      Filter added = filter(random);
      filters.add(added);
      index.add(ApiBridge.condition(added), added);
      if (random.nextInt(4) == 0) {
        index.remove(filters.remove(random.nextInt(filters.size())));
      }
      Document document = document(random);
      assertThat(index.candidates(document.toValue()))
          .isSubsetOf(filters)
          .filteredOn(one -> one.matches(document))
          .hasSameSizeAs(filters.stream().filter(one -> one.matches(document)).toList());
    }
  }

  @Property(tries = 3_000)
  void encodedFilter_matchesTheSameDocuments(@ForAll long seed) {
    Random random = new Random(seed);
    Filter filter = filter(random);
    Document document = document(random);
    assertThat(EncodedFilter.parse(EncodedFilter.encode(filter)).matches(document))
        .isEqualTo(filter.matches(document));
  }

  @Example
  void candidates_thousandsOfOtherFilters_areFew() {
    FilterIndex<Integer> index = new FilterIndex<>();
    for (int i = 0; i < 1_000; i++) {
      index.add(ApiBridge.condition(Filter.and(Filter.eq("open", true), Filter.eq("owner", i))), i);
      index.add(
          ApiBridge.condition(Filter.and(Filter.gte("zip", 10 * i), Filter.lt("zip", 10 * i + 10))),
          -1 - i);
    }
    assertThat(index.candidates(Document.of("open", true, "owner", 7, "zip", 55).toValue()))
        .contains(7, -6)
        .hasSizeLessThan(5);
  }

  @Example
  void candidates_filtersWithOr_areOnlyTheMatchingFilters() {
    FilterIndex<Integer> index = new FilterIndex<>();
    for (int i = 0; i < 1_000; i++) {
      index.add(ApiBridge.condition(Filter.or(Filter.eq("helper", i), Filter.eq("owner", i))), i);
    }
    assertThat(index.candidates(Document.of("owner", 7, "helper", 9).toValue())).containsOnly(7, 9);
  }
}
