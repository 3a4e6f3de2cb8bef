package dev.pleach.crdt.internal.graph;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that a copy of a {@link Pages} list is independent of the original. */
class PagesTest {
  @Test
  void copy_atAndBesideTheEndsOfPages_growsByItself() {
    for (int size : new int[] {0, 3, 4, 1_023, 1_024, 1_025, 2_048}) {
      Pages<Integer> pages = new Pages<>();
      IntStream.range(0, size).forEach(pages::add);
      Pages<Integer> copy = pages.copy();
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
