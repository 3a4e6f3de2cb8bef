package dev.pleach.docdb.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Sort;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the suggestions of indexes. */
class IndexAdvisorTest {
  @Test
  void repeatedScan_suggestsEachMissingIndexOnce() {
    IndexAdvisor advisor = new IndexAdvisor();
    Filter filter =
        Filter.and(Filter.gt("size", 1), Filter.or(Filter.eq("owner", 7), Filter.eq("helper", 7)));
    assertThat(
            IntStream.range(0, 5)
                .mapToObj(
                    i ->
                        advisor
                            .onLargeScan(
                                ApiBridge.condition(filter).constraint(false),
                                ApiBridge.order(Sort.descending("at")),
                                List.of(Index.of(List.of("helper", "at", "size"))))
                            .toString()))
        .containsExactly("[]", "[]", "[owner, at, size]", "[]", "[]");
  }
}
