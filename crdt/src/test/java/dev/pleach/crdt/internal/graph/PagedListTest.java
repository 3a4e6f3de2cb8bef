package dev.pleach.crdt.internal.graph;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that a copy of a {@link PagedList} list is independent of the original. */
class PagedListTest {
  @Test
  void copy_atAndNearPageBoundaries_growsIndependently() {
    for (int size : new int[] {0, 3, 4, 1_023, 1_024, 1_025, 2_048}) {
      PagedList<Integer> pages = new PagedList<>();
      IntStream.range(0, size).forEach(pages::add);
      PagedList<Integer> copy = pages.copy();
      for (int i = size; i < 3_100; i++) {
        pages.add(i);
        copy.add(-i);
      }
      for (int i = 0; i < 3_100; i++) {
        assertThat(pages.get(i)).isEqualTo(i);
        assertThat(copy.get(i)).isEqualTo(i < size ? i : -i);
      }
    }
  }
}
